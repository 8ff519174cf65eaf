// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract of a {@link SessionStore} with its {@link RouteTable}. Each test uses its own clients and topics. */
public abstract class SessionStoreContract {

    private static final QueueName QUEUE = new QueueName("q");

    private SessionStore sessions;
    private RouteTable routes;
    private ClientId client;
    private String topic;

    /** The store to test and its route table. */
    public record Subject(SessionStore sessions, RouteTable routes) {}

    /** Returns the implementation to test. Tests may share it. */
    protected abstract Subject subject() throws Exception;

    @BeforeEach
    final void chooseNames() throws Exception {
        Subject subject = subject();
        sessions = subject.sessions();
        routes = subject.routes();
        String unique = UUID.randomUUID().toString();
        client = new ClientId("client-" + unique);
        topic = "topic-" + unique;
    }

    @Test
    void sessionIsPresentIfAndOnlyIfOneWasStored_MQTT_3_2_2_2() {
        Claimed first = claim(false);
        assertThat(first.isPresent()).isFalse();
        release(first);

        Claimed second = claim(false);
        assertThat(second.isPresent()).isTrue();
        assertThat(second.state()).isEqualTo(SessionState.EMPTY);
    }

    @Test
    void sessionIsPresentWithoutARelease_MQTT_3_2_2_2() {
        claim(false);

        assertThat(claim(false).isPresent()).isTrue();
    }

    @Test
    void whatWasWrittenIsThereAtTheNextClaim_MQTT_3_1_2_4() {
        Claim claim = claim(false).claim();
        Delivery queued = new Delivery(7, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(QUEUE, "b", 3, 400));
        write(claim, subscribed(topic + "/+", "q1"), new SessionChange.Sent(queued));
        write(
                claim,
                new SessionChange.Moved(new QueueName("q1"), "b", 500),
                new SessionChange.Received(9, "key-9"),
                new SessionChange.Received(10, "key-10"),
                new SessionChange.Forgotten(10));
        done(sessions.release(claim, List.of(new SessionChange.Released(7))));

        assertThat(claim(false).state())
                .isEqualTo(new SessionState(
                        Map.of(new TopicFilter(topic + "/+"), Qos.AT_LEAST_ONCE),
                        Map.of(new QueueName("q1"), new StartPoint(Map.of("a", 1L, "b", 500L))),
                        List.of(queued.release()),
                        Map.of(9, "key-9")));
    }

    @Test
    void keepsAQueueOffsetUntilThePositionMoves() {
        Claim claim = claim(false).claim();
        write(claim, subscribed(topic, "q"));
        done(sessions.release(
                claim,
                List.of(
                        new SessionChange.Moved(QUEUE, "b", 100),
                        new SessionChange.ReachedOffset(QUEUE, "a", 0),
                        new SessionChange.ReachedOffset(QUEUE, "b", 7),
                        new SessionChange.ReachedOffset(new QueueName("not-read"), "b", 5))));

        Claimed second = claim(false);
        assertThat(second.state().offsets()).isEqualTo(Map.of(QUEUE, Map.of("a", 0L, "b", 7L)));
        write(second.claim(), new SessionChange.Moved(QUEUE, "b", 100), new SessionChange.Moved(QUEUE, "a", 1L << 40));

        Claimed third = claim(false);
        assertThat(third.state().offsets()).isEqualTo(Map.of(QUEUE, Map.of("b", 7L)));
        write(third.claim(), new SessionChange.Unsubscribed(new TopicFilter(topic), QUEUE), subscribed(topic, "q"));

        assertThat(claim(false).state().offsets()).isEmpty();
    }

