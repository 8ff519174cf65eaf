// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PublishRateTest {

    private static final long START = -5;

    private final PublishRate rate = new PublishRate(START);

    private static long after(int seconds) {
        return START + Duration.ofSeconds(seconds).toNanos();
    }

    private void publish(int messages, int second) {
        for (int i = 0; i < messages; i++) {
            rate.add(3, 7, after(second));
        }
    }

    @Test
    void isTheAverageOfTheLastMinute() {
        publish(60, 0);
        assertThat(rate.messagesPerSecond(after(30))).isEqualTo(1);
        assertThat(rate.bytesPerSecond(after(30))).isEqualTo(10);

        publish(30, 75);
        assertThat(rate.messagesPerSecond(after(75))).isEqualTo((30 + 45) / 60.0);
    }

    @Test
    void endsWhenTheClientStopsToPublish() {
        publish(60, 0);

        assertThat(rate.messagesPerSecond(after(120))).isZero();
        assertThat(rate.bytesPerSecond(after(500))).isZero();
    }
}
