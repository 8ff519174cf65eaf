// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MetaStateMachineTest {

    @TempDir
    private Path directory;

    /** A leader that lacked committed entries has cut the log of this member. */
    @Test
    void stopsIfTheLogHasOtherEntriesThanTheTables() throws IOException {
        List<Throwable> failures = new ArrayList<>();
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                MetaStateMachine machine = new MetaStateMachine(
                        directory,
                        100,
                        scheduler,
                        new Leadership(),
                        new SystemTimes(directory, () -> 0),
                        failures::add)) {
            machine.getLifeCycle().startAndTransition(machine::open);
            machine.notifyTermIndexUpdated(2, 5);
            machine.notifyTermIndexUpdated(1, 3);
            machine.notifyTermIndexUpdated(2, 5);
            assertThat(failures).isEmpty();

            assertThatThrownBy(() -> machine.notifyTermIndexUpdated(3, 4)).hasMessageContaining("entry 4 of term 3");

            assertThat(failures).hasSize(1);
            assertThat(directory.resolve("state.distrusted")).exists();
        }
    }
}