    @Test
    void keepsAKnownEntryUntilItsSubscriptionEnds() {
        KnownEntry entry = new KnownEntry(2, 7, 1L << 40);
        Claim claim = claim(false).claim();
        write(claim, subscribed(topic, "q"), new SessionChange.SawEntry(QUEUE, "b", new KnownEntry(0, 0, 0)));
        write(
                claim,
                new SessionChange.SawEntry(QUEUE, "b", entry),
                new SessionChange.SawEntry(new QueueName("not-read"), "b", entry));
        done(sessions.release(claim, List.of(new SessionChange.Moved(QUEUE, "b", 100))));

        Claimed second = claim(false);
        assertThat(second.state().knownEntries()).isEqualTo(Map.of(QUEUE, Map.of("b", entry)));

        write(second.claim(), new SessionChange.Unsubscribed(new TopicFilter(topic), QUEUE), subscribed(topic, "q"));
        assertThat(claim(false).state().knownEntries()).isEmpty();
    }

    @Test
    void keepsWhatWasSentAheadUntilThePositionPassesIt() {
        Claim claim = claim(false).claim();
        write(claim, subscribed(topic, "q"), new SessionChange.SentAhead(QUEUE, "b", List.of(7L)));
        done(sessions.release(
                claim,
                List.of(
                        new SessionChange.Moved(QUEUE, "b", 100),
                        new SessionChange.SentAhead(QUEUE, "a", List.of(1L << 40)),
                        new SessionChange.SentAhead(QUEUE, "b", List.of(99L, 100L, 200L, 300L)),
                        new SessionChange.SentAhead(new QueueName("not-read"), "b", List.of(5L)))));

        Claimed second = claim(false);
        assertThat(second.state().sentAhead())
                .isEqualTo(Map.of(QUEUE, Map.of("a", List.of(1L << 40), "b", List.of(100L, 200L, 300L))));
        write(
                second.claim(),
                new SessionChange.Moved(QUEUE, "b", 201),
                new SessionChange.SentAhead(QUEUE, "a", List.of()));

        Claimed third = claim(false);
        assertThat(third.state().sentAhead(QUEUE)).isEqualTo(Map.of("b", List.of(300L)));
        write(third.claim(), new SessionChange.Unsubscribed(new TopicFilter(topic), QUEUE), subscribed(topic, "q"));

        assertThat(claim(false).state().sentAhead()).isEmpty();
    }

    @Test
    void messagesInFlightBeyondThePositionCountAsSentAhead() {
        Claim claim = claim(false).claim();
        write(
                claim,
                subscribed(topic, "q"),
                new SessionChange.Moved(QUEUE, "b", 100),
                new SessionChange.SentAhead(QUEUE, "b", List.of(200L, 300L)),
                sent(1, new Delivery.Queued(QUEUE, "b", 4, 99)),
                sent(2, new Delivery.Queued(QUEUE, "b", -1, 300)),
                sent(3, new Delivery.Queued(QUEUE, "b", -64, 100)),
                sent(4, new Delivery.Queued(new QueueName("other"), "b", 0, 400)));

        SessionState state = claim(false).state();

        assertThat(state.sentAhead(QUEUE)).isEqualTo(Map.of("b", List.of(100L, 200L, 300L)));
        assertThat(state.inflight())
                .extracting(delivery -> ((Delivery.Queued) delivery.source()).offset())
                .containsExactly(4L, -1L, -64L, 0L);
    }

    private static SessionChange sent(int packetId, Delivery.Source source) {
        return new SessionChange.Sent(new Delivery(packetId, Qos.AT_LEAST_ONCE, false, source));
    }

    @Test
    void claimTellsWhichClaimItHasFenced() {
        Claimed first = claim(false);
        Claimed second = claim(false);
        release(second);

        assertThat(first.fencedEpoch()).isZero();
        assertThat(second.fencedEpoch()).isEqualTo(first.claim().epoch());
        assertThat(claim(false).fencedEpoch()).isZero();
    }

