// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Provides a new state with one node for each test. */
public abstract class StateTestBase {

    @TempDir
    public Path temp;

    public MetaState state;
    public EntryWriter writer;

    @BeforeEach
    final void open() {
        state = MetaState.open(temp.resolve("state"));
        writer = new EntryWriter(state);
        writer.join("n1", 1);
    }

    @AfterEach
    final void close() {
        state.close();
    }
}
