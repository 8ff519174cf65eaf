// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.FakeTimetable;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.messages.Publisher.Published;
import org.apache.rocketmq.mqtt.api.subscription.Waits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with an idempotency key. A new publisher stands for another gateway, or for the same one after a restart. */
final class PublisherTest {

    private static final Caller CALLER = new Caller("app", Role.ADMIN);
    private static final Request REQUEST = new Request(CALLER, "", Map.of(), Map.of(), header -> null, new byte[0]);
    private static final TopicName TOPIC = new TopicName("a/1");
    private static final Message MESSAGE = message("on", Qos.AT_LEAST_ONCE, false);

    private final FakeRocketMq rocketMq = new FakeRocketMq();
    private final InMemoryMetadata retained = new InMemoryMetadata(new InMemoryRoutes());
    private final Publisher publisher = newPublisher();

    private Publisher newPublisher() {
        return new Publisher(
                PublishStore.forBackends(
                        rocketMq, new RetainedOrder(retained, Host.system()), DevicePorts.NONE, Host.system()),
                rocketMq,
                new TopicActivity(() -> 0),
                new FakeTimetable(),
                Host.system());
    }

    private static Message message(String payload, Qos qos, boolean retain) {
        return new Message(TOPIC, Payload.ofUtf8(payload), qos, retain, null);
    }

    private static CompletableFuture<Published> publish(Publisher publisher, Message message) {
        return publisher.publish(message, REQUEST, "\0order-7").toCompletableFuture();
    }

    private static void assertRefused(CompletableFuture<Published> result) {
        assertThatThrownBy(result::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        ApiException.class, fault -> assertThat(fault.code()).isEqualTo(ApiException.Code.KEY_REUSED))
                .hasMessageStartingWith("Idempotency-Key: order-7 was used for another message");
    }

    @Test
    void aRepeatedMessageIsStoredOnce() {
        Published first = publish(publisher, MESSAGE).join();
        assertThat(rocketMq.searches())
                .as("the first message needs no further request")
                .isZero();

        assertThat(publish(publisher, MESSAGE).join()).isEqualTo(first);
        assertThat(publish(newPublisher(), MESSAGE).join()).isEqualTo(first);

        assertThat(rocketMq.stored()).hasSize(1);
    }

