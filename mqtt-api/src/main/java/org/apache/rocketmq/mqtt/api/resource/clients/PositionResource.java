// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.history.PositionMoves;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource.Changed;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Entry;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.jspecify.annotations.Nullable;

/** Moves the position of a stored session: to now, to skip waiting messages, or to a time, to get some again. */
public record PositionResource(ClientResource clients, PositionMoves moves, Host host) {

    static final long TO_NOW = Long.MAX_VALUE;

    /** The copies of a session, and those of a later run that was given up. */
    private static final int SEARCHED_COPIES = 2_000;

    private static final String NOW = "now";
    private static final String EXPECTED = "now, or a time in the past such as 2026-01-31T00:00:00Z";

    /** The clock of the caller may be ahead. */
    private static final Duration CLOCK_DIFFERENCE = Duration.ofMinutes(5);

    record PositionRequest(@Nullable String to) {}

    public List<Route> routes() {
        return List.of(Route.put(
                        "/clients/{id}/position",
                        Role.OPERATOR,
                        request -> move(ClientResource.id(request), target(request)))
                .withAuditedBody());
    }

    /** The time in the body of a request. */
    long target(Request request) {
        String to = request.body(PositionRequest.class).to();
        if (to == null) {
            throw ApiException.invalid("to", "missing", EXPECTED);
        }
        return to.equals(NOW) ? TO_NOW : time(to).toEpochMilli();
    }

    CompletionStage<Changed> move(ClientId client, long millis) {
        return clients.find(client).thenCompose(found -> {
            Entry entry = found.entry();
            if (!entry.isStored() || entry.expirySeconds() == 0) { // the move would end it
                throw ApiException.conflict("client: " + entry.client()
                        + " (expected: one with a session that continues after its connection)");
            }
            return positions(found, millis)
                    .thenCompose(positions -> clients.changes()
                            .move(entry, positions, millis == TO_NOW)
                            .thenAccept(done -> moves.add(entry.client(), found.state(), positions)))
                    .thenApply(done -> new Changed(entry.client().value(), entry.node() != null, true));
        });
    }

    /** A time in the future would skip all messages, as {@code now} does. */
    private Instant time(String text) {
        Instant time;
        try {
            time = Json.time(text);
        } catch (DateTimeException e) {
            throw ApiException.invalid("to", text, EXPECTED);
        }
        if (time.isAfter(host.instant().plus(CLOCK_DIFFERENCE))) {
            throw ApiException.invalid("to", text, EXPECTED);
        }
        return time;
    }

    /** The times of copies are those of their originals, by which a broker cannot search. */
    private CompletionStage<StartPoint> startAmong(CarriedRange copies, long millis) {
        CompletionStage<Long> first = millis == TO_NOW
                ? CompletableFuture.completedStage(copies.to())
                : clients.backlog()
                        .stored()
                        .latest(copies.queue(), SEARCHED_COPIES)
                        .thenApply(all -> all.stream()
                                .filter(each -> each.broker().equals(copies.broker())
                                        && each.position() < copies.to()
                                        && each.storedAtMillis() < millis)
                                .mapToLong(each -> each.position() + 1)
                                .reduce(copies.from(), Math::max));
        return first.thenApply(position -> StartPoint.EARLIEST.with(copies.broker(), position));
    }

    /** A replay has no light queue in which a time could be found, so it moves only to now. */
    private CompletionStage<Map<QueueName, StartPoint>> positions(Found found, long millis) {
        CompletionStage<Map<QueueName, StartPoint>> all = CompletableFuture.completedStage(new HashMap<>());
        Set<QueueName> replays = found.state().subscriptions().keySet().stream()
                .filter(filter -> ReplayFilter.isOne(filter.value()))
                .map(ReplayFilter::queueOf)
                .collect(Collectors.toSet());
        CarriedRange copies = CarriedRange.in(found.state(), found.entry().client());
        for (QueueName queue : found.state().positions().keySet()) {
            boolean isReplay = replays.contains(queue);
            if (SessionField.isField(queue) || (isReplay && millis != TO_NOW)) {
                continue;
            }
            // now is the end of the log, for all queues
            QueueName asked = isReplay
                    ? clients.backlog().queues().peerQueueOf(found.entry().client())
                    : queue;
            CompletionStage<StartPoint> start = copies != null && queue.equals(copies.queue())
                    ? startAmong(copies, millis)
                    : clients.backlog().stored().startAt(asked, millis);
            all = all.thenCombine(start, (positions, position) -> {
                positions.put(queue, position);
                return positions;
            });
        }
        return all;
    }
}
