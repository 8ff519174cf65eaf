// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.forwards;

import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.http.WebhookSecrets;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.Forward.Mode;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A forward, as users write it.
 *
 * @param mode null: as before, or binary for a new forward
 * @param batchSize null: as before if the mode is null too; otherwise 500 in the mode batched
 * @param maxRequests null: as before if the mode is null too; otherwise 1 in the mode batched, and 100 in the others
 * @param secret null: as before, unless the URL changes; empty: none
 * @param token the same
 * @param bridge only with an MQTT URL; null: its defaults
 */
record ForwardRequest(
        @Nullable String url,
        @Nullable List<@Nullable String> filters,
        @Nullable String mode,
        @Nullable Integer batchSize,
        @Nullable Integer maxRequests,
        @Nullable String secret,
        @Nullable String token,
        @Nullable BridgeRequest bridge) {
    private static final int DEFAULT_BATCH = 500;
    private static final int MAX_BATCH = 10_000;
    private static final int DEFAULT_REQUESTS = 100;
    private static final int MAX_REQUESTS = 1_000;
    private static final int MAX_FILTERS = 20;
    private static final int MAX_TEXT = 4_096;

    /** The mode, and the settings whose defaults depend on it. */
    private record Format(Mode mode, int batchSize, int maxRequests) {
        static Format defaultsOf(Mode mode) {
            return mode == Mode.BATCHED ? new Format(mode, DEFAULT_BATCH, 1) : new Format(mode, 1, DEFAULT_REQUESTS);
        }
    }

    /**
     * @param before null if the forward is new
     * @return makes the forward with a version
     * @throws ApiException with the value that is not valid
     */
    LongFunction<Forward> forward(String name, @Nullable Forward before, PublishChecks checks, Host host) {
        if (url != null && BridgeRequest.isUrl(url)) {
            return bridge(name, BridgeRequest.url(url), before, checks, host);
        }
        if (bridge != null) {
            throw ApiException.invalid(
                    "url", url == null ? "missing" : "not valid", "mqtt:// or mqtts:// for a bridge");
        }
        URI receiver = receiver();
        List<TopicFilter> topics = topics(checks);
        Format format = format(before);
        Forward same = before != null && before.url().equals(receiver) ? before : null;
        String signing = secret != null ? secret : same == null ? "" : same.secret();
        String bearer = token != null ? token : same == null ? "" : same.token();
        if (signing.length() > MAX_TEXT || !WebhookSecrets.isSecret(signing)) {
            throw ApiException.invalid("secret", "not valid", WebhookSecrets.SECRET);
        }
        if (bearer.length() > MAX_TEXT || !WebhookSecrets.isToken(bearer)) {
            throw ApiException.invalid("token", "not valid", WebhookSecrets.TOKEN);
        }
        return version -> new Forward(
                name, receiver, topics, format.batchSize, signing, bearer, version, format.mode, format.maxRequests);
    }

    private LongFunction<Forward> bridge(
            String name, URI server, @Nullable Forward before, PublishChecks checks, Host host) {
        if (Stream.of(mode, batchSize, maxRequests, secret, token).anyMatch(Objects::nonNull)) {
            throw ApiException.invalid(
                    "mode, batchSize, maxRequests, secret and token are only for HTTP (expected: none of them in a bridge)");
        }
        List<TopicFilter> outbound = filters == null || filters.isEmpty() ? List.of() : topics(checks);
        Bridge settings = Objects.requireNonNullElse(bridge, BridgeRequest.DEFAULTS)
                .bridge(name, server, outbound, before, checks, host);
        return version -> Forward.ofBridge(name, server, outbound, version, settings);
    }

    private Format format(@Nullable Forward before) {
        Format defaults = defaults(before);
        boolean isBatched = defaults.mode == Mode.BATCHED;
        int batch = Objects.requireNonNullElse(batchSize, defaults.batchSize);
        if (batch < 1 || batch > (isBatched ? MAX_BATCH : 1)) {
            throw ApiException.invalid("batchSize", batch, isBatched ? "1.." + MAX_BATCH : "1, or the mode batched");
        }
        int requests = Objects.requireNonNullElse(maxRequests, defaults.maxRequests);
        if (requests < 1 || requests > MAX_REQUESTS) {
            throw ApiException.invalid("maxRequests", requests, "1.." + MAX_REQUESTS);
        }
        return new Format(defaults.mode, batch, requests);
    }

    /** A stored mode stays together with its limits: more requests at a time would change the order of the messages. */
    private Format defaults(@Nullable Forward before) {
        if (mode != null) {
            return Format.defaultsOf(Request.constant(Mode.values(), mode)
                    .orElseThrow(() -> ApiException.invalidText(
                            "mode",
                            mode,
                            "binary for most receivers, structured for one JSON event, or batched for arrays")));
        }
        return before == null || before.bridge() != null
                ? Format.defaultsOf(Mode.BINARY)
                : new Format(before.mode(), before.batchSize(), before.maxRequests());
    }

    /** An error does not repeat the URL, which may contain a secret. */
    private URI receiver() {
        URI parsed =
                url == null || url.length() > MAX_TEXT ? null : Urls.parse(url).orElse(null);
        if (parsed == null) {
            throw ApiException.invalid(
                    "url", url == null ? "missing" : "not valid", "an http, https, mqtt or mqtts URL without a user");
        }
        return parsed;
    }

    private List<TopicFilter> topics(PublishChecks checks) {
        if (filters == null || filters.isEmpty() || filters.size() > MAX_FILTERS) {
            throw ApiException.invalid(
                    "filters", filters == null ? "missing" : filters.size(), "1 to " + MAX_FILTERS + " topic filters");
        }
        List<TopicFilter> topics = filters.stream()
                .map(each -> checks.validFilter("filters", Objects.requireNonNullElse(each, "")))
                .distinct()
                .toList();
        for (TopicFilter each : topics) {
            if (each.isShared() || ReplayFilter.isOne(each.value())) {
                throw ApiException.invalidText("filters", each.value(), "no shared subscription and no replay");
            }
        }
        return topics;
    }
}
