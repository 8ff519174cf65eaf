// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Metrics and warnings of subscriptions, created once for the gateway. */
public final class SubscriptionMeters {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionMeters.class);

    final Gauge active;
    final Counter refused;
    final Counter failed;
    private final LogThrottle delayed;
    private final LogThrottle unsubscribed;

    public SubscriptionMeters(Host host, Meters meters) {
        active = new Gauge(meters, "mqtt_subscriptions");
        refused = meters.counter("mqtt_subscriptions_refused");
        failed = meters.discard("subscription_failed");
        delayed = LogThrottle.everyTenSeconds(host::nanos);
        unsubscribed = LogThrottle.everyTenSeconds(host::nanos);
    }

    public void delayed(ClientId client, TopicFilter filter, String cause) {
        warn(delayed, client, filter, "subscription is delayed: " + cause);
    }

    /** The gateway gives up a subscription, and the client is not to blame. */
    void notSubscribed(ClientId client, TopicFilter filter, String cause) {
        warn(unsubscribed, client, filter, "not subscribed: " + cause);
    }

    private static void warn(LogThrottle throttle, ClientId client, TopicFilter filter, String text) {
        if (throttle.isDue()) {
            LOG.warn(
                    "client={} filter={} {}; {} others since the last such line",
                    LogText.of(client.value()),
                    LogText.of(filter.value()),
                    text,
                    throttle.suppressed());
        }
    }
}
