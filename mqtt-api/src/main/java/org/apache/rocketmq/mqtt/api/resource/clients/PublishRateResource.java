// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.jspecify.annotations.Nullable;

/** The connected clients that publish most. */
public final class PublishRateResource {

    private static final String MESSAGES = "messages";
    private static final String BYTES = "bytes";

    private final Operation<Question, Part> fastest;

    /** @param by messages or bytes */
    record Question(String by, int most, @Nullable String tenant) {}

    record Part(List<Publisher> items) {}

    /**
     * What a client published in the last minute, as an average.
     *
     * @param value messages per second
     */
    record Publisher(String client, double value, long bytesPerSecond, String gateway) {}

    record PublisherPage(List<Publisher> items, List<Unreached> unreached) {}

    /** @param clients the clients of this gateway; fails while the gateway starts */
    public PublishRateResource(Supplier<ConnectedClients> clients, GatewayCalls calls) {
        String self = calls.nodes().self();
        fastest = calls.define(
                "clients.rate",
                Question.class,
                Part.class,
                question -> clients.get()
                        .publishers()
                        .thenApply(all -> new Part(top(
                                question.by(),
                                all.stream()
                                        .filter(each -> Scope.of(question.tenant)
                                                .has(each.client().value()))
                                        .map(each -> publisher(each, self))
                                        .toList(),
                                question.most()))));
    }

    private static Publisher publisher(ConnectedClients.Publisher each, String gateway) {
        return new Publisher(
                each.client().value(),
                Math.round(each.messagesPerSecond() * 100) / 100.0,
                Math.round(each.bytesPerSecond()),
                gateway);
    }

    private static List<Publisher> top(String by, List<Publisher> all, int most) {
        Comparator<Publisher> order = by.equals(BYTES)
                ? Comparator.comparingLong(Publisher::bytesPerSecond)
                : Comparator.comparingDouble(Publisher::value);
        return all.stream().sorted(order.reversed()).limit(most).toList();
    }

    public List<Route> routes() {
        return List.of(Route.get("/top/rate", Role.VIEWER, this::list));
    }

    private CompletionStage<PublisherPage> list(Request request) {
        String by = request.query("by", MESSAGES);
        if (!by.equals(MESSAGES) && !by.equals(BYTES)) {
            throw ApiException.invalid("by", by, MESSAGES + " or " + BYTES);
        }
        int limit = request.limit();
        return fastest.askLiving(new Question(by, limit, request.scope().name()))
                .thenApply(answers -> new PublisherPage(
                        top(
                                by,
                                answers.answers().stream()
                                        .flatMap(part -> part.items().stream())
                                        .toList(),
                                limit),
                        answers.unreached()));
    }
}
