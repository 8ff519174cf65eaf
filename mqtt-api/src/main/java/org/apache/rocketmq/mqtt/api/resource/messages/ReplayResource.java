// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.jspecify.annotations.Nullable;

/** The replays of connected clients. An operator starts and ends one as a subscription of the client. */
public final class ReplayResource {
    private static final int MAX_LISTED = 1_000;

    private final Operation<Most, Part> read;

    record Most(int most, @Nullable String tenant) {}

    /** @param storedAt of the last message that the client has got */
    record Replay(
            String client,
            String filter,
            String gateway,
            boolean isLive,
            long messages,
            @Nullable Instant storedAt,
            @Nullable String problem) {}

    record Part(List<Replay> items, int total) {}

    record ReplayList(List<Replay> items, int total, List<Unreached> unreached) {}

    private static final Comparator<Replay> OLD_MESSAGES_FIRST =
            Comparator.comparing(Replay::isLive).thenComparing(Replay::client);

    public ReplayResource(Replays replays, GatewayCalls calls) {
        String self = calls.nodes().self();
        read = calls.define(
                "replays.read",
                Most.class,
                Part.class,
                wanted -> replays.running()
                        .thenApply(all -> all.stream()
                                .filter(each -> Scope.of(wanted.tenant)
                                        .has(each.client().value()))
                                .toList())
                        .thenApply(all -> new Part(
                                all.stream()
                                        .map(each -> view(each, self))
                                        .sorted(OLD_MESSAGES_FIRST)
                                        .limit(Math.min(wanted.most, MAX_LISTED))
                                        .toList(),
                                all.size())));
    }

    private static Replay view(Replays.Status status, String gateway) {
        return new Replay(
                status.client().value(),
                status.topics().value(),
                gateway,
                status.isLive(),
                status.messages(),
                status.storedAtMillis() == 0 ? null : Instant.ofEpochMilli(status.storedAtMillis()),
                status.problem());
    }

    public List<Route> routes() {
        return List.of(Route.get("/replays", Role.VIEWER, this::list));
    }

    private CompletionStage<ReplayList> list(Request request) {
        int most = request.limit();
        return read.askLiving(new Most(most, request.scope().name()))
                .thenApply(answers -> new ReplayList(
                        answers.answers().stream()
                                .flatMap(part -> part.items.stream())
                                .sorted(OLD_MESSAGES_FIRST)
                                .limit(most)
                                .toList(),
                        answers.answers().stream().mapToInt(Part::total).sum(),
                        answers.unreached()));
    }
}
