// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;

/** The {@link ConnectSettings} that the delivery needs, under the same names. */
public record DeliverySettings(
        Duration retryAfter, int maxAttempts, Duration retryMin, Duration retryMax, Duration takeoverTimeout) {

    public static DeliverySettings of(ConnectSettings all) {
        return new DeliverySettings(
                all.retryAfter(), all.maxAttempts(), all.retryMin(), all.retryMax(), all.takeoverTimeout());
    }
}
