// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of some topics to an HTTP receiver or another MQTT server. Its name and filters are qualified. The
 * names in a {@link Bridge} are local.
 *
 * @param batchSize most messages in a request
 * @param secret signs the requests; empty: they are not signed
 * @param token bearer token of the requests; empty: they have none
 * @param version differs after each change
 * @param maxRequests most requests on the way; 1 keeps the order of all messages, and more that of each publisher
 * @param bridge null unless the receiver is an MQTT server
 */
public record Forward(
        String name,
        URI url,
        List<TopicFilter> filters,
        int batchSize,
        String secret,
        String token,
        long version,
        Mode mode,
        int maxRequests,
        @Nullable Bridge bridge) {
    /** Like the session of a shared group, it is kept from clients. No group has an empty name. */
    private static final String SESSION = QueueIds.OF_ALL_TENANTS + "forward/";

    private static final int BRIDGE_BATCH = 500;

    /** How messages become HTTP requests: the content modes of CloudEvents. */
    public enum Mode {
        BINARY,
        STRUCTURED,
        BATCHED;

        /** As users write it. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Forward {
        filters = List.copyOf(filters);
    }

    /** A forward to an HTTP receiver. */
    public Forward(
            String name,
            URI url,
            List<TopicFilter> filters,
            int batchSize,
            String secret,
            String token,
            long version,
            Mode mode,
            int maxRequests) {
        this(name, url, filters, batchSize, secret, token, version, mode, maxRequests, null);
    }

    /** A bridge uses none of the settings for HTTP. They are stored and shown all the same. */
    public static Forward ofBridge(String name, URI url, List<TopicFilter> outbound, long version, Bridge bridge) {
        return new Forward(name, url, outbound, BRIDGE_BATCH, "", "", version, Mode.BATCHED, 1, bridge);
    }

    public Tenant tenant() {
        return Tenant.of(name);
    }

    /**
     * Qualifies a forward that has local names.
     *
     * @throws IllegalArgumentException if a filter becomes too long
     */
    public Forward in(Tenant tenant) {
        return renamed(
                tenant.qualify(name), filters.stream().map(tenant::qualify).toList());
    }

    /** The forward as the administrators of its tenant know it. */
    public Forward local() {
        return renamed(Tenant.local(name), filters.stream().map(Tenant::local).toList());
    }

    private Forward renamed(String otherName, List<TopicFilter> otherFilters) {
        return new Forward(otherName, url, otherFilters, batchSize, secret, token, version, mode, maxRequests, bridge);
    }

    /** The id of the stored session with the position of a forward, and of its dead letters. */
    public static ClientId sessionOf(String name) {
        return Tenant.of(name).qualify(new ClientId(SESSION + Tenant.local(name)));
    }

    public static boolean isSession(ClientId id) {
        return id.value().startsWith(QueueIds.OF_ALL_TENANTS)
                && Tenant.local(id.value()).startsWith(SESSION);
    }

    /** Omits the secret, the token, and the URL, which may contain one. */
    @Override
    public String toString() {
        return "forward=" + name;
    }
}
