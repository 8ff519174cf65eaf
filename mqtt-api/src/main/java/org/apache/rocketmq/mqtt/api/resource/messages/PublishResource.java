// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import com.google.gson.JsonElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.http.Problem;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.MessageProperties;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.PublishRequest;
import org.apache.rocketmq.mqtt.api.resource.messages.Publisher.Published;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Publishes messages. Answers after they are stored. */
public record PublishResource(
        Publisher publisher,
        PublishChecks checks,
        PublishWaits waits,
        String directTopic,
        Predicate<Message> takeRates,
        Host host) {

    private static final int MAX_MESSAGES = 1_000;
    private static final int MAX_KEY = 200;
    private static final int MULTI_STATUS = 207;

    /** One that is not valid does not affect the others, so each is converted on its own. */
    record BulkRequest(@Nullable List<JsonElement> messages) {}

    /** Either the stored message or the reason why it was not stored. */
    record BulkItem(@Nullable Published published, @Nullable Problem problem) {}

    record BulkResult(List<BulkItem> items, int failed) {}

    public List<Route> routes() {
        return List.of(
                Route.post("/publish", Role.PUBLISHER, this::publish),
                Route.post("/publish/bulk", Role.PUBLISHER, this::bulk));
    }

    private static @Nullable String key(Request request) {
        String key = request.header().apply("Idempotency-Key");
        if (key != null && (key.isBlank() || key.length() > MAX_KEY)) {
            throw ApiException.invalid("Idempotency-Key", key, "1 to " + MAX_KEY + " characters");
        }
        return key;
    }

    private CompletionStage<?> publish(Request request) {
        String topic = request.query("topic");
        Message message = topic == null ? inJson(request) : raw(topic, request);
        checks.check(message, request);
        String given = key(request);
        String key = given == null ? null : "\0" + given; // not one of a bulk
        String wait = request.query("wait");
        if (wait == null && request.query("timeoutSeconds") != null) {
            throw ApiException.invalid("wait", "missing", "receipt or answer, because of timeoutSeconds");
        }
        requireRates(message);
        return wait == null ? publisher.publish(message, request, key) : waits.publish(wait, message, key, request);
    }

    private void requireRates(Message message) {
        if (!Tenant.of(message.topic()).isDefault() && !takeRates.test(message)) {
            throw new ApiException(
                    ApiException.Code.TOO_MANY_REQUESTS,
                    "quota message_rate or byte_rate of this tenant is used up (expected: a later request)");
        }
    }

    /** The body has everything. */
    private Message inJson(Request request) {
        for (String name : List.of("qos", "retain", "responseTopic", "correlationData", "delaySeconds", "receipt")) {
            String value = request.query(name);
            if (value != null) {
                throw ApiException.invalid(name, value, "the parameter topic too, or this one in the JSON body");
            }
        }
        return request.body(PublishRequest.class).message(directTopic, host.millis());
    }

    /** The body is the payload, and the query has everything else. */
    private static Message raw(String topic, Request request) {
        String qos = request.query("qos", "1");
        String delay = request.query("delaySeconds");
        Message message = new Message(
                        PublishRequest.delayed(
                                Request.parse("topic", topic, TopicName::new, "a topic"),
                                delay == null ? null : Request.parse("delaySeconds", delay, Long::valueOf, "seconds")),
                        Payload.of(request.body()),
                        PublishRequest.qos(Request.parse("qos", qos, Integer::valueOf, "0, 1 or 2")),
                        request.flag("retain", false),
                        null)
                .with(MessageProperties.withResponse(
                        PublishProperties.NONE,
                        request.query("responseTopic"),
                        request.query("correlationData"),
                        null));
        return MessageProperties.withReceipt(message, request.query("receipt"));
    }

    /** Messages to one topic are stored in their order. One that fails does not affect the others. */
    private CompletionStage<Response> bulk(Request request) {
        List<JsonElement> messages = request.body(BulkRequest.class).messages();
        if (messages == null || messages.isEmpty() || messages.size() > MAX_MESSAGES) {
            throw ApiException.invalid(
                    "messages", messages == null ? "missing" : messages.size(), "1 to " + MAX_MESSAGES);
        }
        String key = key(request);
        List<CompletableFuture<BulkItem>> results = new ArrayList<>();
        Map<TopicName, CompletionStage<?>> awaited = new HashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            results.add(publish(messages.get(i), key == null ? null : i + "\0" + key, request, awaited));
        }
        return Stages.results(results).thenApply(items -> {
            int failed =
                    (int) items.stream().filter(item -> item.problem != null).count();
            return Response.json(failed == 0 ? 200 : MULTI_STATUS, new BulkResult(items, failed));
        });
    }

    /** @param awaited for each topic, the message of this request that the next one has to wait for */
    private CompletableFuture<BulkItem> publish(
            JsonElement wanted, @Nullable String key, Request request, Map<TopicName, CompletionStage<?>> awaited) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(same -> {
                    Message message = Json.convert(wanted, PublishRequest.class).message(directTopic, host.millis());
                    checks.check(message, request);
                    requireRates(message);
                    CompletionStage<?> earlier = awaited.get(message.topic());
                    CompletionStage<Published> published = earlier == null
                            ? publisher.publish(message, request, key)
                            : earlier.handle((done, fault) -> message)
                                    .thenCompose(next -> publisher.publish(next, request, key));
                    if (earlier != null || (key != null && message.retain())) { // it is searched for first
                        awaited.put(message.topic(), published);
                    }
                    return published;
                })
                .handle((published, fault) ->
                        fault == null ? new BulkItem(published, null) : new BulkItem(null, Problem.of(fault)));
    }
}
