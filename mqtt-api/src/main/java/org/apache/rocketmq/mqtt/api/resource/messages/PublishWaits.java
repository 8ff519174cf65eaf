// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.resource.MessageProperties;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.messages.Publisher.Published;
import org.apache.rocketmq.mqtt.api.subscription.Waits;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Publishes a message, and answers when its receipt or the answer of a device has come. Safe for any thread. */
public record PublishWaits(
        Publisher publisher,
        PublishChecks checks,
        Waits waits,
        AnswerTopics answers,
        Function<String, CompletionStage<List<String>>> receipts) {
    private static final TopicFilter RECEIPTS = new TopicFilter(SystemTopics.CLIENTS + "+/clients/+/receipt");
    private static final int DEFAULT_SECONDS = 10;
    private static final int MAX_SECONDS = 300;

    /** The message is published, so a caller must not take the end of the time for a reason to repeat the request. */
    private static final int ACCEPTED = 202;

    record Awaited(
            String id,
            String topic,
            @Nullable JsonObject receipt,
            @Nullable MessageView answer) {}

    /** @param key see {@link Publisher#publish} */
    CompletionStage<Response> publish(String wait, Message message, @Nullable String key, Request request) {
        if (DelayedTopic.isOne(message.topic())) {
            throw ApiException.invalidText("wait", wait, "a message without a delay");
        }
        return switch (wait) {
            case "receipt" -> forReceipt(MessageProperties.withReceipt(message, "true"), key, request);
            case "answer" ->
                withResponseTopic(message, key, request).thenCompose(asking -> forAnswer(asking, key, request));
            default -> throw ApiException.invalidText("wait", wait, "receipt or answer");
        };
    }

    private static Duration timeout(Request request) {
        String text = request.query("timeoutSeconds");
        String expected = "1.." + MAX_SECONDS;
        int seconds =
                text == null ? DEFAULT_SECONDS : Request.parse("timeoutSeconds", text, Integer::valueOf, expected);
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw ApiException.invalid("timeoutSeconds", seconds, expected);
        }
        return Duration.ofSeconds(seconds);
    }

    private CompletionStage<Response> forReceipt(Message message, @Nullable String key, Request request) {
        Duration timeout = timeout(request);
        Publisher.Planned planned = publisher.plan(message, request, key);
        String id = planned.published().id();
        String named = "\"message\":" + new JsonPrimitive(id); // other texts of a receipt have their quotes escaped
        // A repeated request may have had its receipt.
        CompletionStage<List<String>> earlier =
                key == null ? CompletableFuture.completedStage(List.of()) : receipts.apply(id);
        return earlier.thenCompose(found -> found.isEmpty()
                ? waits.await(
                                Tenant.of(message.topic()).qualify(RECEIPTS),
                                each -> each.payload().utf8().contains(named),
                                planned.start(),
                                timeout)
                        .thenApply(outcome -> withReceipt(
                                outcome.cause(),
                                outcome.message()
                                        .map(receipt -> receipt.payload().utf8())))
                : planned.start().get().thenApply(same -> withReceipt(same, Optional.of(found.get(found.size() - 1)))));
    }

    private static Response withReceipt(Published published, Optional<String> receipt) {
        JsonObject json = receipt.map(text -> JsonParser.parseString(text).getAsJsonObject())
                .orElse(null);
        return Response.json(json == null ? ACCEPTED : 200, new Awaited(published.id(), published.topic(), json, null));
    }

    /** A device of MQTT 3.1.1 sees no Response Topic, and answers on the one that the caller knows. */
    private CompletionStage<Message> withResponseTopic(Message message, @Nullable String key, Request request) {
        TopicName chosen = message.properties().responseTopic();
        if (chosen != null) {
            if (chosen.equals(Tenant.local(message.topic())) || chosen.isReserved() || chosen.addressee() != null) {
                throw ApiException.invalidText(
                        "responseTopic", chosen.value(), "an ordinary topic other than that of the message");
            }
            checks.checkSubscription(
                    TopicFilter.exactly(Tenant.of(message.topic()).qualify(chosen)), request);
            return CompletableFuture.completedStage(message);
        }
        PublishProperties others = message.properties();
        return answers.choose(key == null ? null : request.caller().user() + '\0' + message.topic() + key)
                .thenApply(topic -> message.with(new PublishProperties(
                        others.isText(),
                        others.expiresAtMillis(),
                        others.contentType(),
                        topic,
                        others.correlationData(),
                        others.userProperties())));
    }

    private CompletionStage<Response> forAnswer(Message message, @Nullable String key, Request request) {
        Tenant tenant = Tenant.of(message.topic());
        TopicName topic =
                tenant.qualify(Objects.requireNonNull(message.properties().responseTopic()));
        Payload correlation = message.properties().correlationData();
        Predicate<Message> isAnswer = each -> each.topic().equals(topic)
                && (correlation == null
                        || each.properties().correlationData() == null
                        || correlation.equals(each.properties().correlationData()));
        return waits.await(
                        topic.isReply() ? tenant.qualify(SpecialTopics.ALL_API_ANSWERS) : TopicFilter.exactly(topic),
                        isAnswer,
                        publisher.plan(message, request, key).start(),
                        timeout(request))
                .thenApply(outcome -> Response.json(
                        outcome.message().isEmpty() ? ACCEPTED : 200,
                        new Awaited(
                                outcome.cause().id(),
                                outcome.cause().topic(),
                                null,
                                outcome.message()
                                        .map(answer -> MessageView.of(answer, true))
                                        .orElse(null))));
    }
}
