// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A session has the filters "a" and "b", whose messages are at the brokers "x" and "y". */
final class BrokerMergeTest {
    private static final Duration OLD = Duration.ofSeconds(2);

    private final ScriptedSession session = new ScriptedSession();
    private final QueueSubscription a = session.subscribe("a", 1);
    private final QueueSubscription b = session.subscribe("b", 1);
    private final ScriptedSession.Queue ax = session.queue("a", "x");
    private final ScriptedSession.Queue ay = session.queue("a", "y");
    private final ScriptedSession.Queue bx = session.queue("b", "x");

    @AfterEach
    void close() {
        session.close();
    }

    private void store(ScriptedSession.Queue queue, String payload) {
        queue.store(payload, 0);
        session.pass(OLD);
    }

    /** A failure has moved the topic from "y" to "x". The gateway has read only the later message. */
    private void readTheNewerOfTwoBacklogs() {
        store(ay, "first");
        store(ax, "second");
        ax.read();
    }

    @Test
    void mergesTheBacklogsOfTwoBrokersByTime() {
        store(ay, "first");
        store(ax, "second");
        store(ay, "third");
        store(ax, "fourth");
        ax.read();
        assertThat(session.received()).isEmpty();

        ay.read();

        assertThat(session.received()).containsExactly("first", "second", "third", "fourth");
    }

    @Test
    void aLiveMessageWaitsForABacklogButNotForAnotherLiveOne() {
        ay.storeAndRead("live", 0);
        session.pass(Duration.ofMillis(1));
        ay.store("unread", 0);
        ax.storeAndRead("passes", 0);
        assertThat(session.received()).containsExactly("live", "passes");

        session.pass(OLD);
        ay.read();
        ay.store("backlog", 0);
        ax.storeAndRead("waits", 0);
        assertThat(session.received()).containsExactly("unread");
    }

