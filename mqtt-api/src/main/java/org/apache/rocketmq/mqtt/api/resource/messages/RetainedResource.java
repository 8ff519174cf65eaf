// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** Retained messages. Changes have no effect on present subscribers. */
public record RetainedResource(RetainedStore store, MessageArchive archive, PublishChecks checks, Host host) {

    /** Weight of the messages that are read at once. */
    private static final int PAGE_BYTES = 1 << 20;

    record RetainedPage(List<MessageView> items, @Nullable String next) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/retained", Role.VIEWER, this::list),
                Route.get(
                        "/retained/message",
                        Role.OPERATOR,
                        request -> find(topic(request)).thenApply(message -> MessageView.of(message, true))),
                Route.get("/retained/deleted", Role.OPERATOR, this::deleted),
                Route.put("/retained/message", Role.OPERATOR, this::restore),
                Route.delete("/retained/message", Role.OPERATOR, this::delete));
    }

    private static TopicName topic(Request request) {
        return Request.parse("topic", request.required("topic"), TopicName::new, "a topic");
    }

    private CompletionStage<RetainedPage> list(Request request) {
        String filter = request.query("filter");
        String after = request.query("after");
        return list(
                Request.parse(
                        "filter",
                        filter == null ? request.scope().tenant().qualify("#") : filter,
                        TopicFilter::new,
                        "a topic filter"),
                after == null ? null : Request.parse("after", after, TopicName::new, "a topic"),
                request,
                new ArrayList<>());
    }

    /** The store limits pages by their size, so it may take several to reach the number. */
    private CompletionStage<RetainedPage> list(
            TopicFilter filter, @Nullable TopicName after, Request request, List<MessageView> found) {
        int most = request.limit();
        return store.find(filter, after, PAGE_BYTES).thenCompose(page -> {
            for (Message message : page.messages()) {
                if (found.size() == most) {
                    return CompletableFuture.completedStage(
                            new RetainedPage(found, found.get(most - 1).topic()));
                }
                found.add(MessageView.described(message, request.caller().role().includes(Role.OPERATOR)));
            }
            return page.next() == null
                    ? CompletableFuture.completedStage(new RetainedPage(found, null))
                    : list(filter, page.next(), request, found);
        });
    }

    private CompletionStage<Optional<Message>> read(TopicName topic) {
        return store.find(TopicFilter.exactly(topic), null, PAGE_BYTES)
                .thenApply(page -> page.messages().stream().findFirst());
    }

    private CompletionStage<Message> find(TopicName topic) {
        return read(topic)
                .thenApply(found -> found.orElseThrow(
                        () -> ApiException.notFound("topic: " + topic + " (expected: one with a retained message)")));
    }

    private CompletionStage<MessageView> deleted(Request request) {
        return last(topic(request)).thenApply(message -> MessageView.of(message, true));
    }

    private CompletionStage<Message> last(TopicName topic) {
        return archive.lastRetained(topic)
                .thenApply(found -> found.orElseThrow(() -> ApiException.notFound(
                        "topic: " + topic + " (expected: one with a retained message among the latest "
                                + MessageArchive.RETAINED_SEARCHED + " messages of its queue in RocketMQ)")));
    }

    /** Without a body, restores the last message of the topic. */
    private CompletionStage<MessageView> restore(Request request) {
        TopicName topic = topic(request);
        CompletionStage<Message> wanted = request.body().length == 0
                ? last(topic)
                : withProvenPublisher(checked(request.body(MessageView.class).retained(topic), request), request);
        return wanted.thenApply(message -> checked(requireUnexpired(message), request))
                .thenCompose(this::put)
                .thenCompose(done -> find(topic))
                .thenApply(stored -> MessageView.described(stored, true));
    }

    private Message checked(Message message, Request request) {
        checks.check(message, request);
        return message;
    }

    /** Only an admin can name a device as the publisher of what it has not published. */
    private CompletionStage<Message> withProvenPublisher(Message message, Request request) {
        if (message.publisher() == null || request.caller().role() == Role.ADMIN) {
            return CompletableFuture.completedStage(message);
        }
        return archive.lastRetained(message.topic())
                .exceptionallyCompose(fault -> GatewayException.of(fault).category() == Category.REFUSED
                        ? CompletableFuture.completedStage(Optional.empty()) // this store has no proof
                        : CompletableFuture.failedStage(fault))
                .thenApply(last -> last.filter(each -> Objects.equals(each.publisher(), message.publisher())
                                        && Arrays.equals(
                                                each.payload().bytes(),
                                                message.payload().bytes()))
                                .isPresent()
                        ? message
                        : new Message(message.topic(), message.payload(), message.qos(), true, null)
                                .with(message.properties()));
    }

    /** An expired message would delete the present one. */
    private Message requireUnexpired(Message message) {
        long expiresAt = message.properties().expiresAtMillis();
        Request.requireFuture("expiresAt", expiresAt == 0 ? null : Instant.ofEpochMilli(expiresAt), host);
        return message;
    }

    private CompletionStage<Long> put(Message message) {
        return store.put(message, new Origin.Backend(host.millis()));
    }

    /** Returns the deleted message, so that it can be restored. */
    private CompletionStage<MessageView> delete(Request request) {
        TopicName topic = topic(request);
        Message empty = new Message(topic, Payload.EMPTY, Qos.AT_LEAST_ONCE, true, null);
        checks.checkRules(empty, request);
        return find(topic)
                .thenCompose(deleted -> put(empty)
                        .thenCompose(done -> read(topic))
                        .thenApply(left -> {
                            if (left.isPresent()) {
                                throw ApiException.conflict(
                                        "topic: " + topic + " has just got a later message (expected: try again)");
                            }
                            return MessageView.of(deleted, true);
                        }));
    }
}
