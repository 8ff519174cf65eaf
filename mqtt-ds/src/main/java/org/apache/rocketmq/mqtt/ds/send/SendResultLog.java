// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.SendResponse;
import org.apache.rocketmq.mqtt.ds.broker.SendResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the results of sends, and logs brokers that store messages unsafely or reject them for good. Thread-safe. */
final class SendResultLog {

    private static final Logger LOG = LoggerFactory.getLogger(SendResultLog.class);

    /** A risk counts as over when the broker stored safely for this long. */
    private static final long SAFE_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    final Meters.Counter retries;
    final Meters.Counter rehashed;
    private final Meters.Counter rejected;
    private final Map<SendResult, Meters.Counter> atRisk = new EnumMap<>(SendResult.class);
    private final LongSupplier nanoClock;
    private final Map<BrokerResult, Long> lastRisk = new ConcurrentHashMap<>(); // nanoseconds
    private final LogThrottle rejections;

    private record BrokerResult(Broker broker, SendResult result) {}

    SendResultLog(Meters meters, LongSupplier nanoClock) {
        this.retries = meters.counter("mqtt_store_retries");
        this.rehashed = meters.counter("mqtt_store_rehashed");
        this.rejected = meters.discard("refused_by_broker");
        this.nanoClock = nanoClock;
        this.rejections = new LogThrottle(nanoClock);
        atRisk.put(SendResult.STORED_NOT_FLUSHED, meters.counter("mqtt_store_at_risk", "reason", "not_flushed"));
        atRisk.put(SendResult.STORED_WITHOUT_SLAVE, meters.counter("mqtt_store_at_risk", "reason", "no_slave"));
        atRisk.put(SendResult.STORED_SLAVE_LATE, meters.counter("mqtt_store_at_risk", "reason", "slave_late"));
    }

    void stored(Broker broker, SendResponse response) {
        Meters.Counter risk = atRisk.get(response.result());
        if (risk != null) {
            risk.increment();
            if (lastRisk.put(new BrokerResult(broker, response.result()), nanoClock.getAsLong()) == null) {
                LOG.warn(
                        "broker={} acknowledges messages that it would lose in a crash: {}",
                        broker,
                        reason(response.result()));
            }
        } else if (!lastRisk.isEmpty()) {
            long now = nanoClock.getAsLong();
            lastRisk.forEach((key, last) -> {
                if (key.broker().equals(broker) && now - last > SAFE_AGAIN_NANOS && lastRisk.remove(key, last)) {
                    LOG.warn("broker={} stores messages safely again. Before: {}", broker, reason(key.result()));
                }
            });
        }
    }

    private static String reason(SendResult result) {
        return switch (result) {
            case STORED_NOT_FLUSHED -> "the disk flush takes longer than syncFlushTimeout (FLUSH_DISK_TIMEOUT)";
            case STORED_WITHOUT_SLAVE -> "no slave is available or close enough behind (SLAVE_NOT_AVAILABLE)";
            default -> "the slaves take longer than slaveTimeout (FLUSH_SLAVE_TIMEOUT)";
        };
    }

    /** The broker will never accept this message, which is described for the log. */
    void rejected(Broker broker, String message, SendResponse response) {
        rejected.increment();
        if (rejections.isDue(new BrokerResult(broker, response.result()))) {
            LOG.warn("broker={} rejects a message for good: {}: {}", broker, message, response.detail());
        }
    }
}
