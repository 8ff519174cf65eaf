// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs what the metadata refuses this gateway because of a quota. Safe for any thread. */
final class QuotaLog {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaLog.class);

    private final Map<QuotaKind, Meters.Counter> counters = new EnumMap<>(QuotaKind.class);
    private final LogThrottle log;

    QuotaLog(Meters meters, Host host) {
        this.log = LogThrottle.everyTenSeconds(host::nanos);
        for (QuotaKind kind : QuotaKind.values()) {
            if (kind != QuotaKind.MESSAGE_RATE && kind != QuotaKind.BYTE_RATE) { // these slow clients instead
                counters.put(kind, meters.counter("mqtt_quota_refusals", "quota", kind.tag()));
            }
        }
    }

    /** @return the failure for the client */
    GatewayException refused(Quotas.Refused refused) {
        String quota = refused.kind().tag();
        String text = "quota " + quota + " of this " + (Quotas.isTenant(refused.user()) ? "tenant" : "user")
                + " is used up (expected: at most " + refused.limit()
                + (refused.kind().isRate() ? " a second)" : ")");
        Objects.requireNonNull(counters.get(refused.kind())).increment();
        if (log.isDue(refused.kind())) {
            LOG.warn(
                    "client={} user={} refused: {}; mqttctl quotas refusals lists all users",
                    PlainText.of(refused.client(), '?'),
                    PlainText.of(refused.user(), '?'),
                    text);
        }
        return GatewayException.overQuota(quota, text);
    }
}