    @Test
    void claimStoresStartPositionsOfNewQueues() {
        Map<QueueName, StartPoint> first = Map.of(QUEUE, new StartPoint(Map.of("b", 1L)));
        Map<QueueName, StartPoint> second =
                Map.of(QUEUE, new StartPoint(Map.of("b", 2L)), new QueueName("q2"), new StartPoint(Map.of("b", 3L)));

        assertThat(done(sessions.claim(Claims.of(client, false, null, first)))
                        .state()
                        .positions())
                .isEqualTo(first);
        assertThat(done(sessions.claim(Claims.of(client, false, null, second)))
                        .state()
                        .positions())
                .containsEntry(QUEUE, first.get(QUEUE))
                .hasSize(2);
        assertThat(claim(false).state().positions()).hasSize(2);
    }

    @Test
    void messagesInFlightKeepTheirOrderAndContent_MQTT_4_6_0_1() {
        Claim claim = claim(false).claim();
        Message message = new Message(new TopicName(topic), Payload.ofUtf8("content"), Qos.EXACTLY_ONCE, true, client);
        write(
                claim,
                new SessionChange.Sent(new Delivery(5, Qos.EXACTLY_ONCE, false, new Delivery.Held(message))),
                new SessionChange.Sent(
                        new Delivery(2, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(QUEUE, "b", 1, 100))),
                new SessionChange.Sent(
                        new Delivery(9, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(QUEUE, "b", 2, 200))),
                new SessionChange.Completed(2));

        List<Delivery> inflight = claim(false).state().inflight();

        assertThat(inflight).extracting(Delivery::packetId).containsExactly(5, 9);
        Message held = ((Delivery.Held) inflight.get(0).source()).message();
        assertThat(held.topic()).isEqualTo(message.topic());
        assertThat(held.payload().utf8()).isEqualTo("content");
        assertThat(held.qos()).isEqualTo(Qos.EXACTLY_ONCE);
        assertThat(held.retain()).isTrue();
        assertThat(held.publisher()).isEqualTo(client);
    }

    @Test
    void appliesOverlappingWritesInOrder() {
        Claim claim = claim(false).claim();
        List<CompletionStage<Void>> writes = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            writes.add(sessions.write(claim, List.of(new SessionChange.Moved(QUEUE, "b", i))));
        }
        writes.add(sessions.release(claim, List.of(new SessionChange.Received(1, "last"))));
        writes.forEach(SessionStoreContract::done);

