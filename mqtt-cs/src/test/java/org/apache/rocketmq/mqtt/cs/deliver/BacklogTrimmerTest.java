// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The queue "three" keeps its three newest messages, "many" keeps forty, and "state/#" the latest of each topic. Payloads
 * are the offsets of their messages, unless a test names them.
 */
final class BacklogTrimmerTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ScriptedSession session = new ScriptedSession(new BacklogLimits(
            FilterLimits.NONE,
            FilterLimits.ofCounts(List.of("three:3", "many:40")),
            FilterLimits.ofFilters(List.of("state/#")),
            FilterLimits.NONE));
    private final QueueSubscription ofStates = session.subscribe("state/#", 1);
    private final ScriptedSession.Queue three = session.queue("three", "x");
    private final ScriptedSession.Queue states = session.queue("state/#", "x");
    private final CompletableFuture<Void> answer = new CompletableFuture<>();

    @BeforeEach
    void subscribe() {
        session.subscribe("three", 1);
    }

    @AfterEach
    void close() {
        session.close();
    }

    /** Stores messages that then wait for a long time. The gateway has not read them. */
    private void store(ScriptedSession.Queue queue, int count) {
        IntStream.range(0, count).forEach(i -> queue.store(String.valueOf(queue.entries.size()), 0));
        session.pass(LONG);
    }

    private void storeStates(String... topics) {
        for (String topic : topics) {
            states.storeUnannounced(
                    ScriptedSession.message("state/" + topic, String.valueOf(states.entries.size()), 0));
        }
        session.pass(LONG);
        states.read();
    }

    /** The window has only the first entries: the queue is catching up. */
    private static void readFirst(ScriptedSession.Queue queue, int count) {
        queue.window = queue.window.append(queue.entries.subList(0, count), Integer.MAX_VALUE, Long.MAX_VALUE);
        queue.tell();
    }

    /** Returns the one message that the socket takes. */
    private List<String> takeOne() {
        session.client.isFullAfterNext = true;
        session.client.isWritable = true;
        session.delivery.writabilityChanged();
        return session.received();
    }

    private List<String> takeAll() {
        session.client.isFullAfterNext = false;
        session.client.isWritable = true;
        session.delivery.writabilityChanged();
        return session.received();
    }

    private long usedMemory() {
        return session.delivery.context.loop.cache.budget().used(MemoryBudget.Use.SESSIONS);
    }

    @Test
    void startsNoSecondScanWhileTheFirstWaitsForTheBroker() {
        three.endsWaitFor = answer;
        store(three, 5);
        three.read();
        three.tell();
        assertThat(session.received()).isEmpty();

        answer.complete(null);

        assertThat(session.received()).containsExactly("2", "3", "4");
        assertThat(three.endRequests).isOne();
    }

    @Test
    void aScanThatFindsNothingIsNotRepeatedForItsMessage() {
        three.endsWaitFor = answer;
        store(three, 1);
        three.read();

        answer.complete(null);

        assertThat(session.received()).containsExactly("0");
        assertThat(three.endRequests).isOne();
    }

    @Test
    void aScanGoesOnIfItsMessageExpiresMeanwhile() {
        three.endsWaitFor = answer;
        three.storeUnannounced(ScriptedSession.message("three", "expires", 0)
                .with(PublishProperties.NONE.expiringAt(session.millis() + LONG.toMillis() + 1)));
        store(three, 4);
        three.read();
        session.pass(LONG);
        three.tell();

        answer.complete(null);

        assertThat(session.received()).containsExactly("2", "3", "4");
        assertThat(three.endRequests).isOne();
    }

    @Test
    void dropsAllThatAScanHasDisplacedBeforeItScansAgain() {
        session.client.isWritable = false;
        storeStates("first", "a", "a", "a");
        assertThat(takeOne()).containsExactly("0");
        storeStates("b");
        states.endsWaitFor = answer;

        assertThat(takeAll()).isEmpty();

        assertThat(session.fakes.meters.discarded("backlog_latest_only")).isEqualTo(2);
    }

    @Test
    void scansAgainOnlyWhenTheQueueHasGrownByAQuarterOfTheLastScan() {
        session.subscribe("many", 1);
        ScriptedSession.Queue many = session.queue("many", "x");
        session.client.isWritable = false;
        store(many, 40);
        many.read();
        assertThat(takeOne()).containsExactly("0");
        store(many, 5);
        many.read();
        assertThat(takeOne()).containsExactly("1");
        assertThat(many.endRequests).isOne();

        store(many, 5);
        many.read();

        assertThat(takeOne()).containsExactly("10");
    }

    @Test
    void scansAgainForNewEarlyMessages() {
        session.client.isWritable = false;
        store(three, 3);
        three.read();
        assertThat(takeOne()).containsExactly("0");

        three.showEarly("3", 0);
        three.showEarly("4", 0);

        assertThat(takeAll()).containsExactly("2", "3", "4");
    }

    @Test
    void scansAgainAfterTheBrokerHasLostMessages() {
        session.client.isWritable = false;
        storeStates("first", "a", "b", "c", "d");
        assertThat(takeOne()).containsExactly("0");
        states.entries.subList(2, 5).clear();
        states.storeUnannounced(ScriptedSession.message("state/a", "new", 0));
        states.window = MessageWindow.emptyAt(0, 1);

        states.read();

        assertThat(takeAll()).containsExactly("new");
    }

    @Test
    void aScanEndsWhenTheBrokerHasLostTheEntriesThatItReads() {
        store(three, 100);
        three.fetchesWaitFor = answer;
        session.client.includesPayload = payload -> false;
        readFirst(three, 1);
        three.entries.subList(1, 100).clear();
        three.window = MessageWindow.emptyAt(0, 1);
        three.read();

        answer.complete(null);

        assertThat(session.received()).containsExactly("0");
        assertThat(three.fetches).isOne();
    }

    @Test
    void countsTheEntriesThatTheWindowHasYetToRead() {
        store(three, 10);
        readFirst(three, 5);
        assertThat(session.received()).isEmpty();

        three.read();

        assertThat(session.received()).containsExactly("7", "8", "9");
    }

    @Test
    void anEarlyMessageHidesNoNewerEntry() {
        store(three, 10);
        three.window = three.window.withEarly(earlyCopyOf(5));
        readFirst(three, 1);

        three.read();

        assertThat(session.received()).containsExactly("7", "8", "9");
    }

    @Test
    void anEarlyMessageThatIsAlsoAnEntryCountsOnce() {
        store(three, 5);
        three.window = three.window.withEarly(earlyCopyOf(4));

        three.read();

        assertThat(session.received()).containsExactly("2", "3", "4");
    }

    private MessageWindow earlyCopyOf(int offset) {
        StoredMessage entry = three.entries.get(offset);
        StoredMessage early = new StoredMessage(entry.message(), 0, entry.commitLogOffset(), entry.storedAtMillis());
        return MessageWindow.emptyAt(0).append(List.of(early), 1, Long.MAX_VALUE);
    }

    @Test
    void readsAWholePageAlsoIfTheBrokerAnswersInParts() {
        three.mostPerFetch = 4;
        store(three, 10);

        three.skipToEnd();

        assertThat(session.received()).containsExactly("7", "8", "9");
    }

    @Test
    void waitsForAFailedReadAndRepeatsItAfterAPause() {
        three.endsWaitFor = CompletableFuture.failedStage(new IllegalStateException("no answer"));
        store(three, 5);
        three.read();
        three.endsWaitFor = CompletableFuture.completedStage(null);
        assertThat(session.received()).isEmpty();

        session.pass(session.delivery.context.loop.settings.retryMin());

        assertThat(session.received()).containsExactly("2", "3", "4");
    }

    @Test
    void otherTasksRunBetweenThePagesOfAScan() {
        List<Integer> fetchesBeforeTask = new ArrayList<>();
        states.onFetch = () -> session.delivery.context.execute(() -> fetchesBeforeTask.add(states.fetches));
        IntStream.range(0, 100).forEach(i -> states.storeUnannounced(ScriptedSession.message("state/a", "m", 0)));
        states.announce();
        session.pass(LONG);

        readFirst(states, 1);

        assertThat(fetchesBeforeTask).containsExactly(1, 2, 3, 4);
    }

    @Test
    void anAnswerAfterTheEndOfTheSubscriptionTakesNoMemory() {
        states.endsWaitFor = answer;
        storeStates("a", "b");
        session.delivery.unsubscribe(ofStates);

        answer.complete(null);

        assertThat(usedMemory()).isZero();
    }

    @Test
    void freesTheTopicsOfAllScansAtTheFirstMessageBehindThem() {
        session.client.isWritable = false;
        storeStates("a", "b", "c");
        takeOne();
        storeStates("d");
        takeAll();
        assertThat(states.endRequests).isEqualTo(2);
        assertThat(usedMemory()).isPositive();

        states.storeUnannounced(ScriptedSession.message("state/a", "live", 0));
        states.read();

        assertThat(usedMemory()).isZero();
    }

    @Test
    void scansOnlyWhenTheWindowHasRoom() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> three.storeAndRead("fills", 1));
        session.received();
        IntStream.range(0, 5).forEach(i -> three.storeAndRead("waits " + i, 1));
        session.pass(LONG);
        three.tell();
        assertThat(three.endRequests).isZero();

        session.delivery.pubAck(1);

        assertThat(session.received()).containsExactly("waits 2");
    }

    @Test
    void aMessageThatTheOutletDropsDisplacesNone() {
        session.client.includesPayload = payload -> !payload.equals("1");

        storeStates("a", "a");

        assertThat(session.received()).startsWith("0");
    }

    @Test
    void copiesInTheRetryQueueDoNotDisplaceEachOther() {
        ScriptedSession.Queue retries = session.queue("retries", "x");
        StartPoint from = session.brokers.recentPoint();
        for (int i = 0; i < 2; i++) {
            Message message = ScriptedSession.message("state/a", String.valueOf(i), 1);
            long position = retries.storeUnannounced(message);
            retries.entries.set(i, new StoredMessage(message, i, position, session.millis(), 1));
        }
        session.delivery.resumeRetries(from, session.absence(), Map.of());

        retries.read();

        assertThat(session.received()).containsExactly("0", "1");
    }
}
