// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.history.ClientHistory.Reconnects;
import org.apache.rocketmq.mqtt.api.history.Denials.Denial;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Omissions;
import org.apache.rocketmq.mqtt.api.history.Refusals.Refusal;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Refused;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/** What recently happened to clients: each gateway remembers its own part. */
public final class HistoryResource {

    private static final String CONNECTS = "connects";
    private static final String WITHOUT_DISCONNECT = "withoutDisconnect";

    private final RefusalResource refusals;
    private final Operation<ClientQuestion, ClientPart> client;
    private final Operation<ReconnectsQuestion, ReconnectsPart> reconnects;
    private final Operation<Most, DenialsPart> denials;

    record ClientQuestion(String id, int most) {}

    record ClientPart(List<Event> events, List<Denial> denials) {}

    record Most(int most, @Nullable String tenant) {}

    /** @param by connects or withoutDisconnect */
    record ReconnectsQuestion(String by, int most, @Nullable String tenant) {}

    record ReconnectsPart(List<Reconnects> items) {}

    record DenialsPart(List<Denial> items) {}

    /**
     * An event of a client.
     *
     * @param kind connected, disconnected, notSubscribed, messagesExpired, messagesDiscarded, slowed, deadLetter or refused
     * @param count of the messages that have expired or were discarded, of pauses, or of equal refusals
     * @param otherAddress from where the client connected again, if that ended the connection
     */
    record Event(
            Instant at,
            String kind,
            long epoch,
            long sequence,
            String gateway,
            @Nullable String address,
            @Nullable String reason,
            @Nullable String detail,
            @Nullable String otherAddress,
            @Nullable String otherGateway,
            @Nullable Long count) {}

    record EventPage(List<Event> items, List<Denial> denials, List<Unreached> unreached) {}

    /**
     * A client that connected at least twice.
     *
     * @param value connections
     * @param withoutDisconnect those that the client did not close with a normal DISCONNECT, with the present one
     * @param reason why most of its connections ended; null if unknown
     */
    record Reconnecting(
            String client,
            long value,
            int withoutDisconnect,
            int takeovers,
            Collection<String> addresses,
            @Nullable String reason) {

        /** @param by value that sorts the list */
        static Reconnecting of(Reconnects sum, String by) {
            return new Reconnecting(
                    sum.client(),
                    sum.connects(),
                    sum.withoutDisconnect(),
                    sum.takeovers(),
                    sum.addresses(),
                    sum.usualEnd(by.equals(CONNECTS)));
        }
    }

    record ReconnectingPage(List<Reconnecting> items, List<Unreached> unreached) {}

    record Denied(String client, long value, Denial last) {}

    record DeniedPage(List<Denied> items, List<Unreached> unreached) {}

