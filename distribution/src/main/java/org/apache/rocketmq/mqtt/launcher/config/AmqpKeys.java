// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.CONNECT;

import java.time.Duration;
import java.util.OptionalInt;

/** AMQP 0-9-1 for backend services. */
final class AmqpKeys {
    private AmqpKeys() {}

    static final KeySection AMQP = new KeySection(CONNECT, "AMQP for backend services");

    static final Key<OptionalInt> PORT = AMQP.key("amqpPort", "off", Syntax.portOrOff())
            .describe(
                    "Port for AMQP 0-9-1 on `bindAddress`, usually 5672; if it is not set, `--embedded` opens 5672 if that is free.");
    static final Key<OptionalInt> TLS_PORT = AMQP.key("amqpTlsPort", "off", Syntax.portOrOff())
            .describe("Port for AMQP 0-9-1 over TLS, usually 5671; the keys of TLS for clients apply.");
    static final Key<Integer> MAX_QUEUES = AMQP.key("maxAmqpQueues", "10000", Syntax.number(1, 1_000_000))
            .describe("Queues in the cluster; the declaration of a further one is refused.");
    static final Key<Duration> CONSUMER_TIMEOUT = AMQP.key(
                    "amqpConsumerTimeoutSeconds", "1800", Syntax.seconds(1, 604_800))
            .describe(
                    "How long a consumer may keep a message without acknowledging it; then the message returns to its queue.");
}
