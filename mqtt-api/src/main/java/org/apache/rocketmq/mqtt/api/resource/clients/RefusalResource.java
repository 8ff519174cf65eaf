// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.history.Refusals;
import org.apache.rocketmq.mqtt.api.history.Refusals.Refusal;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.jspecify.annotations.Nullable;

/** The connections that were refused. Each gateway remembers its own. */
public final class RefusalResource {

    private static final int MAX_LENGTH = 100_000;

    private final Host host;
    private final Operation<Question, Part> find;

    /**
     * Null stands for any.
     *
     * @param since of the last refusal
     */
    record Question(
            @Nullable String client,
            @Nullable String address,
            Instant since,
            int most,
            @Nullable String tenant) {

        Predicate<Refusal> test() {
            Network network = address == null ? null : Network.parse(address);
            Scope scope = Scope.of(tenant);
            return each -> scope.has(each.client())
                    && (client == null || client.equals(each.client()))
                    && (network == null || network.contains(each.address()))
                    && !each.at().isBefore(since);
        }
    }

    record Part(List<Refusal> items) {}

    record RefusalPage(List<Refusal> items, List<Unreached> unreached) {}

    private record Kind(@Nullable String client, String address, String reason) {}

    public RefusalResource(Refusals refusals, GatewayCalls calls) {
        host = calls.host();
        String self = calls.nodes().self();
        find = calls.defineSync(
                "history.refusals",
                Question.class,
                Part.class,
                question -> new Part(
                        fitting(mostFrequent(refusals.all(self).stream().filter(question.test()), question.most))));
    }

    public List<Route> routes() {
        return List.of(Route.get("/refusals", Role.VIEWER, this::list));
    }

    /** Of one client or address, all that are remembered; otherwise the recent ones. */
    private CompletionStage<RefusalPage> list(Request request) {
        String client = request.query("client");
        String address = request.query("address");
        if (address != null) {
            Request.parse("address", address, Network::parse, "an IP address or a network");
        }
        Instant since = client == null && address == null
                ? host.instant().minusSeconds(Contract.attention("recentSeconds"))
                : Instant.EPOCH;
        return find(new Question(
                client, address, since, request.limit(), request.scope().name()));
    }

    CompletionStage<RefusalPage> of(ClientId client, int most) {
        return find(new Question(client.value(), null, Instant.EPOCH, most, null));
    }

    /** Behind a load balancer, a client tries all gateways. */
    private CompletionStage<RefusalPage> find(Question question) {
        return find.askAll(question).thenApply(answers -> {
            Map<Kind, Refusal> sums = new HashMap<>();
            answers.answers().stream()
                    .flatMap(part -> part.items.stream())
                    .forEach(each -> sums.merge(
                            new Kind(each.client(), each.address(), each.reason()), each, RefusalResource::sum));
            return new RefusalPage(mostFrequent(sums.values().stream(), question.most), answers.unreached());
        });
    }

    /** The first ones, as many as fit into a message between gateways. */
    private static List<Refusal> fitting(List<Refusal> all) {
        int count = 0;
        for (int length = 0; count < all.size() && length < MAX_LENGTH; count++) {
            length += (all.get(count).client() + all.get(count).detail()).length();
        }
        return all.subList(0, count);
    }

    private static Refusal sum(Refusal one, Refusal other) {
        Refusal last = one.at().isAfter(other.at()) ? one : other;
        return new Refusal(
                last.client(),
                last.address(),
                last.reason(),
                last.detail(),
                one.count() + other.count(),
                one.since().isBefore(other.since()) ? one.since() : other.since(),
                last.at(),
                last.gateway());
    }

    private static List<Refusal> mostFrequent(Stream<Refusal> all, int most) {
        return all.sorted(Comparator.comparingLong(Refusal::count)
                        .thenComparing(Refusal::at)
                        .reversed())
                .limit(most)
                .toList();
    }
}
