// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.forwards;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bridge without its secrets, and its state.
 *
 * @param username null unless the bridge has one and the caller is an admin, because some servers take a token as the name
 * @param state null if no gateway works on the bridge now; then the rest is missing too
 */
record BridgeView(
        List<String> inbound,
        String localPrefix,
        String remotePrefix,
        int qos,
        boolean retain,
        boolean queueQos0,
        boolean relay,
        String clientId,
        @Nullable String username,
        boolean hasPassword,
        boolean hasTrustedCertificates,
        boolean hasCertificate,
        @Nullable String state,
        @Nullable Instant since,
        @Nullable Long received,
        @Nullable String lastFailure,
        @Nullable Instant lastFailureAt,
        @Nullable List<String> limits) {

    static BridgeView of(Bridge bridge, Bridge.@Nullable State state, boolean isAdmin) {
        Bridge.Credentials credentials = bridge.credentials();
        return new BridgeView(
                bridge.inbound().stream().map(TopicFilter::value).toList(),
                bridge.localPrefix(),
                bridge.remotePrefix(),
                bridge.qos().level(),
                bridge.retain(),
                bridge.queuesQos0(),
                bridge.relays(),
                bridge.clientId().value(),
                isAdmin && !credentials.user().isEmpty() ? credentials.user() : null,
                !credentials.password().isEmpty(),
                !credentials.trusted().isEmpty(),
                !credentials.certificate().isEmpty(),
                state == null ? null : state.phase().name().toLowerCase(Locale.ROOT),
                state == null ? null : Instant.ofEpochMilli(state.sinceMillis()),
                state == null ? null : state.received(),
                state == null ? null : state.lastFailure(),
                state == null || state.lastFailure() == null ? null : Instant.ofEpochMilli(state.lastFailureAtMillis()),
                state == null ? null : state.limits());
    }
}