        SessionState state = claim(false).state();
        assertThat(state.positions()).containsEntry(QUEUE, new StartPoint(Map.of("b", 200L)));
        assertThat(state.received()).containsEntry(1, "last");
    }

    @Test
    void cleanClaimDiscardsWhatWasStored_MQTT_3_1_2_6() {
        Claimed stored = claim(false);
        write(stored.claim(), subscribed(topic, "q1"));
        release(stored);

        Claimed clean = claim(true);
        assertThat(clean.isPresent()).isFalse();
        assertThat(clean.state()).isEqualTo(SessionState.EMPTY);
        Awaitility.await().untilAsserted(() -> assertThat(matches(topic)).isEmpty());
        release(clean);

        assertThat(claim(false).isPresent()).isFalse();
    }

    @Test
    void claimAfterACleanOneFindsNoSession_MQTT_3_1_2_6() {
        claim(true);

        Claimed after = claim(false);
        assertThat(after.isPresent()).isFalse();
        assertThat(after.state()).isEqualTo(SessionState.EMPTY);
    }

    @Test
    void laterClaimFencesWhatAnEarlierOneWrites_MQTT_3_1_4_2() {
        Claim early = claim(false).claim();
        Claim late = claim(false).claim();

        Throwable fault = catchThrowable(() -> write(early, subscribed(topic, "q1")));

        assertThat(GatewayException.of(fault).category()).isEqualTo(Category.REFUSED);
        write(late, new SessionChange.Received(1, "late"));
        SessionState state = claim(false).state();
        assertThat(state.subscriptions()).isEmpty();
        assertThat(state.received()).containsExactly(Map.entry(1, "late"));
    }

    @Test
    void releasedClaimCannotWrite() {
        Claimed claimed = claim(false);
        release(claimed);

        Throwable fault = catchThrowable(() -> write(claimed.claim(), subscribed(topic, "q1")));

        assertThat(GatewayException.of(fault).category()).isEqualTo(Category.REFUSED);
        assertThat(matches(topic)).isEmpty();
    }

    @Test
    void releaseOfAnEndedClaimStoresItsChangesIfNoLaterClaimExists() {
        Claimed claimed = claim(false);
        done(sessions.end(claimed.claim(), List.of()));

        done(sessions.release(claimed.claim(), List.of(new SessionChange.Received(1, "late"))));

        assertThat(claim(false).state().received()).containsOnlyKeys(1);
    }

    @Test
    void releaseOfAnOldClaimHasNoEffect() {
        Claimed early = claim(false);
        Claimed late = claim(false);

        done(sessions.release(early.claim(), List.of(subscribed(topic, "q1"))));

        write(late.claim(), new SessionChange.Received(1, "late"));
        assertThat(matches(topic)).isEmpty();
        assertThat(claim(false).state().subscriptions()).isEmpty();
    }

    @Test
    void releaseOfAnOldCleanClaimKeepsTheNewOne() {
        Claimed early = claim(true);
        claim(true);

        release(early);
        release(early);

        assertThat(routes.hasPeer(client)).isTrue();
    }

    @Test
    void cleanClientIsReachableUntilItsRelease() {
        assertThat(routes.hasPeer(client)).isFalse();
        Claimed clean = claim(true);
        assertThat(routes.hasPeer(client)).isTrue();

        release(clean);

        Awaitility.await().until(() -> !routes.hasPeer(client));
    }

    @Test
    void clientWithASessionStaysReachableUntilACleanRelease() {
        release(claim(false));
        assertThat(routes.hasPeer(client)).isTrue();

        Claimed clean = claim(true);
        assertThat(routes.hasPeer(client)).isTrue();
        release(clean);

        Awaitility.await().until(() -> !routes.hasPeer(client));
    }

    @Test
    void filtersOfAStoredSessionAreRoutedWhetherItIsConnectedOrNot_MQTT_3_1_2_5() {
        Claimed claimed = claim(false);
        write(claimed.claim(), subscribed(topic + "/+", "q1"), subscribed(topic + "/a", "q2"));
        assertThat(matches(topic + "/a")).containsExactlyInAnyOrder(topic + "/+", topic + "/a");

        release(claimed);
        assertThat(matches(topic + "/a")).containsExactlyInAnyOrder(topic + "/+", topic + "/a");

        Claim again = claim(false).claim();
        write(again, new SessionChange.Unsubscribed(new TopicFilter(topic + "/+"), new QueueName("q1")));
        Awaitility.await().untilAsserted(() -> assertThat(matches(topic + "/a")).containsExactly(topic + "/a"));
    }

    @Test
    void filterKeepsItsRouteWhileAnySessionUsesIt() {
        ClientId other = new ClientId(client.value() + "-other");
        Claimed mine = claim(false);
        Claimed others = done(sessions.claim(Claims.of(other, false, null)));
        write(mine.claim(), subscribed(topic, "q1"), subscribed(topic, "q1"));
        write(others.claim(), subscribed(topic, "q1"));
        release(mine);

        release(claim(true));
        assertThat(matches(topic)).containsExactly(topic);

        done(sessions.release(
                others.claim(), List.of(new SessionChange.Unsubscribed(new TopicFilter(topic), new QueueName("q1")))));
        Awaitility.await().untilAsserted(() -> assertThat(matches(topic)).isEmpty());
    }

    @Test
    void epochsAlwaysGrow() {
        long last = 0;
        for (int i = 0; i < 20; i++) {
            Claimed claimed = claim(i % 3 != 0);
            assertThat(claimed.claim().epoch()).isGreaterThan(last);
            last = claimed.claim().epoch();
            if (i % 2 == 0) {
                release(claimed);
            }
        }
    }

    @Test
    void keepsTheOptionsOfASubscriptionUntilItsFilterIsSubscribedAgain_MQTT5_3_8_4_3() {
        SubscriptionOptions options = new SubscriptionOptions(true, true, 268_435_455);
        TopicFilter filter = new TopicFilter(topic);
        StartPoint from = new StartPoint(Map.of("b", 1L));
        Claimed first = claim(false, 100);
        write(first.claim(), new SessionChange.Subscribed(filter, Qos.AT_LEAST_ONCE, QUEUE, from, options));
        release(first);

        Claimed second = claim(false);
        assertThat(second.state().options()).containsExactly(Map.entry(filter, options));
        write(second.claim(), new SessionChange.Subscribed(filter, Qos.AT_LEAST_ONCE, QUEUE, from));

        assertThat(claim(false).state().options()).isEmpty();
    }

    @Test
    void messagesInFlightKeepTheirProperties_MQTT5_3_3_2_17() {
        PublishProperties properties = new PublishProperties(
                true,
                1_700_000_000_000L,
                "text/plain",
                new TopicName("answer"),
                Payload.ofUtf8("request 7"),
                List.of(new UserProperty("a", "1"), new UserProperty("a", "")));
        Message message = new Message(new TopicName(topic), Payload.ofUtf8("content"), Qos.AT_LEAST_ONCE, true, client)
                .with(properties);
        Delivery sent = new Delivery(5, Qos.AT_LEAST_ONCE, false, new Delivery.Held(message));
        write(claim(false, 100).claim(), new SessionChange.Sent(sent));

        assertThat(claim(false, 100).state().inflight())
                .usingRecursiveComparison()
                .isEqualTo(List.of(sent));
    }

    @Test
    void sessionOfAQueueThatIsNotDeclaredEndsWithItsClaim() {
        client = QueueIds.sessionOf(topic);
        release(claim(false));

        assertThat(claim(false).isPresent()).isFalse();
    }

    @Test
    void queueIsKeptAsItsMarksSay() {
        client = QueueIds.sessionOf(topic);
        QueueDefinition queue = new QueueDefinition(new QueueSettings(true, false, "", 0, 0), List.of(), List.of());
        Claim claim = claim(false).claim();
        write(
                claim,
                queue.pseudoFilters().stream()
                        .map(mark -> subscribed(mark.value(), "q"))
                        .toArray(SessionChange[]::new));

        done(sessions.release(claim, List.of(new SessionChange.ExpiresAfter(0))));

        assertThat(QueueDefinition.of(claim(false).state())).isEqualTo(queue);
    }

    private Claimed claim(boolean cleanStart, long expirySeconds) {
        return done(sessions.claim(new ClaimRequest(client, cleanStart, expirySeconds, null, Map.of())));
    }

    private Claimed claim(boolean clean) {
        Claimed claimed = done(sessions.claim(Claims.of(client, clean, null)));
        assertThat(claimed.claim().client()).isEqualTo(client);
        assertThat(claimed.overtaken()).as("a will, where there was none").isNull();
        return claimed;
    }

    private void write(Claim claim, SessionChange... changes) {
        done(sessions.write(claim, List.of(changes)));
    }

    private void release(Claimed claimed) {
        done(sessions.release(claimed.claim(), List.of()));
    }

    private static SessionChange subscribed(String filter, String queue) {
        return new SessionChange.Subscribed(
                new TopicFilter(filter),
                Qos.AT_LEAST_ONCE,
                new QueueName(queue),
                new StartPoint(Map.of("a", 1L, "b", 2L)));
    }

    private List<String> matches(String name) {
        List<String> found = new ArrayList<>();
        routes.match(new TopicName(name), filter -> found.add(filter.value()));
        return found;
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
