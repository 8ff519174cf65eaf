// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.port.AccessStoreContract;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedAccessStoreTest extends AccessStoreContract {
    @TempDir
    private Path directory;

    @RegisterExtension
    final LazyResource<Embedded> embedded = new LazyResource<>(() -> Embedded.start(directory));

    @Override
    protected AccessStore store() throws IOException, InterruptedException {
        return embedded.get().metadata.access();
    }
}
