// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.forwards;

import java.net.URI;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge.Credentials;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bridge, as users write them. User name, password, certificates and key stay if they are null, unless
 * the URL changes; an empty text removes them.
 *
 * @param clientId null: as before, or a new one
 */
record BridgeRequest(
        @Nullable List<@Nullable String> inbound,
        @Nullable String localPrefix,
        @Nullable String remotePrefix,
        @Nullable Integer qos,
        @Nullable Boolean retain,
        @Nullable String clientId,
        @Nullable String username,
        @Nullable String password,
        @Nullable String trustedCertificates,
        @Nullable String certificate,
        @Nullable String key,
        @Nullable Boolean queueQos0,
        @Nullable Boolean relay) {
    static final BridgeRequest DEFAULTS =
            new BridgeRequest(null, null, null, null, null, null, null, null, null, null, null, null, null);

    private static final int MAX_FILTERS = 20;
    private static final int MAX_FORMER = 100;
    private static final int MAX_NAME = 256;
    private static final int MAX_LOGIN = 4_096;
    private static final int MAX_PEM = 16_384;

    /** Whether a text is meant as the URL of a bridge. */
    static boolean isUrl(@Nullable String text) {
        return text != null && (text.startsWith("mqtt:") || text.startsWith("mqtts:"));
    }

    /** An error does not repeat the URL, which may contain a password. */
    static URI url(String text) {
        // as an HTTP address, which has the same syntax
        Optional<URI> parsed =
                text.length() > MAX_NAME ? Optional.empty() : Urls.parse("http" + text.substring("mqtt".length()));
        if (parsed.filter(url ->
                        url.getRawPath().matches("/?") && url.getRawQuery() == null && url.getRawFragment() == null)
                .filter(url -> Urls.portOf(url) != 0 && Urls.portOf(url) <= 0xFFFF)
                .isEmpty()) {
            throw ApiException.invalid(
                    "url", "not valid", "mqtt://HOST:PORT or mqtts://HOST:PORT, without a user and a path");
        }
        return URI.create(text);
    }

    /**
     * @param outbound the filters of the forward
     * @param before null if the forward is new
     * @throws ApiException with the value that is not valid
     */
    Bridge bridge(
            String name,
            URI url,
            List<TopicFilter> outbound,
            @Nullable Forward before,
            PublishChecks checks,
            Host host) {
        String local = prefix("localPrefix", localPrefix);
        String remote = prefix("remotePrefix", remotePrefix);
        List<TopicFilter> filters = inboundFilters(local, remote, checks);
        if (filters.isEmpty() && outbound.isEmpty()) {
            throw ApiException.invalid("filters", 0, "at least one topic filter, here or in bridge.inbound");
        }
        outbound.forEach(filter -> requirePrefix("filters", filter, "localPrefix", local));
        int level = Objects.requireNonNullElse(qos, 1);
        if (level != 0 && level != 1) {
            throw ApiException.invalid("bridge.qos", level, "0 or 1; messages of QoS 2 cross with QoS 1");
        }
        Bridge earlier = before == null ? null : before.bridge();
        boolean isSameServer = before != null && before.url().equals(url);
        return new Bridge(
                filters,
                formerFilters(earlier, filters),
                local,
                remote,
                Qos.of(level),
                Objects.requireNonNullElse(retain, true),
                id(name, earlier, host),
                credentials(url, earlier != null && isSameServer ? earlier.credentials() : Credentials.NONE),
                Objects.requireNonNullElse(queueQos0, true),
                Objects.requireNonNullElse(relay, false));
    }

    private static String prefix(String setting, @Nullable String text) {
        if (text == null || text.isEmpty()) {
            return "";
        }
        if (text.length() > MAX_NAME || !text.endsWith("/") || TopicName.fault(text) != null) {
            throw ApiException.invalidText(
                    "bridge." + setting,
                    text,
                    "levels without wildcards that end with /, at most " + MAX_NAME + " characters");
        }
        return text;
    }

    private static void requirePrefix(String list, TopicFilter filter, String setting, String prefix) {
        if (Bridge.beginsWithDirection(filter.value())) {
            throw ApiException.invalidText(
                    list,
                    filter.value(),
                    "a topic filter without a direction, which only mqttctl forwards bridge reads");
        }
        if (!filter.value().startsWith(prefix)) {
            throw ApiException.invalidText(
                    list, filter.value(), "a filter that begins with the " + setting + " " + prefix);
        }
    }

    private List<TopicFilter> inboundFilters(String local, String remote, PublishChecks checks) {
        String list = "bridge.inbound";
        if (inbound != null && inbound.size() > MAX_FILTERS) {
            throw ApiException.invalid(list, inbound.size(), "at most " + MAX_FILTERS + " topic filters");
        }
        List<TopicFilter> filters = new ArrayList<>();
        for (String text : inbound == null ? List.<@Nullable String>of() : inbound) {
            TopicFilter filter =
                    Request.parse(list, Objects.requireNonNullElse(text, ""), TopicFilter::new, "a topic filter");
            if (filter.isShared()) { // [MQTT5-3.8.3-4]
                throw ApiException.invalidText(
                        list, filter.value(), "no shared subscription, which cannot have No Local");
            }
            requirePrefix(list, filter, "remotePrefix", remote);
            String here = checks.validFilter(list, local + filter.value().substring(remote.length()))
                    .value();
            if (here.startsWith("$SYS/") || here.startsWith(TopicName.REPLY_PREFIX) || ReplayFilter.isOne(here)) {
                throw ApiException.invalidText(
                        list, filter.value(), "a localPrefix, because these topics have a meaning here");
            }
            for (TopicFilter other : filters) {
                if (FilterComparison.overlap(filter, other)) {
                    throw ApiException.invalidText(
                            list,
                            filter.value(),
                            "no overlap with " + other + ", or the server may send messages twice");
                }
            }
            filters.add(filter);
        }
        return filters;
    }

    private static List<TopicFilter> formerFilters(@Nullable Bridge earlier, List<TopicFilter> present) {
        return earlier == null
                ? List.of()
                : Stream.concat(earlier.inbound().stream(), earlier.former().stream())
                        .filter(filter -> !present.contains(filter))
                        .limit(MAX_FORMER)
                        .toList();
    }

    /** A random part keeps the sessions apart if several clusters have a bridge of this name. */
    private ClientId id(String name, @Nullable Bridge earlier, Host host) {
        if (clientId == null) {
            return earlier != null
                    ? earlier.clientId()
                    : new ClientId("bridge-" + name + '-'
                            + HexFormat.of().toHexDigits(host.random().nextInt()));
        }
        if (clientId.length() > MAX_NAME || ClientId.fault(clientId) != null) {
            throw ApiException.invalidText("bridge.clientId", clientId, "1 to " + MAX_NAME + " characters");
        }
        return new ClientId(clientId);
    }

    private Credentials credentials(URI url, Credentials before) {
        Credentials all = new Credentials(
                text("username", username, before.user(), MAX_LOGIN),
                text("password", password, before.password(), MAX_LOGIN),
                text("trustedCertificates", trustedCertificates, before.trusted(), MAX_PEM),
                text("certificate", certificate, before.certificate(), MAX_PEM),
                text("key", key, before.key(), MAX_PEM));
        if (MqttText.fault(all.user()) != null) {
            throw ApiException.invalidText("bridge.username", all.user(), "text without control characters");
        }
        boolean hasIdentity = !all.certificate().isEmpty() || !all.key().isEmpty();
        if (url.getScheme().equals("mqtt") && (hasIdentity || !all.trusted().isEmpty())) {
            throw ApiException.invalid("url", "mqtt://", "mqtts://, because the bridge has certificates");
        }
        try {
            if (!all.trusted().isEmpty()) {
                var _ = all.trustedCertificates();
            }
            if (hasIdentity) {
                var _ = all.privateKey();
            }
        } catch (GatewayException e) {
            throw ApiException.invalid("bridge." + e.getMessage());
        }
        return all;
    }

    private static String text(String setting, @Nullable String given, String before, int most) {
        if (given != null && given.length() > most) {
            throw ApiException.invalid("bridge." + setting, given.length() + " characters", "at most " + most);
        }
        return given != null ? given : before;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "bridge";
    }
}
