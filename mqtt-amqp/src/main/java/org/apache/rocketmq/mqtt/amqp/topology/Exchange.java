// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

/**
 * What the declaration of an exchange chooses. An exchange is only a part of the topic space: light queues do the routing.
 *
 * @param isTopic whether binding keys have wildcards; otherwise the type is {@code direct}
 * @param isDurable only compared with later declarations: all exchanges survive a restart
 */
public record Exchange(boolean isTopic, boolean isDurable, boolean isAutoDelete) {
    static Exchange of(long stored) {
        return new Exchange((stored & 1) != 0, (stored & 2) != 0, (stored & 4) != 0);
    }

    long stored() {
        return (isTopic ? 1 : 0) | (isDurable ? 2 : 0) | (isAutoDelete ? 4 : 0);
    }

    @Override
    public String toString() {
        return "type=" + (isTopic ? "topic" : "direct") + " durable=" + isDurable + " auto_delete=" + isAutoDelete;
    }

    /** What a client can use in place of another type of exchange. */
    public static String alternativeTo(String type) {
        return switch (type) {
            case "fanout" -> "a topic exchange with the binding key #";
            case "headers", "match" -> "a topic exchange, with the values as words of the key";
            case "x-delayed-message" -> "amq.topic with the key $delayed/SECONDS/TOPIC";
            default -> "a declared direct or topic exchange";
        };
    }
}