    @Test
    void aRecentMessageOfTheAbsenceBelongsToABacklog() {
        StartPoint from = session.brokers.recentPoint();
        session.queue("c", "y").store("first", 1);
        session.pass(Duration.ofMillis(1));
        session.queue("c", "x").store("second", 1);
        session.resume("c", 1, from, session.absence());

        session.queue("c", "x").read();
        session.queue("c", "y").read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void waitsForNoBacklogOfABrokerThatHasFailed() {
        session.brokers.failed.add("y");

        readTheNewerOfTwoBacklogs();

        assertThat(session.received()).containsExactly("second");
    }

    @Test
    void waitsForNoBacklogOfABrokerThatRefusesPulls() {
        session.brokers.refusingPulls.add("y");

        readTheNewerOfTwoBacklogs();

        assertThat(session.received()).containsExactly("second");
    }

    @Test
    void waitsForNoBacklogThatTheOutletDoesNotTake() {
        session.client.takesFrom = "x"::equals;

        readTheNewerOfTwoBacklogs();
        ay.read();

        assertThat(session.received()).containsExactly("second");
    }

    @Test
    void waitsForNoBacklogOfAPausedSubscription() {
        b.at("y");
        b.pause();
        store(session.queue("b", "y"), "paused");
        store(ax, "passes");

        ax.read();

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void waitsForNoBrokerAtWhichAQueueOnlyLacksItsRoute() {
        b.at("y");
        b.awaitRoute();
        session.brokers.checks.clear();
        bx.store("passes", 0);
        session.pass(OLD);

        bx.read();

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void givesUpABacklogThatMakesNoProgress() {
        readTheNewerOfTwoBacklogs();

        session.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(session.received()).containsExactly("second");
        assertThat(session.fakes.meters.count("mqtt_order_given_up")).isOne();
    }

    @Test
    void keepsWaitingForABacklogThatMakesProgress() {
        ay.store("first", 0);
        ay.store("second", 0);
        session.pass(OLD);
        store(ax, "third");
        ax.read();
        ay.window = ay.window.append(ay.entries.subList(0, 1), 1, Long.MAX_VALUE);
        ay.tell();

        session.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(session.received()).containsExactly("first");
    }

    @Test
    void aMessageBeforeACutDoesNotWaitForAnOlderOneBehindIt() {
        session.brokers.cuts.add(new StartPoint(Map.of("x", 110L, "y", 100L)));
        store(ay, "behind, at a broker whose clock is late");
        store(ax, "before");
        ay.read();

        ax.read();

        assertThat(session.received()).containsExactly("before", "behind, at a broker whose clock is late");
    }

    @Test
    void aBacklogBehindACutPrecedesNewerMessagesOfTheBrokerThatReachesTheCut() {
        store(ax, "first");
        session.brokers.cuts.add(session.brokers.recentPoint());
        store(ay, "second");
        store(ax, "third");
        ay.read();

        ax.read();

        assertThat(session.received()).containsExactly("first", "second", "third");
    }

    @Test
    void qos0PassesAFullWindowAlsoIfAnotherBrokerHasABacklog() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> ax.storeAndRead("fills", 1));
        session.received();
        ax.store("waits", 1);
        ay.store("unread", 1);
        ax.read();
        session.pass(OLD);
        b.grant(new Subscription(new TopicFilter("b"), Qos.AT_MOST_ONCE));
        ay.read();

        bx.storeAndRead("passes", 0);

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void asksTheBrokerForAQueueWithoutItsRouteOnceAndThenContinues() {
        b.awaitRoute();
        ax.storeAndRead("first", 0);
        ax.storeAndRead("second", 0);
        ax.storeAndRead("third", 0);
        assertThat(session.received()).containsExactly("first");
        assertThat(session.brokers.checks).hasSize(1);

        session.brokers.checks.get(0).complete(null);
        session.run();
        session.brokers.checks.forEach(check -> check.complete(null));

        assertThat(session.received()).containsExactly("second", "third");
    }

    @Test
    void anUnannouncedMessageOfAQueueWithoutItsRouteIsNotOvertaken() {
        b.awaitRoute();
        bx.storeUnannounced(ScriptedSession.message("b", "first", 0));
        ax.storeAndRead("second", 0);
        bx.announce();
        session.brokers.checks.forEach(check -> check.complete(null));
        assertThat(session.received()).isEmpty();

        bx.read();

        assertThat(session.received()).startsWith("first");
    }

    @Test
    void readsAnEarlyMessageOfABucketSoThatAQueueWithoutItsRouteCanBeChecked() {
        b.awaitRoute();
        ax.isInBucket = true;
        ax.storeAndRead("first", 0);
        long position = ax.storeUnannounced(ScriptedSession.message("a", "early", 0));
        session.received();
        ax.window = ax.window.withEarly(MessageWindow.emptyAt(0)
                .append(List.of(new StoredMessage(ax.entries.get(1).message(), 0, position, 0)), 1, Long.MAX_VALUE));

        ax.tell();

        assertThat(ax.requested).containsExactly(position);
    }

    @Test
    void aSubscriptionWithoutItsSubAckHoldsUpNoOther() {
        a.awaitConfirmation();
        ax.storeAndRead("not owed", 0);

        bx.storeAndRead("passes", 0);

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void aSubscriptionWithoutItsSubAckKeepsAMessageThatItsRetainedListMayLack() {
        a.awaitConfirmation();
        a.prefetched(0);
        ax.storeUnannounced(new Message(new TopicName("a"), Payload.ofUtf8("retained"), Qos.AT_MOST_ONCE, true, null));
        ax.read();
        bx.storeAndRead("later", 0);
        assertThat(session.received()).isEmpty();

        a.confirmed();

        assertThat(session.received()).containsExactly("retained", "later");
    }

    @Test
    void aNewSubscriptionSkipsNothingForAnotherNewOne() {
        a.awaitConfirmation();
        b.awaitConfirmation();
        ax.storeAndRead("first", 0);
        bx.storeAndRead("second", 0);

        a.confirmed();
        b.confirmed();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void aBacklogWaitsForABrokerWhoseLastMessageWasLive() {
        ay.storeAndRead("live", 0);
        session.pass(Duration.ofMillis(1));
        session.received();

        readTheNewerOfTwoBacklogs();

        assertThat(session.received()).isEmpty();
    }

    @Test
    void aMessageBeforeACutWaitsForNoOtherBroker() {
        ay.store("unread", 0);
        ax.store("passes", 0);
        session.brokers.cuts.add(session.brokers.recentPoint());

        ax.read();

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void aSubscriptionWithoutItsSubAckSkipsAMessageWithoutRetainAlsoAfterItsRetainedList() {
        a.awaitConfirmation();
        a.prefetched(0);
        ax.storeAndRead("not owed", 0);

        bx.storeAndRead("passes", 0);

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void anEarlyMessageDoesNotHideAnUnreadOneOfItsQueue() {
        ax.storeAndRead("known", 0);
        session.client.isWritable = false;
        ax.store("first", 0);
        bx.storeAndRead("second", 0);
        ax.showEarly("early", 0);
        session.received();

        assertThat(a.at("x").seekNextPosition()).isLessThan(b.at("x").seekNextPosition());
    }

    @Test
    void waitsForAnEarlyMessageThatHasLeftTheMemory() {
        long position = ax.storeUnannounced(ScriptedSession.message("a", "first", 0));
        ax.announce();
        ax.showEarly(StoredMessage.undeliverable(0, position, session.millis()));
        ax.tell();
        bx.storeAndRead("second", 0);
        assertThat(session.received()).isEmpty();
        assertThat(ax.requested).containsExactly(position);

        ax.read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void fetchesForSeveralQueuesAtATimeButNotForAll() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        List<ScriptedSession.Queue> queues = IntStream.range(0, 20)
                .mapToObj(i -> session.queue("q" + i, "x"))
                .toList();
        queues.forEach(queue -> session.subscribe(queue.filter, 0));
        for (ScriptedSession.Queue queue : queues) {
            queue.fetchesWaitFor = answers;
            queue.store(queue.filter, 0);
            queue.skipToEnd();
        }
        assertThat(queues).filteredOn(queue -> queue.fetches > 0).hasSize(8);

        answers.complete(null);

        assertThat(session.received())
                .isEqualTo(queues.stream().map(queue -> queue.filter).toList());
    }

    @Test
    void aMessageWhoseQosIsLoweredPassesAFullWindow() {
        IntStream.rangeClosed(0, ScriptedSession.WINDOW).forEach(i -> bx.storeAndRead("fills", 1));
        ax.storeAndRead("lowered", 1);
        session.received();

        a.grant(new Subscription(new TopicFilter("a"), Qos.AT_MOST_ONCE));
        bx.tell();

        assertThat(session.received()).containsExactly("lowered");
    }

    @Test
    void aFilterWithQos0FetchesWhileTheWindowIsFull() {
        a.grant(new Subscription(new TopicFilter("a"), Qos.AT_MOST_ONCE));
        IntStream.rangeClosed(0, ScriptedSession.WINDOW).forEach(i -> bx.storeAndRead("fills", 1));
        session.received();

        ax.store("passes", 1);
        ax.skipToEnd();

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void aQueueWithQos1FetchesOnlyWhenTheWindowHasRoom() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> ax.storeAndRead("fills", 1));
        ax.store("waits", 1);
        ax.skipToEnd();
        assertThat(ax.fetches).isZero();

        session.delivery.pubAck(1);

        assertThat(session.received()).endsWith("waits");
    }

    @Test
    void noSessionSendsUntilALeaseThatIsInDoubtIsRenewed() {
        session.isLeaseUnchecked = true;
        ax.storeAndRead("m", 0);
        assertThat(session.received()).isEmpty();

        session.renewLease();

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void givesUpNoBacklogWhileTheSessionWaitsForAWrite() {
        readTheNewerOfTwoBacklogs();
        session.delivery.context.output.writeWhenMoved(
                OutgoingMessage.single(
                        ScriptedSession.message("c", "waits", 0),
                        Qos.AT_MOST_ONCE,
                        0,
                        new Delivery.Queued(ay.name(), "y", 0, 0),
                        List.of(SubscriptionOptions.NONE)),
                () -> true);

        session.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(session.fakes.meters.count("mqtt_order_given_up")).isZero();
    }

    @Test
    void aBrokerThatHasJoinedAfterACutDoesNotWaitAtIt() {
        ay.store("unread", 0);
        session.brokers.cuts.add(new StartPoint(Map.of("y", 110L)));

        ax.storeAndRead("passes", 0);

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void aPausedQueueIsNotGivenUp() {
        a.pause();
        ax.store("first", 0);
        bx.storeAndRead("second", 0);
        session.brokers.failed.add("x");
        session.pass(BrokerMerge.LONGEST_WAIT);

        a.resume();
        ax.read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void waitsAgainForABrokerWhoseBacklogWasGivenUpAndHasMovedSince() {
        readTheNewerOfTwoBacklogs();
        session.pass(BrokerMerge.LONGEST_WAIT);
        ay.read();
        assertThat(session.received()).containsExactly("second", "first");

        readTheNewerOfTwoBacklogs();
        ay.read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void checksTheRestOfManyQueuesWithoutARouteBeforeItAsksOneAgain() {
        int queues = 130;
        IntStream.range(0, queues).forEach(i -> session.subscribe("q" + i, 0).awaitRoute());
        ax.storeAndRead("first", 0);
        ax.storeAndRead("second", 0);
        assertThat(session.brokers.checks).hasSize(128);

        answerChecks();

        assertThat(session.brokers.checks).hasSize(queues);
    }

    private void answerChecks() {
        List.copyOf(session.brokers.checks).forEach(check -> check.complete(null));
        session.run();
    }

    @Test
    void repeatsAFailedCheckAfterAPause() {
        b.awaitRoute();
        ax.storeAndRead("first", 0);
        ax.storeAndRead("second", 0);
        session.brokers.checks.get(0).completeExceptionally(new IllegalStateException("no answer"));
        session.run();
        assertThat(session.brokers.checks).hasSize(1);

        session.pass(session.delivery.context.loop.settings.retryMax());
        answerChecks();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void aQueueThatHasHadMessagesIsCheckedTooWhileItLacksItsRoute() {
        bx.storeAndRead("known", 0);
        b.awaitRoute();
        bx.storeUnannounced(ScriptedSession.message("b", "first", 0));
        ax.storeAndRead("second", 0);

        bx.read();
        answerChecks();

        assertThat(session.received()).containsExactly("known", "first", "second");
    }

    @Test
    void hasNotReachedAMessageWhoseNotificationStillWaits() {
        ax.storeAndRead("sent", 0);
        assertThat(session.delivery.merges.haveReached("x", Cursor.NONE)).isTrue();

        bx.store("unread", 0);

        assertThat(session.delivery.merges.haveReached("x", Cursor.NONE)).isFalse();
    }

    @Test
    void hasReachedAPositionAsSoonAsTheQueueWithoutItsRouteIsChecked() {
        b.awaitRoute();
        session.subscribe("c", 0).awaitRoute();
        long position = ax.storeAndRead("sent", 0) + 1;
        assertThat(session.delivery.merges.haveReached("x", position)).isFalse();

        session.client.isWritable = false;
        answerChecks();

        assertThat(session.delivery.merges.haveReached("x", position)).isTrue();
    }

    @Test
    void aMessageThatArrivesJustAfterTheLookAtItsQueueIsNotOvertaken() {
        bx.storeAndRead("sent", 0);
        ax.storeAndRead("sent", 0);
        session.received();
        bx.afterUnreadFrom = () -> {
            bx.afterUnreadFrom = () -> {};
            bx.store("first", 0);
        };
        bx.tell();

        ax.storeAndRead("second", 0);
        bx.read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void anAcknowledgementWakesAQueueThatQos0HasOvertaken() {
        fillTheWindow();
        bx.storeAndRead("waits", 1);
        ax.storeAndRead("passes", 0);

        session.delivery.pubAck(1);

        assertThat(session.received()).containsExactly("passes", "waits");
    }

    private void fillTheWindow() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> bx.storeAndRead("fills", 1));
        session.received();
    }

    @Test
    void queuesThatFellBehindAtAFullWindowFetchTogetherWhenItHasRoom() {
        fillTheWindow();
        for (ScriptedSession.Queue queue : List.of(ax, bx)) {
            queue.fetchesWaitFor = new CompletableFuture<>();
            queue.store("waits", 1);
            queue.skipToEnd();
        }

        session.delivery.pubAck(1);
        session.run();

        assertThat(List.of(ax.fetches, bx.fetches)).containsExactly(1, 1);
    }

    @Test
    void qos0DoesNotOvertakeQos0BehindAMessageThatWaitsForTheWindow() {
        fillTheWindow();
        bx.storeAndRead("waits", 1);
        bx.storeAndRead("first", 0);
        ax.storeAndRead("second", 0);
        assertThat(session.received()).isEmpty();

        session.delivery.pubAck(1);

        assertThat(session.received()).containsExactly("waits", "first", "second");
    }

    @Test
    void aQueueWhoseNextPositionIsKnownFetchesOnlyInItsTurn() {
        ax.store("first", 0);
        bx.storeAndRead("second", 0);
        bx.skipToEnd();
        assertThat(bx.fetches).isZero();

        ax.read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void aQueueThatWasGivenUpFetchesAgainAlthoughItsNextPositionIsKnown() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        a.pause();
        ax.storeAndRead("overtaken", 0);
        ax.fetchesWaitFor = answer;
        ax.skipToEnd();
        a.resume();
        bx.storeAndRead("passes", 0);
        session.brokers.failed.add("x");
        session.pass(BrokerMerge.LONGEST_WAIT);
        assertThat(session.received()).containsExactly("passes");

        ax.fetchesWaitFor = CompletableFuture.completedStage(null);
        answer.completeExceptionally(new IllegalStateException("no answer"));
        session.pass(session.delivery.context.loop.settings.retryMax());

        assertThat(session.received()).containsExactly("overtaken");
    }

    @Test
    void waitsForNoBacklogOfAQueueThatWasGivenUp() {
        ay.store("unreadable", 0);
        session.queue("b", "y").storeAndRead("overtakes", 0);
        session.brokers.failed.add("y");
        session.pass(BrokerMerge.LONGEST_WAIT);
        session.brokers.failed.clear();
        b.awaitRoute();

        bx.storeAndRead("passes", 0);

        assertThat(session.received()).containsExactly("overtakes", "passes");
    }

    @Test
    void withheldMessagesCountAsWorkOfTheTurn() {
        a.restrictTo(topic -> false);
        session.delivery.sources.pause();
        IntStream.range(0, 3).forEach(i -> ax.storeAndRead("withheld", 0));

        assertThat(session.delivery.merges.mergeOf(a, "x").deliver(2)).isEqualTo(2);
        assertThat(a.backlog()).isOne();
    }

    @Test
    void looksAgainForBacklogsAtOtherBrokersWhenASubscriptionIsAdded() {
        store(ax, "old");
        ax.read();
        session.received();
        StartPoint from = session.brokers.recentPoint();
        store(session.queue("c", "y"), "first");
        store(session.queue("c", "x"), "second");
        session.resume("c", 1, from, null);

        session.queue("c", "x").read();
        session.queue("c", "y").read();

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void aLargeSessionOpensTheDeliveriesOfASubscriptionWhenItIsAdded() {
        IntStream.range(0, Slices.SIZE).forEach(i -> session.subscribe("q" + i, 0));

        assertThat(session.subscribe("last", 0).brokers(StartPoint.EARLIEST)).containsExactlyInAnyOrder("x", "y");
    }

    @Test
    void aSubscribeThatChangesNothingLetsTheMergeLookAtNoOtherQueue() {
        fillTheWindow();
        bx.storeAndRead("waits", 1);
        session.subscribe("c", 1);
        session.queue("c", "x").storeAndRead("waits behind it", 1);
        AtomicInteger looks = new AtomicInteger();
        session.queue("c", "x").beforeUnreadFrom = looks::incrementAndGet;

        a.grant(new Subscription(new TopicFilter("a"), Qos.AT_LEAST_ONCE));
        ax.tell();

        assertThat(looks).hasValue(0);
    }

    @Test
    void aMessageOfQos0WakesAMergeThatWaitsForTheWindow() {
        fillTheWindow();
        bx.storeAndRead("waits", 1);

        ax.storeAndRead("passes", 0);

        assertThat(session.received()).containsExactly("passes");
    }

    @Test
    void anEarlyMessageDoesNotWaitForAPositionThatHasRisen() {
        ax.storeAndRead("sent", 0);
        bx.storeAndRead("sent", 0);
        session.received();
        ax.store("unread", 0);
        long position = ax.storeUnannounced(ScriptedSession.message("a", "early", 0));
        bx.store("later", 0);
        ax.showEarly(new StoredMessage(ax.entries.get(2).message(), 0, position, session.millis()));
        assertThat(session.received()).isEmpty();
        // Another thread has read the entry, and has yet to tell the session.
        bx.window = bx.window.append(bx.entries.subList(1, 2), Integer.MAX_VALUE, Long.MAX_VALUE);

        ax.tell();

        assertThat(session.received()).containsExactly("early");
    }
}
