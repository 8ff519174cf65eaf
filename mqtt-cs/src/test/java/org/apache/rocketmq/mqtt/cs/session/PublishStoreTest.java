// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit.StoreAttempt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PublishStoreTest {

    private static final PublishProperties PROPERTIES =
            new PublishProperties(true, 0, "text/plain", null, null, List.of(new UserProperty("k", "v")));
    private static final Will WILL =
            new Will(new TopicName("a"), Payload.ofUtf8("gone"), Qos.AT_MOST_ONCE, true, 0, Will.NEVER, PROPERTIES);

    private final FakePorts fakes = new FakePorts();
    private final Map<String, Claim> claims = new HashMap<>();
    private final PublishStore publishes = new PublishStore(
            fakes.ports().store(),
            fakes.ports().retainedOrder(),
            DevicePorts.NONE,
            fakes.stalls,
            fakes.meters,
            true,
            Host.system());

    @AfterEach
    void nothingIsKept() {
        assertThat(publishes.waitingPublishers()).isZero();
    }

    private Claim claim(String client) {
        return claims.computeIfAbsent(
                client,
                id -> fakes.metadata
                        .claim(new ClientId(id), true, null)
                        .toCompletableFuture()
                        .join()
                        .claim());
    }

    private CompletionStage<Void> append(PublishStore to, Message message) {
        Claim claim = claim(Objects.requireNonNull(message.publisher()).value());
        return to.store(message, new Origin.Published(claim), null);
    }

    private CompletionStage<Void> appendOnce(Message message, boolean mayBeStored) {
        return publishes.store(message, new Origin.Published(claim("c")), attempt(mayBeStored));
    }

    private static CompletionStage<Void> appendWill(PublishStore to, DueWill due, boolean mayBeStored) {
        return to.store(
                due.will().message(due.claim().client()),
                new Origin.OfWill(due.claim(), 0, false),
                new PublishPermit().attempt(due.key(), mayBeStored, 0));
    }

    private static StoreAttempt attempt(boolean mayBeStored) {
        return new PublishPermit().attempt("key", mayBeStored, 0);
    }

    private static Message message(String publisher, String topic, String payload, int qos, boolean retain) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.of(qos), retain, new ClientId(publisher));
    }

    private static Message plain(String payload) {
        return message("c", "a", payload, 1, false);
    }

    private static Message retained(String payload) {
        return message("c", "a", payload, 1, true);
    }

    private static boolean isDone(CompletionStage<Void> stage) {
        CompletableFuture<Void> future = stage.toCompletableFuture();
        return future.isDone() && !future.isCompletedExceptionally();
    }

    private static boolean hasFailed(CompletionStage<Void> stage) {
        return stage.toCompletableFuture().isCompletedExceptionally();
    }

    private List<Message> found() {
        return fakes.metadata.find(new TopicFilter("#"), null, 1 << 20).toCompletableFuture().join().messages().stream()
                .map(message -> message.withRevision(0))
                .toList();
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    @Test
    void retainsAndStoresAMessageWithItsQos_MQTT_3_3_1_5() {
        Message message = retained("m");
        assertThat(isDone(append(publishes, message))).isTrue();
        assertThat(found()).containsExactly(message);
        assertThat(fakes.store.appended()).hasSize(1);
        Message appended = fakes.store.appended().get(0);
        assertThat(appended.revision()).as("of the retained message").isPositive();
        assertThat(appended.withRevision(0)).isEqualTo(message);
    }

    @Test
    void keepsTheRetainedMessageIfTheFlagIsNotSet_MQTT_3_3_1_12() {
        assertThat(isDone(append(publishes, retained("m")))).isTrue();
        assertThat(isDone(append(publishes, plain("n")))).isTrue();
        assertThat(isDone(append(publishes, plain("")))).isTrue();
        assertThat(found()).containsExactly(found().get(0));
        assertThat(found().get(0).payload().utf8()).isEqualTo("m");
        assertThat(stored()).containsExactly("m", "n", "");
    }

    @Test
    void qos0MessageReplacesTheRetainedMessage_MQTT_3_3_1_7() {
        Message next = message("c", "a", "n", 0, true);
        assertThat(isDone(append(publishes, retained("m")))).isTrue();
        assertThat(isDone(append(publishes, next))).isTrue();
        assertThat(found()).containsExactly(next);
    }

    @Test
    void emptyMessageRemovesTheRetainedMessageAndIsStored_MQTT_3_3_1_10_MQTT_3_3_1_11() {
        assertThat(isDone(append(publishes, retained("m")))).isTrue();
        assertThat(isDone(append(publishes, retained("")))).isTrue();
        assertThat(found()).isEmpty();
        assertThat(stored()).containsExactly("m", "");
    }

    /** Each request has its own topic, so these messages would pile up. */
    @Test
    void doesNotRetainTheAnswerToARequest() {
        String topic = TopicName.REPLY_PREFIX + "broker/producer/request";
        assertThat(isDone(publishes.store(message("c", topic, "yes", 1, true), new Origin.Backend(0, false), null)))
                .isTrue();
        assertThat(stored()).containsExactly("yes");
        Page retained = fakes.metadata
                .find(new TopicFilter(topic), null, 1 << 20)
                .toCompletableFuture()
                .join();
        assertThat(retained.messages()).isEmpty();
    }

    @Test
    void completesWhenTheMessageIsRetainedAndStored() {
        fakes.puts.shut();
        fakes.appends.shut();
        CompletionStage<Void> published = append(publishes, retained("m"));
        assertThat(isDone(published)).isFalse();
        assertThat(fakes.appends.size()).isZero();
        fakes.puts.open();
        assertThat(found()).hasSize(1);
        assertThat(isDone(published)).isFalse();
        fakes.appends.open();
        assertThat(isDone(published)).isTrue();
    }

    @Test
    void retainsSeveralMessagesAtTheSameTime() {
        fakes.puts.shut();
        CompletionStage<Void> first = append(publishes, retained("1"));
        CompletionStage<Void> second = append(publishes, retained("2"));
        assertThat(fakes.puts.size()).isEqualTo(2);
        fakes.puts.carryOut(1);
        assertThat(stored()).isEmpty();
        fakes.puts.open();
        assertThat(stored()).containsExactly("1", "2");
        assertThat(isDone(first) && isDone(second)).isTrue();
    }

    @Test
    void keepsTheOrderOfRetainedAndOtherMessages_MQTT_4_6_0_5() {
        fakes.puts.shut();
        CompletionStage<Void> first = append(publishes, plain("1"));
        CompletionStage<Void> second = append(publishes, retained("2"));
        CompletionStage<Void> third = append(publishes, plain("3"));
        CompletionStage<Void> fourth = appendOnce(plain("4"), false);
        assertThat(stored()).containsExactly("1");
        assertThat(isDone(first)).isTrue();
        assertThat(isDone(third)).isFalse();
        fakes.puts.open();
        assertThat(stored()).containsExactly("1", "2", "3", "4");
        assertThat(isDone(second) && isDone(third) && isDone(fourth)).isTrue();
    }

    @Test
    void waitsAcrossTopicsButNotForOtherClients() {
        fakes.puts.shut();
        CompletionStage<Void> held = append(publishes, retained("held"));
        assertThat(isDone(append(publishes, message("c", "b", "other topic", 1, false))))
                .isFalse();
        assertThat(isDone(append(publishes, message("d", "a", "other client", 1, false))))
                .isTrue();
        fakes.puts.open();
        assertThat(stored()).containsExactly("other client", "held", "other topic");
        assertThat(isDone(held)).isTrue();
    }

    @Test
    void doesNotStoreAMessageThatCannotBeRetained() {
        fakes.puts.shut();
        CompletionStage<Void> first = append(publishes, retained("1"));
        CompletionStage<Void> second = append(publishes, plain("2"));
        fakes.puts.fail(0);
        fakes.puts.open();
        assertThat(hasFailed(first)).isTrue();
        assertThat(isDone(second)).isTrue();
        assertThat(stored()).containsExactly("2");
        assertThat(fakes.meters.discarded("retain_failed")).isZero();
    }

    @Test
    void storesAndCountsAQos0MessageThatIsTooLargeToBeRetainedLater() {
        String large = "m".repeat(16 << 20);
        fakes.puts.shut();
        CompletionStage<Void> published = append(publishes, message("c", "a", large, 0, true));
        fakes.puts.fail(0);
        fakes.puts.open();
        assertThat(isDone(published)).isTrue();
        assertThat(stored()).hasSize(1);
        assertThat(fakes.meters.discarded("retain_failed")).isEqualTo(1);
    }

    @Test
    void storesAMessageOnceAfterAFailureToRetainIt() {
        Message once = message("c", "a", "once", 2, true);
        fakes.puts.shut();
        CompletionStage<Void> first = appendOnce(once, false);
        fakes.puts.fail(0);
        assertThat(hasFailed(first)).isTrue();
        fakes.puts.open();
        assertThat(isDone(appendOnce(once, true))).isTrue();
        assertThat(isDone(appendOnce(once, true))).isTrue();
        assertThat(stored()).containsExactly("once");
        assertThat(found()).containsExactly(once);
    }

    @Test
    void storesAWillOnceAfterAFailureToRetainIt() {
        DueWill due = new DueWill(claim("c"), WILL);
        fakes.puts.shut();
        CompletionStage<Void> first = appendWill(publishes, due, false);
        fakes.puts.fail(0);
        assertThat(hasFailed(first)).isTrue();
        fakes.puts.open();
        assertThat(isDone(appendWill(publishes, due, true))).isTrue();
        assertThat(isDone(appendWill(publishes, due, true))).isTrue();
        assertThat(stored()).containsExactly("gone");
        assertThat(found()).containsExactly(WILL.message(new ClientId("c")));
    }

    @Test
    void storesButDoesNotRetainTheWillOfAnotherNode() {
        Claim overtaken = claim("c");
        fakes.metadata.claim(new ClientId("c"), true, null);

        assertThat(isDone(appendWill(publishes, new DueWill(overtaken, WILL), true)))
                .isTrue();

        assertThat(stored()).containsExactly("gone");
        assertThat(fakes.store.appended().get(0).retain()).isFalse();
        assertThat(fakes.store.appended().get(0).properties()).isEqualTo(PROPERTIES);
        assertThat(found()).isEmpty();
        assertThat(fakes.meters.discarded("retain_failed")).isEqualTo(1);
    }

    @Test
    void doesNotStoreARefusedWillAtItsFirstAttempt() {
        Claim overtaken = claim("c");
        fakes.metadata.claim(new ClientId("c"), true, null);

        assertThat(hasFailed(appendWill(publishes, new DueWill(overtaken, WILL), false)))
                .isTrue();

        assertThat(stored()).isEmpty();
        assertThat(fakes.meters.discarded("retain_failed")).isZero();
    }

    @Test
    void doesNotRetainMessagesOfAFencedClaim() {
        Claim fenced = claim("c");
        fakes.metadata.claim(new ClientId("c"), true, null);

        assertThat(hasFailed(publishes.store(retained("m"), new Origin.Published(fenced), null)))
                .isTrue();
        assertThat(isDone(publishes.store(message("c", "a", "n", 0, true), new Origin.Published(fenced), null)))
                .isTrue();

        assertThat(found()).isEmpty();
        assertThat(stored()).containsExactly("n");
    }

    @Test
    void failsIfAMessageIsRetainedButNotStored() {
        fakes.appends.shut();
        CompletionStage<Void> published = append(publishes, retained("m"));
        fakes.appends.fail(0);
        fakes.appends.open();
        assertThat(hasFailed(published)).isTrue();
    }

    @Test
    void dropsFiguresThatOnlyGatewaysPublish() {
        assertThat(isDone(append(publishes, message("c", "$SYS/broker/uptime", "false", 1, true))))
                .isTrue();
        assertThat(isDone(append(publishes, message("c", "$SYS/broker/connection/b/state", "1", 1, true))))
                .isTrue();
        assertThat(stored()).containsExactly("1");
        assertThat(fakes.meters.count("mqtt_discard", "reason", "false_figures"))
                .isEqualTo(1);

        PublishStore without = new PublishStore(
                fakes.ports().store(),
                fakes.ports().retainedOrder(),
                DevicePorts.NONE,
                fakes.stalls,
                fakes.meters,
                false,
                Host.system());
        assertThat(isDone(append(without, message("c", "$SYS/broker/uptime", "own", 1, true))))
                .isTrue();
        assertThat(stored()).containsExactly("1", "own");
    }

    @Test
    void dropsSuchFiguresAlsoIfTheyAreDelayed() {
        assertThat(isDone(append(publishes, message("c", "$delayed/1/$SYS/broker/uptime", "false", 1, true))))
                .isTrue();

        assertThat(fakes.meters.count("mqtt_discard", "reason", "false_figures"))
                .isEqualTo(1);
    }

    @Test
    void treatsExceptionsOfTheStoreAsFailures() {
        PublishStore broken = new PublishStore(
                fakes.ports().store(),
                new RetainedOrder(new BrokenRetainedStore(), Host.system()),
                DevicePorts.NONE,
                fakes.stalls,
                fakes.meters,
                true,
                Host.system());
        assertThat(hasFailed(append(broken, retained("m")))).isTrue();
        assertThat(isDone(append(broken, message("c", "a", "m", 0, true)))).isTrue();
        assertThat(broken.waitingPublishers()).isZero();
    }

    @Test
    void manyWaitingMessagesDoNotOverflowTheStack() {
        fakes.puts.shut();
        CompletionStage<Void> first = append(publishes, retained("0"));
        List<CompletionStage<Void>> others = IntStream.range(1, 20_000)
                .mapToObj(i -> append(publishes, plain("" + i)))
                .toList();
        assertThat(publishes.waitingPublishers()).isOne();
        fakes.puts.open();
        assertThat(isDone(first)).isTrue();
        assertThat(others).allMatch(PublishStoreTest::isDone);
        assertThat(stored()).hasSize(20_000);
    }
}
