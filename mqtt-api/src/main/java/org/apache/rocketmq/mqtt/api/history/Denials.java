// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;

/** Remembers the latest requests of clients that were denied. Safe for any thread. */
public final class Denials {

    private static final int MAX_REQUESTS = 10_000;

    private final Latest<Request> requests = new Latest<>(MAX_REQUESTS);
    private final Authorizer authorizer;
    private final LongSupplier clock;
    private volatile Tenants tenants = Tenants.none();

    private record Request(Authorizer.Person client, String action, String topic, Qos qos, long atMillis) {

        boolean isSubscription() {
            return action.equals("subscribe") || action.equals("resume") || isReplay();
        }

        boolean isReplay() {
            return action.equals("replay");
        }
    }

    private record Kind(ClientId client, String action, String topic) {}

    /**
     * Equal requests that were denied.
     *
     * @param at when the last one was denied
     * @param action as in the metric {@code mqtt_denied}, for example publish
     * @param rule that denies them now; empty if there is none, or the authorizer does not tell
     */
    public record Denial(String client, Instant at, String action, String topic, String rule, long count) {}

    Denials(Authorizer authorizer, LongSupplier clock) {
        this.authorizer = authorizer;
        this.clock = clock;
    }

    /** Hides what is older than its tenant. */
    void follow(Tenants present) {
        tenants = present;
    }

    private Stream<Request> requests() {
        return requests.stream()
                .filter(each -> !tenants.predates(each.client.client().value(), each.atMillis));
    }

    void add(Authorizer.Person client, String action, String topic, Qos qos) {
        requests.add(new Request(client, action, topic, qos, clock.getAsLong()));
    }

    /** The denials of the last ten minutes, the most frequent first. */
    public List<Denial> recent(int most) {
        return recent(client -> true, most);
    }

    /** The same for some clients. */
    public List<Denial> recent(Predicate<String> isWanted, int most) {
        long since = clock.getAsLong() - ClientHistory.RECENT_MILLIS;
        Map<Kind, Long> counts = new LinkedHashMap<>();
        Map<Kind, Request> last = new LinkedHashMap<>();
        requests()
                .filter(each -> each.atMillis >= since
                        && isWanted.test(each.client.client().value()))
                .forEach(each -> {
                    Kind kind = new Kind(each.client.client(), each.action, each.topic);
                    counts.merge(kind, 1L, Long::sum);
                    last.put(kind, each);
                });
        return last.entrySet().stream()
                .sorted(Comparator.comparingLong(each -> -counts.getOrDefault(each.getKey(), 0L)))
                .limit(most)
                .map(each -> denial(each.getValue(), counts.getOrDefault(each.getKey(), 0L)))
                .toList();
    }

    /** The latest denied subscription of a client that matches a topic. */
    public Optional<Denial> ofSubscription(ClientId client, TopicName topic) {
        return requests()
                .filter(each -> each.client.client().equals(client) && each.isSubscription())
                .filter(each -> new TopicFilter(each.topic).matches(topic))
                .reduce((one, later) -> later)
                .map(each -> denial(each, 1));
    }

    private Denial denial(Request request, long count) {
        return new Denial(
                request.client.client().value(),
                Instant.ofEpochMilli(request.atMillis),
                request.action,
                request.topic,
                ruleAgainst(request),
                count);
    }

    /** Some topics are closed without a rule against them. */
    private String ruleAgainst(Request request) {
        String rule = authorizer.ruleAgainst(request.client, request.action, request.topic, request.qos);
        if (!rule.isEmpty()) {
            return rule;
        }
        if (request.isReplay()) {
            return authorizer.mayReplay(request.client, new TopicFilter(request.topic), request.qos)
                    ? ""
                    : "only a rule with allow replay allows it";
        }
        if (!request.isSubscription()) {
            return SystemTopics.showsClients(Tenant.local(request.topic)) ? "only gateways publish to this topic" : "";
        }
        boolean isClosed = SystemTopics.showsClients(Tenant.local(request.topic))
                && !authorizer.maySeeClients(request.client, new TopicFilter(request.topic), request.qos);
        return isClosed ? "only a rule with topic=" + SystemTopics.CLIENTS + "... allows it" : "";
    }
}
