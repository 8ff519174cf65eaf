// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.Test;

final class LimitedCloseTest {

    @Test
    void interruptsAServerThatWaitsForEver() throws IOException {
        AtomicBoolean isInterrupted = new AtomicBoolean();
        Closeable hanging = () -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                isInterrupted.set(true);
            }
        };

        LimitedClose.close(hanging, Duration.ofSeconds(3), Host.system());

        assertThat(isInterrupted).isTrue();
    }

    @Test
    void reportsAFailure() {
        Closeable failing = () -> {
            throw new IOException("disk is full");
        };

        assertThatThrownBy(() -> LimitedClose.close(failing, Duration.ofMinutes(1), Host.system()))
                .isInstanceOf(IOException.class)
                .hasRootCauseMessage("disk is full");
    }
}
