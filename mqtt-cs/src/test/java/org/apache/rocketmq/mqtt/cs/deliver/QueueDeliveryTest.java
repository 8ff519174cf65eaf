// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Fingerprint;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of single messages of the filter "a" at broker "x". */
final class QueueDeliveryTest {
    private final ScriptedSession session = new ScriptedSession();
    private final QueueSubscription subscription = session.subscribe("a", 2);
    private final ScriptedSession.Queue queue = session.queue("a", "x");

    @AfterEach
    void close() {
        session.close();
    }

    /** Stores one message in the queues of "a" and "#", which the gateway reads in this order. */
    private void storeForBoth(Message message) {
        long position = queue.storeUnannounced(message);
        ScriptedSession.Queue all = session.queue("#", "x");
        for (ScriptedSession.Queue each : List.of(queue, all)) {
            each.entries.clear();
            each.entries.add(new StoredMessage(message, 0, position, session.millis()));
        }
        queue.read();
        all.read();
    }

    @Test
    void aMessageThatAServiceHasAlsoAddressedToAQueueComesOnce_MQTT_3_3_5_1() {
        session.subscribe("#", 1);
        long position = queue.storeUnannounced(ScriptedSession.message("other", "m", 1));
        ScriptedSession.Queue all = session.queue("#", "x");
        all.entries.addAll(queue.entries);

        all.read();
        queue.read();

        assertThat(session.received()).containsExactly("m");
        assertThat(session.writer.positions).containsEntry(queue.name(), position + 1);
    }