    public HistoryResource(History history, Omissions omissions, RefusalResource refusals, GatewayCalls calls) {
        this.refusals = refusals;
        String self = calls.nodes().self();
        client = calls.defineSync(
                "history.client",
                ClientQuestion.class,
                ClientPart.class,
                question -> new ClientPart(
                        latest(events(new ClientId(question.id()), history, omissions, self), question.most()),
                        history.denials().recent(question.id()::equals, Integer.MAX_VALUE)));
        reconnects = calls.defineSync(
                "history.reconnects",
                ReconnectsQuestion.class,
                ReconnectsPart.class,
                question -> new ReconnectsPart(
                        history.events().reconnecting(valueOf(question.by()), Integer.MAX_VALUE).stream()
                                .filter(each -> Scope.of(question.tenant).has(each.client()))
                                .limit(question.most)
                                .toList()));
        denials = calls.defineSync(
                "history.denials",
                Most.class,
                DenialsPart.class,
                question -> new DenialsPart(history.denials().recent(Scope.of(question.tenant)::has, question.most)));
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                        "/clients/{id}/events",
                        Role.VIEWER,
                        request -> of(ClientResource.id(request), request.limit())),
                Route.get("/top/reconnects", Role.VIEWER, this::reconnects),
                Route.get("/top/denied", Role.VIEWER, this::denied));
    }

    /** Discards become one event for each connection and limit, so that they do not displace the other events. */
    private static Stream<Event> events(ClientId client, History history, Omissions omissions, String gateway) {
        List<Event> events = history.events().of(client).stream()
                .map(each -> event(each, gateway))
                .toList();
        NavigableMap<Instant, Event> connects = new TreeMap<>();
        events.stream().filter(each -> each.kind.equals("connected")).forEach(each -> connects.put(each.at, each));
        Map<String, Event> discards = new LinkedHashMap<>();
        for (Omissions.Discards each : omissions.discards(client)) {
            Map.Entry<Instant, Event> connect = connects.floorEntry(each.at());
            long epoch = connect == null ? 0 : connect.getValue().epoch;
            long sequence = connect == null ? 0 : connect.getValue().sequence;
            discards.compute(
                    epoch + each.limit(),
                    (key, sum) -> new Event(
                            each.at(),
                            "messagesDiscarded",
                            epoch,
                            sequence,
                            gateway,
                            null,
                            null,
                            each.limit(),
                            null,
                            null,
                            each.messages() + (sum == null ? 0 : Objects.requireNonNull(sum.count))));
        }
        Stream<Event> slowed = history.events().pausesOf(client).stream().map(each -> {
            Instant at = Instant.ofEpochMilli(each.atMillis());
            // A client that has moved here has its connect at another gateway.
            Map.Entry<Instant, Event> connect = connects.floorEntry(at);
            long epoch = connect == null ? 0 : connect.getValue().epoch;
            long sequence = connect == null ? 0 : connect.getValue().sequence;
            return new Event(
                    at, "slowed", epoch, sequence, gateway, null, null, each.limit(), null, null, each.count());
        });
        return Stream.concat(slowed, Stream.concat(discards.values().stream(), events.stream()));
    }

    /** Refusals have no epoch, so their time decides. */
    private static List<Event> withRefusals(List<Event> events, List<Refusal> refused, int most) {
        List<Event> all = new ArrayList<>(events);
        for (Refusal each : refused) {
            int later = (int)
                    all.stream().takeWhile(event -> event.at.isAfter(each.at())).count();
            all.add(
                    later,
                    new Event(
                            each.at(),
                            "refused",
                            0,
                            0,
                            each.gateway(),
                            each.address(),
                            each.reason(),
                            each.detail(),
                            null,
                            null,
                            each.count()));
        }
        return all.subList(0, Math.min(most, all.size()));
    }

    CompletionStage<EventPage> of(ClientId id, int limit) {
        return client.askAll(new ClientQuestion(id.value(), limit))
                .thenCombine(
                        refusals.of(id, limit),
                        (answers, refused) -> new EventPage(
                                withRefusals(
                                        latest(
                                                answers.answers().stream().flatMap(part -> part.events().stream()),
                                                limit),
                                        refused.items(),
                                        limit),
                                answers.answers().stream()
                                        .flatMap(part -> part.denials().stream())
                                        .toList(),
                                answers.unreached()));
    }

    /** By epoch, because the clocks of gateways differ. */
    private static List<Event> latest(Stream<Event> events, int most) {
        return events.sorted(Comparator.comparingLong(Event::epoch)
                        .thenComparingLong(Event::sequence)
                        .reversed())
                .limit(most)
                .toList();
    }

    private static Event event(ClientEvent event, String gateway) {
        String kind = "connected";
        String address = null;
        String reason = null;
        String detail = null;
        Successor other = null;
        Long count = null;
        switch (event.change()) {
            case Connected connected -> address = connected.connection().address();
            case Disconnected disconnected -> {
                kind = "disconnected";
                address = disconnected.connection().address();
                reason = disconnected.reason();
                detail = disconnected.detail().isEmpty() ? null : disconnected.detail();
                other = disconnected.successor();
            }
            case NotSubscribed failed -> {
                kind = "notSubscribed";
                detail = failed.filter().value();
            }
            case MessagesExpired expired -> {
                kind = "messagesExpired";
                detail = expired.filter() == null ? null : expired.filter().value();
                count = expired.messages();
            }
            case DeadLetter letter -> {
                kind = "deadLetter";
                detail = letter.topic().value() + ": " + letter.reason();
            }
            case Subscribed _, Unsubscribed _, Refused _ ->
                throw new IllegalArgumentException("a history does not keep " + event);
        }
        return new Event(
                Instant.ofEpochMilli(event.atMillis()),
                kind,
                event.epoch(),
                event.sequence(),
                gateway,
                address,
                reason,
                detail,
                other == null || other.address().isEmpty() ? null : other.address(),
                other == null ? null : other.gateway(),
                count);
    }

    private static ToIntFunction<Reconnects> valueOf(String by) {
        return WITHOUT_DISCONNECT.equals(by) ? Reconnects::withoutDisconnect : Reconnects::connects;
    }

    /** A client can reconnect to different gateways, each of which knows a part. */
    private CompletionStage<ReconnectingPage> reconnects(Request request) {
        String by = request.query("by", CONNECTS);
        if (!by.equals(CONNECTS) && !by.equals(WITHOUT_DISCONNECT)) {
            throw ApiException.invalid("by", by, CONNECTS + " or " + WITHOUT_DISCONNECT);
        }
        int limit = request.limit();
        return reconnects
                .askAll(new ReconnectsQuestion(by, limit, request.scope().name()))
                .thenApply(answers -> {
                    Map<String, Reconnects> sums = new LinkedHashMap<>();
                    answers.answers().stream()
                            .flatMap(part -> part.items().stream())
                            .forEach(part -> sums.merge(part.client(), part, Reconnects::plus));
                    List<Reconnecting> first = top(sums.values(), valueOf(by)::applyAsInt, limit).stream()
                            .map(each -> Reconnecting.of(each, by))
                            .toList();
                    return new ReconnectingPage(first, answers.unreached());
                });
    }

    private CompletionStage<DeniedPage> denied(Request request) {
        int limit = request.limit();
        return denials.askAll(new Most(limit, request.scope().name())).thenApply(answers -> {
            Map<String, Denied> sums = new LinkedHashMap<>();
            answers.answers().stream()
                    .flatMap(part -> part.items().stream())
                    .forEach(denial -> sums.merge(
                            denial.client(),
                            new Denied(denial.client(), denial.count(), denial),
                            (a, b) -> new Denied(
                                    a.client, a.value + b.value, a.last.at().isBefore(b.last.at()) ? b.last : a.last)));
            return new DeniedPage(top(sums.values(), Denied::value, limit), answers.unreached());
        });
    }

    private static <T, V extends Comparable<V>> List<T> top(Collection<T> items, Function<T, V> value, int most) {
        List<T> sorted = new ArrayList<>(items);
        sorted.sort(Comparator.comparing(value).reversed());
        return sorted.subList(0, Math.min(most, sorted.size()));
    }
}
