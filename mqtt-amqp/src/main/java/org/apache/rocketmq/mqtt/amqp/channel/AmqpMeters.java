// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.Gauge;

/** The metrics that only AMQP has. Its connections and messages also count in those of MQTT. */
public final class AmqpMeters {
    public final Gauge connections;
    public final Gauge blocked;
    final Gauge consumers;
    final Counter returned;
    final Counter expired;
    private final Map<ReplyCode, Counter> errors = new EnumMap<>(ReplyCode.class);

    public AmqpMeters(Meters meters) {
        connections = new Gauge(meters, "mqtt_amqp_connections");
        blocked = new Gauge(meters, "mqtt_amqp_connections_blocked");
        consumers = new Gauge(meters, "mqtt_amqp_consumers");
        returned = meters.counter("mqtt_amqp_returned");
        expired = meters.discard("message_expired");
        for (ReplyCode code : ReplyCode.values()) {
            errors.put(code, meters.counter("mqtt_amqp_errors", "code", Integer.toString(code.number)));
        }
    }

    public void count(AmqpException error) {
        Objects.requireNonNull(errors.get(error.code)).increment();
    }
}
