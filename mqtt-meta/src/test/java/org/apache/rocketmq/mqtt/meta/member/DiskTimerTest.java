// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskTimerTest {

    private final ManualHost host = new ManualHost();
    private final Queue<Runnable> writes = new ArrayDeque<>();
    private boolean isRefusing;
    private final DiskTimer timer = new DiskTimer(
            () -> {
                if (isRefusing) {
                    throw new IOException("read-only");
                }
            },
            writes::add,
            host);

    private void write(long... millis) {
        for (long each : millis) {
            timer.check();
            host.pass(Duration.ofMillis(each));
            writes.remove().run();
        }
    }

    private void waitForChecks(int checks) {
        for (int i = 0; i < checks; i++) {
            host.pass(Duration.ofMillis(500));
            timer.check();
        }
    }

    @Test
    void aDiskIsSlowWhileMostWritesAre() {
        write(3, 1_500, 3, 1_500, 3);
        assertThat(timer.delay()).isEqualTo(new DiskDelay(3, 1_500, false));

        write(900);
        assertThat(timer.delay()).isEqualTo(new DiskDelay(900, 1_500, false));

        write(4, 4, 4, 4, 4);
        assertThat(timer.delay()).isEqualTo(new DiskDelay(4, 4, false));
    }

    @Test
    void aDiskHangsUntilItsWriteEnds() {
        timer.check();
        waitForChecks(DiskTimer.HANGING_CHECKS - 1);
        assertThat(timer.delay()).isEqualTo(new DiskDelay(0, 2_000, false));

        waitForChecks(1);
        assertThat(timer.delay()).isEqualTo(new DiskDelay(2_500, 2_500, true));
        assertThat(writes).hasSize(1);

        writes.remove().run();
        assertThat(timer.delay().isSlow()).isFalse();
    }

    @Test
    void aPauseOfTheProcessIsNoFaultOfTheDisk() {
        timer.check();
        host.pass(Duration.ofMinutes(1));
        timer.check();
        assertThat(timer.delay().isSlow()).isFalse();
    }

    @Test
    void aDiskThatRefusesAllWritesIsNotFast() {
        isRefusing = true;
        write(500, 500, 500, 500, 500, 500);
        assertThat(timer.delay().hangs()).isTrue();

        isRefusing = false;
        write(3);
        assertThat(timer.delay().isSlow()).isFalse();
    }

    @Test
    void theScratchFileLeavesNothingBehind(@TempDir Path directory) throws IOException {
        try (ScratchFile file = new ScratchFile(directory)) {
            file.write();
            file.write();
        }
        assertThat(directory).isEmptyDirectory();
    }
}
