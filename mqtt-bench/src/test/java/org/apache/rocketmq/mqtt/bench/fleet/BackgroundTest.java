// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class BackgroundTest {
    @Test
    void goesOnCheckingWhileTheTaskBlocks() throws Exception {
        CountDownLatch checks = new CountDownLatch(2);

        Background.run(checks::await, checks::countDown);

        assertThat(checks.getCount()).isZero();
    }

    @Test
    void throwsTheFaultOfTheTask() {
        IOException fault = new IOException("exit code 1");
        Background.Task failing = () -> {
            throw fault;
        };

        assertThatThrownBy(() -> Background.run(failing, () -> {})).isSameAs(fault);
    }
}
