// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts rejected connections and requests, and logs one of each kind in ten seconds. Safe for any thread. */
final class Rejections {

    private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);

    private final Map<Reason, Counter> counters = new EnumMap<>(Reason.class);
    private final LogThrottle throttle;

    enum Reason {
        TOKEN,
        SLOW,
        CROWDED,
        /** The request is too long, or it does not use HTTP or the required TLS. */
        ILLEGIBLE,
        /** Too many requests wait. */
        BUSY
    }

    Rejections(Meters meters, LongSupplier nanos) {
        throttle = LogThrottle.everyTenSeconds(nanos);
        for (Reason each : Reason.values()) {
            counters.put(
                    each,
                    meters.counter("mqtt_admin_rejected", "reason", each.name().toLowerCase(Locale.ROOT)));
        }
    }

    /** The log line contains nothing from the request. */
    void add(Reason reason, Channel channel) {
        Objects.requireNonNull(counters.get(reason)).increment();
        if (throttle.isDue(reason)) {
            LOG.warn("admin remote={} rejected reason={}", channel.remoteAddress(), reason);
        } else {
            LOG.debug("admin remote={} rejected reason={}", channel.remoteAddress(), reason);
        }
    }
}
