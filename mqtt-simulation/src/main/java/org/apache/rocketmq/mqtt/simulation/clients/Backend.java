// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The producer of a backend service. */
@FunctionalInterface
public interface Backend {
    /** Sends to the queues of a RocketMQ topic at one broker in rotation. Completes on SEND_OK, and fails otherwise. */
    CompletionStage<?> send(String topic, Map<String, String> properties, byte[] body);
}
