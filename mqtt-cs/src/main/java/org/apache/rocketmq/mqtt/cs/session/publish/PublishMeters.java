// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Metrics and warnings of the messages that clients publish, created once for the gateway. */
public final class PublishMeters {
    private static final Logger LOG = LoggerFactory.getLogger(PublishMeters.class);

    final Counter overtaken;
    final Counter deniedDropped;

    private final Counter storeFailed;
    private final List<Counter> byQos;
    private final LogThrottle unstored;

    public PublishMeters(Host host, Meters meters) {
        overtaken = meters.discard("qos0_overtaken");
        deniedDropped = meters.discard("publish_denied");
        storeFailed = meters.discard("store_failed");
        byQos = Arrays.stream(Qos.values())
                .map(qos -> meters.counter("mqtt_publish_in", "qos", Integer.toString(qos.level())))
                .toList();
        unstored = LogThrottle.everyTenSeconds(host::nanos);
    }

    public void published(Qos qos) {
        byQos.get(qos.level()).increment();
    }

    public void notStored(Message message, Throwable fault) {
        storeFailed.increment();
        if (unstored.isDue()) {
            LOG.warn(
                    "client={} topic={} size={} not stored: {}; {} others since the last such line",
                    LogText.of(String.valueOf(message.publisher())),
                    LogText.of(message.topic().value()),
                    message.weight(),
                    GatewayException.of(fault).getMessage(),
                    unstored.suppressed());
        }
    }
}
