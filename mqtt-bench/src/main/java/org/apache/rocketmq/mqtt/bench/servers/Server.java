// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

/** What is compared. The files of results contain the names of the constants. */
enum Server {
    GATEWAY("gateway", "this gateway"),
    /** Another distribution of the gateway, for example an earlier release. */
    BASELINE("baseline", "baseline"),
    ROCKETMQ("sdk", "RocketMQ SDK"),
    HIVEMQ("hivemq", "HiveMQ CE"),
    RABBITMQ("rabbitmq", "RabbitMQ"),
    MOSQUITTO("mosquitto", "mosquitto"),
    MOQUETTE("moquette", "Moquette");

    private final String id;
    private final String title;

    Server(String id, String title) {
        this.id = id;
        this.title = title;
    }

    /** Its name on the command line. */
    String id() {
        return id;
    }

    String title() {
        return title;
    }

    /** Whether its faults fail the comparison. */
    boolean isOwn() {
        return this == GATEWAY || this == ROCKETMQ;
    }

    boolean usesRocketMq() {
        return isOwn() || this == BASELINE;
    }

    /** Whether it becomes faster under load, because a JVM compiles its code. */
    boolean needsWarmUp() {
        return this != RABBITMQ && this != MOSQUITTO;
    }
}