    @Test
    void aNamedQueueDeliversAMessageThatWasNotRoutedToTheFiltersThatMatch() {
        session.subscribe("#", 1);
        Message message = ScriptedSession.message("other", "m", 1);
        queue.entries.add(new StoredMessage(message, 0, 100, session.millis(), 0, List.of(), false));

        queue.read();

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void eachFilterSendsItsOwnCopyIfOneForAllWouldBeTooLarge() {
        session.subscribe("#", 1);
        session.client.mostSubscriptions = 1;

        storeForBoth(ScriptedSession.message("a", "m", 1));

        assertThat(session.received()).containsExactly("m", "m");
    }

    @Test
    void aFilterThatMustNotReadAMessageDoesNotRaiseItsQos() {
        subscription.grant(new Subscription(new TopicFilter("a"), Qos.AT_MOST_ONCE));
        session.subscribe("#", 1).restrictTo(topic -> false);

        storeForBoth(ScriptedSession.message("a", "m", 1));

        assertThat(session.received()).containsExactly("m");
        assertThat(session.writer.inFlight()).isEmpty();
    }

    @Test
    void aFilterThatBeganLaterDoesNotRaiseTheQosOfAMessage() {
        subscription.grant(new Subscription(new TopicFilter("a"), Qos.AT_MOST_ONCE));
        queue.store("m", 1);
        session.subscribe("#", 1);

        queue.read();

        assertThat(session.received()).containsExactly("m");
        assertThat(session.writer.inFlight()).isEmpty();
    }

    @Test
    void aSubscriptionThatEndsStoresNoPositionAndSendsNoQos2() {
        session.delivery.beginEnd(subscription);

        queue.storeAndRead("sent", 1);
        queue.storeAndRead("stays", 2);
        session.writer.completeFlushes();

        assertThat(session.received()).containsExactly("sent");
        assertThat(session.writer.positions).isEmpty();
    }

    @Test
    void storesThePositionBehindTheEntriesOfOthersInABucket() {
        queue.isInBucket = true;
        queue.entries.add(StoredMessage.undeliverable(0, 100, session.millis()));

        queue.read();

        assertThat(session.writer.positions).containsEntry(queue.name(), 101L);
        assertThat(subscription.reachedOffsets()).isEmpty();
    }

    @Test
    void anUnreadableQueueHasNotPassedItsMessages() {
        session.subscribe("b", 0);
        queue.store("unreadable", 0);
        session.queue("b", "x").storeAndRead("overtakes", 0);
        session.brokers.failed.add("x");

        session.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(session.received()).containsExactly("overtakes");
        assertThat(subscription.hasPassed(session.brokers.recentPoint())).isFalse();
    }

    @Test
    void messagesThatWaitForTheirRecordTakeNoMoreRoomThanTheSocketHas() {
        session.client.writableBytes = 1;
        queue.store("first", 2);
        queue.store("second", 2);

        queue.read();

        assertThat(session.writer.inFlight()).hasSize(1);
    }

    @Test
    void aRepeatedPubRecWaitsForTheRecordOfTheFirst() {
        queue.storeAndRead("m", 2);
        session.writer.completeFlushes();
        List<String> answers = new ArrayList<>();

        session.delivery.pubRec(1, () -> answers.add("first"));
        session.delivery.pubRec(1, () -> answers.add("second"));
        assertThat(answers).isEmpty();

        session.writer.completeFlushes();
        assertThat(answers).containsExactly("first");
    }

    @Test
    void aMessageThatIsRecordedAheadWaitsForAPubAck() {
        recordAhead();
        ScriptedSession.PubAck ack = new ScriptedSession.PubAck();
        session.delivery.follow(ack);
        queue.storeAndRead("answer", 2);
        session.writer.completeFlushes();
        session.delivery.pubComp(1);
        assertThat(session.received()).isEmpty();

        ack.send();

        assertThat(session.received()).containsExactly("answer");
    }

    @Test
    void aMessageThatIsRecordedAheadWaitsForAFullSocket() {
        recordAhead();
        queue.storeAndRead("ahead", 2);
        session.writer.completeFlushes();
        session.client.isWritable = false;
        session.delivery.pubComp(1);
        assertThat(session.received()).isEmpty();

        session.client.isWritable = true;
        session.delivery.writabilityChanged();

        assertThat(session.received()).containsExactly("ahead");
    }

    @Test
    void aMessageThatIsRecordedAheadIsNotSentAfterItsPubRec() {
        recordAhead();
        queue.storeAndRead("ahead", 2);
        session.writer.completeFlushes();

        session.delivery.pubRec(ScriptedSession.WINDOW + 1, () -> {});
        session.delivery.pubComp(1);

        assertThat(session.received()).isEmpty();
    }

    @Test
    void atMostOneWindowOfQos0WaitsBehindAMessageThatIsRecordedAhead() {
        recordAhead();
        queue.storeAndRead("ahead", 2);
        long last = 0;
        for (int i = 0; i < ScriptedSession.WINDOW; i++) {
            last = queue.storeAndRead("waits", 0);
        }
        queue.storeAndRead("stays in its queue", 0);
        assertThat(session.writer.positions).containsEntry(queue.name(), last + 1);

        session.writer.completeFlushes();
        session.delivery.pubComp(1);

        assertThat(session.received()).startsWith("ahead").endsWith("stays in its queue");
    }

    @Test
    void aMessageThatWasRecordedAheadIsNotOvertakenWhenTheWindowHasRoom() {
        recordAhead();
        queue.storeAndRead("ahead", 2);
        session.delivery.pubComp(1);
        session.delivery.pubComp(2);

        queue.storeAndRead("later", 1);
        assertThat(session.received()).isEmpty();

        session.writer.completeFlushes();
        assertThat(session.received()).containsExactly("ahead", "later");
    }

    @Test
    void aNamedQueueDeliversAMessageThatNoFilterMatches() {
        queue.storeUnannounced(ScriptedSession.message("other", "m", 1));

        queue.read();

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void storesThePositionBehindSkippedMessagesOnlyWhenTheQosChanges() {
        ScriptedSession.Queue away = session.queue("b", "x");
        StartPoint from = session.brokers.recentPoint();
        long position = away.store("skipped", 1);
        QueueSubscription resumed = session.resume("b", 0, from, session.absence());
        away.read();
        assertThat(session.writer.positions).isEmpty();

        resumed.grant(new Subscription(new TopicFilter("b"), Qos.AT_LEAST_ONCE));

        assertThat(session.writer.positions).containsEntry(away.name(), position + 1);
    }

    @Test
    void aSessionWithAFullSocketPassesWhatItGotFromMemory() {
        session.client.isFullAfterNext = true;
        long position = queue.showEarly("m", 1);

        queue.read();

        assertThat(session.writer.positions).containsEntry(queue.name(), position + 1);
    }

    @Test
    void storesANewKnownEntryAtMostEveryTenSeconds() {
        queue.storeAndRead("first", 0);
        queue.storeAndRead("second", 0);
        assertThat(session.writer.changes).hasSize(1);

        session.pass(Duration.ofSeconds(10));
        queue.storeAndRead("third", 0);
        assertThat(session.writer.changes).hasSize(2).allMatch(SessionChange.SawEntry.class::isInstance);

        assertThat(session.delivery.withOffsets(List.of())).noneMatch(SessionChange.SawEntry.class::isInstance);
    }

    @Test
    void aQueueWithOtherReadersKeepsItsWindowAndGetsNoKnownEntry() {
        session.subscribeOther("a");

        queue.storeAndRead("m", 0);

        assertThat(queue.reached).isEqualTo(-1);
        assertThat(session.delivery.withOffsets(session.writer.changes))
                .noneMatch(SessionChange.SawEntry.class::isInstance);
    }

    @Test
    void passesEntriesThatTheWindowHasLeftOutWithoutAFetch() {
        long position = queue.showEarly("m", 0);
        queue.passed = new SharedQueue.Passed(0, 0, 1, List.of(position), position);

        queue.skipToEnd();

        assertThat(queue.fetches).isZero();
        assertThat(session.writer.positions).containsEntry(queue.name(), position + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void fetchesAMessageThatItLacksAmongOrBeforeTheEntriesThatWereLeftOut(int firstLeftOut) {
        long lacked = queue.storeUnannounced(ScriptedSession.message("a", "lacked", 0));
        long position = queue.showEarly("early", 0);
        queue.passed = new SharedQueue.Passed(
                0, firstLeftOut, 2, List.of(lacked, position).subList(firstLeftOut, 2), position);

        queue.skipToEnd();

        assertThat(session.received()).containsExactly("early", "lacked");
    }

    @Test
    void storesNoPositionBeforeTheStartOfItsSubscription() {
        queue.isInBucket = true;
        queue.entries.add(StoredMessage.undeliverable(0, 50, session.millis()));
        queue.tell();

        queue.read();

        assertThat(session.writer.positions).isEmpty();
        assertThat(session.delivery.withOffsets(List.of())).noneMatch(SessionChange.ReachedOffset.class::isInstance);
    }

    @Test
    void anIdleQueueIsReleasedOnlyIfItsOnlySubscriberHasPassedAll() {
        QueueWatch watch = Objects.requireNonNull(subscription.watch);
        session.client.isWritable = false;
        long end = queue.storeAndRead("m", 0) + 1;
        assertThat(watch.onIdle(queue, end)).isFalse();

        session.client.isWritable = true;
        session.delivery.writabilityChanged();
        session.run();
        assertThat(watch.onIdle(queue, end)).isTrue();
        assertThat(watch.from.at("x")).isEqualTo(end);

        session.subscribeOther("a");
        assertThat(watch.onIdle(queue, end)).isFalse();
    }

    @Test
    void aMessageWithAReservedIdWaitsForAPubAckAndIsNotSentAfterItsPubRec() {
        reserveWhile(() -> true);
        ScriptedSession.PubAck ack = new ScriptedSession.PubAck();
        session.delivery.follow(ack);
        storeSerial(2);
        assertThat(session.received()).isEmpty();

        session.delivery.pubRec(3, () -> {});
        ack.send();
        session.writer.completeFlushes();

        assertThat(session.received()).isEmpty();
    }

    @Test
    void aReservedIdIsNeitherUsedNorRenewedWhileThatIsNotAllowed() {
        AtomicBoolean isAllowed = new AtomicBoolean(true);
        reserveWhile(isAllowed::get);
        isAllowed.set(false);
        storeSerial(2);
        assertThat(session.received()).isEmpty();
        session.writer.completeFlushes();
        session.writer.changes.clear();

        session.delivery.pubRec(4, () -> {});

        assertThat(session.writer.changes).containsExactly(new SessionChange.Released(4));
    }

    @Test
    void aMessageOfQos0FromTheAbsenceIsNotSent() {
        ScriptedSession.Queue away = session.queue("b", "x");
        StartPoint from = session.brokers.recentPoint();
        away.store("perhaps sent", 0);
        away.store("kept", 1);
        session.resume("b", 1, from, session.absence());

        away.storeAndRead("new", 0);

        assertThat(session.received()).containsExactly("kept", "new");
    }

    @Test
    void aMessageThatWaitsOnlyForAPubAckNeedsNoWrite() {
        ScriptedSession.PubAck ack = new ScriptedSession.PubAck();
        session.delivery.follow(ack);
        queue.storeAndRead("answer", 1);

        ack.send();

        assertThat(session.received()).containsExactly("answer");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageThatExpiresWhileItWaitsGoesOnlyToAnOutletThatTakesExpiredOnes(boolean takesExpired) {
        session.client.takesExpired = takesExpired;
        queue.storeUnannounced(
                ScriptedSession.message("a", "m", 2).with(PublishProperties.NONE.expiringAt(session.millis() + 1)));
        queue.read();
        session.pass(Duration.ofMinutes(1));

        session.writer.completeFlushes();

        assertThat(session.received()).hasSize(takesExpired ? 1 : 0);
    }

    @Test
    void tellsOfASentMessageOnlyIfAnotherClientHasPublishedIt() {
        queue.storeUnannounced(
                new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_MOST_ONCE, false, ScriptedSession.CLIENT));
        queue.read();
        assertThat(session.delivery.takeSentForeign()).isNull();

        queue.storeAndRead("foreign", 0);

        assertThat(session.delivery.takeSentForeign()).isNotNull();
    }

    @Test
    void recordsNothingAheadBeforeAMove() {
        recordAhead();
        new DeliveryMove(session.delivery).prepare();

        queue.storeAndRead("stays in its queue", 2);

        assertThat(session.writer.inFlight()).hasSize(ScriptedSession.WINDOW);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anInheritedIdTakesAPlaceUnlessTheWindowHasOnlyOne(int window) {
        try (ScriptedSession narrow =
                new ScriptedSession(new Receiver(ScriptedSession.CLIENT, window, false, true, true, true))) {
            narrow.delivery.window.inflight().reserveInherited(7);

            assertThat(narrow.delivery.window.room()).isOne();
        }
    }

    @Test
    void aMessageThatIsReadWhileTheCursorLooksIsNotMissed() {
        queue.storeAndRead("passed", 0);
        long position = queue.store("m", 0);
        queue.beforeUnreadFrom =
                () -> queue.window = MessageWindow.emptyAt(0).append(queue.entries, Integer.MAX_VALUE, Long.MAX_VALUE);

        assertThat(subscription.seekNextPosition("x")).isEqualTo(position);
    }

    @Test
    void aMessageInFlightToTheClientAloneNeedsNoRuleButADeadLetterDoes() {
        session.client.mayRepeat = false;
        Delivery direct = new Delivery(
                1,
                Qos.AT_LEAST_ONCE,
                false,
                new Delivery.Queued(session.brokers.peerQueueOf(ScriptedSession.CLIENT), "x", 0, 100));
        Message message = ScriptedSession.message("a", "m", 1);

        assertThat(session.delivery.context.isDenied(direct, new StoredMessage(message, 0, 100, 0, 0)))
                .isFalse();
        assertThat(session.delivery.context.isDenied(direct, new StoredMessage(message, 0, 100, 0, 1)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageIsRepeatedOnlyIfTheGatewayHasReadAllFromTheClient(boolean hasUnread) {
        Receiver receiver = new Receiver(ScriptedSession.CLIENT, 2, true, false, true, true);
        try (ScriptedSession mqtt3 = new ScriptedSession(receiver)) {
            mqtt3.client.hasUnread = hasUnread;
            mqtt3.subscribe("a", 1);
            mqtt3.queue("a", "x").storeAndRead("m", 1);

            for (int i = 0; i < 5; i++) {
                mqtt3.pass(TestSettings.defaults().retryAfter);
            }

            assertThat(mqtt3.received()).hasSize(hasUnread ? 1 : 2);
        }
    }

    /** The packet id 3 is reserved for the serial 2. */
    private void reserveWhile(BooleanSupplier isAllowed) {
        session.delivery.reserveIdsWhile(isAllowed);
        for (int number = 0; number < 2; number++) {
            storeSerial(number);
            session.writer.completeFlushes();
            session.delivery.pubRec(number + 1, () -> {});
            session.writer.completeFlushes();
            session.delivery.pubComp(number + 1);
        }
        session.received();
    }

    private void storeSerial(int number) {
        queue.storeUnannounced(ScriptedSession.message("a", "m" + number, 2).withSerial(new Serial("1-0", number)));
        queue.read();
    }

    /** The window is full, and the PUBREC of its first message is being recorded. */
    private void recordAhead() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> queue.store("fills", 2));
        queue.read();
        session.writer.completeFlushes();
        session.received();
        session.delivery.pubRec(1, () -> {});
    }

    @Test
    void notesNoMessageAsSentAheadThatItHasPassed() {
        long position = queue.storeAndRead("m", 0);

        subscription.at("x").sentAlready(position);

        assertThat(subscription.at("x").sentAhead()).isEmpty();
    }

    @Test
    void keepsTheOffsetOfTheLastCursorUntilTheNextHasPassedAnEntry() {
        long end = queue.storeAndRead("m", 0) + 1;
        assertThat(Objects.requireNonNull(subscription.watch).onIdle(queue, end))
                .isTrue();

        queue.tell();

        assertThat(subscription.reachedOffsets()).containsEntry("x", 1L);
    }

    @Test
    void aMessageOfQos0InANamedQueueWaitsForTheWindowLikeAnyOther() {
        try (ScriptedSession named = new ScriptedSession(Receiver.ofNamedQueue(ScriptedSession.CLIENT, 1))) {
            QueueSubscription binding = named.subscribe("a", 1);
            named.queue("a", "x").storeAndRead("fills", 0);

            named.queue("a", "x").storeAndRead("waits", 0);

            assertThat(named.received()).containsExactly("fills");
            assertThat(binding.at("x").seekNextPositionAtMostOnce()).isEqualTo(Cursor.NONE);
        }
    }

    @Test
    void aNamedQueueDeliversAPointToPointMessageThatAFilterMatches() {
        session.subscribe("#", 1);
        queue.storeUnannounced(ScriptedSession.message("other/p2p/c", "m", 1));

        queue.read();

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void aDeadLetterThatIsDeliveredAgainHasNoRetryDelay() {
        queue.entries.add(new StoredMessage(ScriptedSession.message("a", "m", 1), 0, 100, session.millis(), 1));

        queue.read();

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void passesTheCopyOfAnAcknowledgedMessageAsSoonAsItArrives() {
        ScriptedSession.Queue retries = storeAnUnwantedCopy();
        session.client.isWritable = false;

        retries.read();

        assertThat(session.writer.positions).containsEntry(retries.name(), 101L);
    }

    @Test
    void skipsTheCopyOfAnAcknowledgedMessageThatItHasFetched() {
        ScriptedSession.Queue retries = storeAnUnwantedCopy();

        retries.skipToEnd();

        assertThat(session.received()).isEmpty();
        assertThat(session.writer.positions).containsEntry(retries.name(), 101L);
    }

    private ScriptedSession.Queue storeAnUnwantedCopy() {
        ScriptedSession.Queue retries = session.queue("retries", "x");
        StartPoint from = session.brokers.recentPoint();
        Message message = ScriptedSession.message("a", "m", 1);
        long position = retries.storeUnannounced(message);
        retries.entries.set(0, new StoredMessage(message, 0, position, session.millis(), 1));
        session.delivery.resumeRetries(
                from, session.absence(), Map.of(Fingerprint.of(message).text(), 1L));
        return retries;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void asksTheStoreToSkipOnlyAfterManyOmissionsInARow(boolean isEachTenthSent) {
        for (int i = 0; i < 40; i++) {
            Message message = ScriptedSession.message("a", "m", 0);
            queue.storeUnannounced(isEachTenthSent && i % 10 == 0 ? message : expiring(message));
        }
        session.pass(Duration.ofMinutes(1));

        queue.skipToEnd();

        assertThat(queue.skips).isEqualTo(isEachTenthSent ? 0 : 1);
    }

    private Message expiring(Message message) {
        return message.with(PublishProperties.NONE.expiringAt(session.millis() + 1));
    }

    @Test
    void anEarlyMessageDoesNotReleaseTheInheritedIdOfAnUnreadOne() {
        ScriptedSession.Queue away = session.queue("b", "x");
        away.storeUnannounced(withSerial(2));
        long position = away.storeUnannounced(withSerial(3));
        inheritAnIdForSerial2();

        away.showEarly(new StoredMessage(withSerial(3), 0, position, session.millis()));

        assertThat(session.writer.inFlight()).containsExactly(position);
        assertThat(session.delivery.window.reserved().searches(away.name(), "x"))
                .isTrue();
    }

    @Test
    void readsAWholeBacklogOfOmittedMessagesToFindTheOneWithTheInheritedId() {
        ScriptedSession.Queue away = session.queue("b", "x");
        IntStream.range(0, 40).forEach(i -> away.store("away", 0));
        away.storeUnannounced(expiring(withSerial(2)));
        session.pass(Duration.ofMinutes(1));
        inheritAnIdForSerial2();

        away.skipToEnd();
        session.writer.completeFlushes();

        assertThat(away.skips).isZero();
        assertThat(session.received()).containsExactly("PUBREL 7");
    }

    @Test
    void aSubscriptionThatEndsReleasesAnInheritedIdOnlyWhenItsEndIsStored() {
        ScriptedSession.Queue away = session.queue("b", "x");
        away.storeUnannounced(expiring(withSerial(2)));
        session.pass(Duration.ofMinutes(1));
        QueueSubscription resumed = inheritAnIdForSerial2();
        session.delivery.beginEnd(resumed);
        away.read();
        session.writer.completeFlushes();
        assertThat(session.received()).isEmpty();

        session.delivery.unsubscribe(resumed);
        session.writer.completeFlushes();

        assertThat(session.received()).containsExactly("PUBREL 7");
    }

    private static Message withSerial(int number) {
        return ScriptedSession.message("b", "m" + number, 2).withSerial(new Serial("1-0", number));
    }

    /** Resumes the filter "b" after a crash. The packet id 7 is reserved. */
    private QueueSubscription inheritAnIdForSerial2() {
        SessionChange.Moved field = (SessionChange.Moved) SessionField.RESERVED_ID.put("1-0 b x", 2 << 16 | 7);
        StartPoint value = StartPoint.EARLIEST.with(field.broker(), 2 << 16 | 7);
        Absence absence = session.absence();
        QueueSubscription resumed = session.resume("b", 2, subscription.start(), absence);
        session.delivery.reserveIdsWhile(() -> true);
        session.delivery.resumeReservedId(
                new SessionState(Map.of(), Map.of(field.queue(), value), List.of(), Map.of()), absence);
        return resumed;
    }

    @Test
    void asksLessOftenToSkipWhileTheStoreSkipsNothing() {
        IntStream.range(0, 500).forEach(i -> queue.storeUnannounced(expiring(ScriptedSession.message("a", "m", 0))));
        session.pass(Duration.ofMinutes(1));

        queue.skipToEnd();

        // After 32, 64, 128 and 256 of the messages.
        assertThat(queue.skips).isEqualTo(4);
    }

    @Test
    void anEarlyMessageDoesNotOvertakeEntriesThatMustBeFetched() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        queue.fetchesWaitFor = answer;
        queue.store("first", 0);
        queue.skipToEnd();
        session.client.isWritable = false;
        answer.complete(null);
        queue.store("second", 0);
        queue.skipToEnd();
        queue.showEarly("early", 0);

        session.client.isWritable = true;
        session.delivery.writabilityChanged();

        assertThat(session.received()).containsExactly("first", "second", "early");
    }

    @Test
    void anEarlyMessageDoesNotMoveThePositionPastAnUnreadOne() {
        queue.storeUnannounced(ScriptedSession.message("a", "unread", 0));
        queue.showEarly("early", 0);

        queue.read();

        assertThat(session.received()).containsExactly("early", "unread");
    }

    @Test
    void aFetchThatMakesNoProgressIsRepeatedOnlyAfterAPause() {
        queue.mostPerFetch = 0;
        queue.onFetch = () -> queue.mostPerFetch = 1;
        queue.store("m", 0);
        queue.skipToEnd();
        assertThat(session.received()).isEmpty();

        session.pass(session.delivery.context.loop.settings.retryMin());

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void countsNoBacklogFromAnOffsetOfAnEarlierGeneration() {
        queue.storeAndRead("lost", 0);

        queue.window = MessageWindow.emptyAt(50, 1);

        assertThat(subscription.backlog()).isZero();
    }

    @Test
    void theStoreMaySkipNothingOfTheAbsenceOfANamedQueue() {
        try (ScriptedSession named = new ScriptedSession(Receiver.ofNamedQueue(ScriptedSession.CLIENT, 1))) {
            QueueSubscription binding = named.resume("a", 1, StartPoint.EARLIEST, named.absence());

            assertThat(binding.unwanted("x").awayBefore()).isZero();
        }
    }

    @Test
    void aNewSubscriptionKeepsAMessageWithRetainWhileItsQueryHasPausedIt() {
        Message retained = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_MOST_ONCE, true, null);
        subscription.awaitConfirmation();
        assertThat(subscription.maySkip(retained)).isTrue();

        subscription.pause();

        assertThat(subscription.maySkip(retained)).isFalse();
    }

    @Test
    void aSkippedMessageToTheClientAloneIsRepeatedWithItsPacketId() {
        Receiver receiver = new Receiver(ScriptedSession.CLIENT, 2, true, false, true, true);
        try (ScriptedSession mqtt3 = new ScriptedSession(receiver)) {
            mqtt3.client.mayRepeat = false;
            mqtt3.subscribe("direct", 1);
            mqtt3.queue("direct", "x").storeAndRead("skipped", 1);
            mqtt3.queue("direct", "x").storeAndRead("later", 1);
            mqtt3.delivery.pubAck(2);

            for (int i = 0; i < 5; i++) {
                mqtt3.delivery.noticed(LinkActivity.PACKET);
                mqtt3.pass(TestSettings.defaults().retryAfter);
            }

            assertThat(mqtt3.received()).startsWith("skipped", "later", "skipped");
            assertThat(mqtt3.fakes.meters.count("mqtt_set_aside")).isZero();
        }
    }

    @Test
    void aDeletedMessageThatWasSentAheadIsNotReportedAsExpired() {
        SessionState state = new SessionState(
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Map.of(),
                Map.of(queue.name(), Map.of("x", List.of(100L))),
                Map.of(queue.name(), Map.of("x", 0L)));
        session.brokers.expired = 3;
        List<Long> reported = new ArrayList<>();

        session.delivery.countExpired(state, expired -> reported.add(expired.messages()));

        assertThat(reported).containsExactly(2L);
    }

    @Test
    void fetchesTheRestOfAnEntryThatItHasBegunToOmit() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> queue.storeAndRead("fills", 1));
        session.received();
        Message message = ScriptedSession.message("a", "m", 1);
        List<StoredMessage> parts = IntStream.rangeClosed(0, 16)
                .mapToObj(i -> StoredMessage.part(i < 16 ? expiring(message) : message, i, 200 + i, session.millis()))
                .toList();
        queue.entries.add(StoredMessage.ofParts(ScriptedSession.WINDOW, 300, session.millis(), parts));
        session.pass(Duration.ofMinutes(1));
        queue.read();
        queue.skipToEnd();

        session.delivery.pubAck(1);

        assertThat(session.received()).containsExactly("m");
        assertThat(queue.skips).isZero();
    }

    @Test
    void aQueueThatIsSkippingIsNotGivenUp() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        queue.skipsWaitFor = answer;
        session.subscribe("b", 0);
        IntStream.range(0, 40).forEach(i -> queue.storeUnannounced(expiring(ScriptedSession.message("a", "m", 0))));
        queue.store("first", 0);
        session.pass(Duration.ofMinutes(1));
        queue.skipToEnd();
        session.queue("b", "x").storeAndRead("second", 0);
        session.brokers.failed.add("x");
        session.pass(BrokerMerge.LONGEST_WAIT);
        session.pass(BrokerMerge.LONGEST_WAIT);

        answer.complete(null);

        assertThat(session.received()).containsExactly("first", "second");
    }

    @Test
    void aLatePubAckFreesThePlaceOfAMessageThatWentBackToItsGroup() {
        session.delivery
                .window
                .inflight()
                .restore(
                        List.of(),
                        new DeliveryMemory.PacketIds(4, List.of(), List.of(), List.of(1, 2, 3, 4), Map.of()));
        queue.storeAndRead("waits", 1);
        assertThat(session.received()).isEmpty();

        session.delivery.pubAck(1);

        assertThat(session.received()).containsExactly("waits");
    }
}
