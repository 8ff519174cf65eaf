// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;

/**
 * Marks a copy that a gateway has stored for an absent session, before its broker deleted the original.
 *
 * @param run the same in all copies that were stored together for the session
 * @param origins the light queues of the session in which the message has waited; at least one
 * @param copiedAtMillis when the broker stored the copy, by its clock, in Unix milliseconds
 */
public record Carried(long run, List<QueueName> origins, long copiedAtMillis) {
    public Carried {
        origins = List.copyOf(origins);
    }
}