    /** By the revision, a new subscriber knows that it has the live message as a retained one. */
    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "key")
    void storesARetainedMessageWithItsRevision(@Nullable String key) {
        publisher
                .publish(message("on", Qos.AT_LEAST_ONCE, true), REQUEST, key)
                .toCompletableFuture()
                .join();

        Page page = retained.find(new TopicFilter("#"), null, 1_000)
                .toCompletableFuture()
                .join();
        assertThat(rocketMq.stored()).isEqualTo(page.messages());
        assertThat(rocketMq.stored().get(0).revision()).isBetween(1L, page.revision());
    }

    @Test
    void bulkKeepsTheOrderOfATopicWhileARetainedMessageIsSearchedFor() {
        CompletableFuture<Void> search = rocketMq.delaySearches();
        byte[] body = """
                {"messages": [{"topic": "a", "payload": "1", "retain": true}, {"topic": "a", "payload": "2"},
                  {"topic": "b", "payload": "other"}, {"topic": "a", "payload": "3"}]}""".getBytes(StandardCharsets.UTF_8);
        PublishChecks checks = new PublishChecks(Authorizer.OPEN, topic -> null, Host.system());
        PublishWaits waits = new PublishWaits(
                publisher,
                checks,
                new Waits(new InMemoryRoutes(), new InMemoryMessageStore(new InMemoryRoutes()), Host.system()),
                new AnswerTopics(retained, Host.system()),
                id -> CompletableFuture.completedStage(List.of()));
        CompletionStage<?> answer = new PublishResource(
                        publisher, checks, waits, "direct", message -> true, Host.system())
                .routes()
                .get(1)
                .handler()
                .handle(new Request(CALLER, "", Map.of(), Map.of(), header -> "key", body));

        search.complete(null);

        assertThat(answer.toCompletableFuture()).isCompleted();
        assertThat(rocketMq.stored())
                .extracting(message -> message.payload().utf8())
                .containsExactly("other", "1", "2", "3");
    }

    @Test
    void failsIfAMessageOfQos0CannotBeRetained() {
        RetainedStore away = Overridden.of(
                RetainedStore.class,
                retained,
                "put",
                any -> CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no answer")));
        Publisher without = new Publisher(
                PublishStore.forBackends(
                        rocketMq, new RetainedOrder(away, Host.system()), DevicePorts.NONE, Host.system()),
                rocketMq,
                new TopicActivity(() -> 0),
                new FakeTimetable(),
                Host.system());

        assertThat(publish(without, message("on", Qos.AT_MOST_ONCE, true))).isCompletedExceptionally();
        assertThat(rocketMq.stored()).isEmpty();
    }

    static List<Message> otherMessages() {
        return List.of(
                message("off", Qos.AT_LEAST_ONCE, false),
                message("on", Qos.AT_MOST_ONCE, false),
                message("on", Qos.AT_LEAST_ONCE, true),
                MESSAGE.with(new PublishProperties(false, 0, "text/plain", null, null, List.of())),
                MESSAGE.with(new PublishProperties(false, 0, null, null, null, List.of(new UserProperty("k", "v")))));
    }

    @ParameterizedTest
    @MethodSource("otherMessages")
    void refusesTheKeyForAnotherMessage(Message other) {
        publish(publisher, MESSAGE).join();

        assertRefused(publish(publisher, other));
        assertRefused(publish(newPublisher(), other));

        assertThat(rocketMq.stored()).hasSize(1);
        assertThat(retained.find(new TopicFilter("#"), null, 1_000)
                        .toCompletableFuture()
                        .join()
                        .messages())
                .isEmpty();
    }

    @Test
    void anotherLifetimeDoesNotMakeAnotherMessage() {
        long hour = System.currentTimeMillis() + 3_600_000;
        Message limited = MESSAGE.with(PublishProperties.NONE.expiringAt(hour));
        Message longer = MESSAGE.with(PublishProperties.NONE.expiringAt(2 * hour));
        Published first = publish(publisher, limited).join();

        for (Message again : List.of(limited, longer, MESSAGE)) {
            assertThat(publish(publisher, again).join()).isEqualTo(first);
            assertThat(publish(newPublisher(), again).join()).isEqualTo(first);
        }

        assertThat(rocketMq.stored()).containsExactly(limited);
    }

    @Test
    void aMessageWithoutLifetimeStaysTheSameWithOne() {
        Published first = publish(publisher, MESSAGE).join();
        Message limited = MESSAGE.with(PublishProperties.NONE.expiringAt(System.currentTimeMillis() + 900_000));

        assertThat(publish(publisher, limited).join()).isEqualTo(first);
        assertThat(publish(newPublisher(), limited).join()).isEqualTo(first);

        assertThat(rocketMq.stored()).containsExactly(MESSAGE);
    }

    @Test
    void anotherMessageWaitsUntilTheFirstIsStored() {
        CompletableFuture<Void> answer = rocketMq.delayAnswers();
        CompletableFuture<Published> first = publish(publisher, MESSAGE);
        CompletableFuture<Published> same = publish(publisher, MESSAGE);
        CompletableFuture<Published> other = publish(publisher, message("off", Qos.AT_LEAST_ONCE, false));
        assertThat(other).isNotDone();

        answer.complete(null);

        assertThat(same.join()).isEqualTo(first.join());
        assertRefused(other);
        assertThat(rocketMq.stored()).hasSize(1);
    }

    @Test
    void aKeyIsFreeIfItsMessageWasNotStored() {
        CompletableFuture<Void> answer = rocketMq.delayAnswers();
        CompletableFuture<Published> first = publish(publisher, MESSAGE);
        CompletableFuture<Published> other = publish(publisher, message("off", Qos.AT_LEAST_ONCE, false));

        rocketMq.answerAtOnce();
        answer.completeExceptionally(new GatewayException(Category.RETRY, "no answer"));

        assertThat(first).isCompletedExceptionally();
        assertThat(other).isCompleted();
        assertThat(rocketMq.stored())
                .singleElement()
                .extracting(message -> message.payload().utf8())
                .isEqualTo("off");
    }

    @Test
    void doesNotGuessWhatABrokerHasThatDoesNotAnswer() {
        publish(publisher, MESSAGE).join();
        rocketMq.failSearches();

        assertThatThrownBy(() -> publish(newPublisher(), MESSAGE).join())
                .cause()
                .isInstanceOfSatisfying(
                        GatewayException.class,
                        fault -> assertThat(fault.category()).isEqualTo(Category.RETRY));
    }
}
