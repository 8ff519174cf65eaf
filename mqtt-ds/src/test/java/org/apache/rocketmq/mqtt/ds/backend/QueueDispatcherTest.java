// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Put;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.backend.topic.ServiceTopics;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages of a service on their way from consume queues to light queues. The payloads are their numbers. */
final class QueueDispatcherTest {

    private static final long START = 9_000_000;
    private static final int LARGE = 40_000;

    private final CountingMeters meters = new CountingMeters();
    private final Broker broker = Brokers.knownTo(START);
    private final FakeConsumeQueue source = new FakeConsumeQueue(broker, START);
    private final List<FakeConsumeQueue> sources = new ArrayList<>(List.of(source));
    private final FakeLightQueues lightQueues = new FakeLightQueues(broker);
    private final DelayedTasks delayed = new DelayedTasks();
    private final FakeAssignment assignment = new FakeAssignment();
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final Checkpoint checkpoint = new Checkpoint();
    private final List<Checkpoint> checkpoints = new ArrayList<>(List.of(checkpoint));
    private final List<Long> retainedAt = new ArrayList<>();
    private final List<Precedence> precedences = new ArrayList<>();
    /** To which the next puts of retained messages yield. */
    private final Deque<Precedence.Rival> rivals = new ArrayDeque<>();

    private final ServiceReceipts receipts = new ServiceReceipts(delayed, meters);
    private boolean isLaterThanRival;
    private RepeatedSends repeats = newRepeats();
    private long subscribedAt = START;
    private int count;
    /** Null unless the reader also handles messages to single clients. */
    private @Nullable Checkpoint direct;

    @Test
    void refersToConsecutiveMessagesOfSeveralQueuesAndTopics() {
        useQueues(4);
        subscribe("t/a", "t/b");
        start();

        send("t/a", "t/b", "t/nobody", "t/a", "t/b");
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 1, 3, 4]");
        assertThat(lightQueues.searches).isZero();
    }

    /** An entry that begins with a subscribed message has no direct one: the other handler would not search for it. */
    @Test
    void directAndSubscribedMessagesHaveOneOrder() {
        dispatchDirectAndSubscribedMessages();

        assertThat(lightQueues.stored).containsExactly("[0, 1]", "[2, 3, 4, 5]");
    }

    private void dispatchDirectAndSubscribedMessages() {
        direct = new Checkpoint();
        routes.addPeer(new ClientId("c"));
        subscribe("t/a");
        send("t/a", "t/a", "t/p2p/c", "t/a", "t/p2p/c", "t/a");
        start();
        dispatch();
    }

    @Test
    void aHandlerThatGoesOnAloneFindsTheEntriesOfBoth() {
        dispatchDirectAndSubscribedMessages();
        direct = null;
        checkpoint.next = broker.counted(0);

        start();
        dispatch();

        assertThat(received("t/a")).containsExactly("0", "1", "3", "5");
    }

    @Test
    void offersMessagesWhileTheLastEntryIsStored() {
        subscribe("t/a");
        lightQueues.awaited = Awaited.BY_NOBODY;
        start();
        send("t/a");
        sources.forEach(FakeConsumeQueue::wake);

        for (int i = 0; i < 3; i++) {
            send("t/a");
            sources.forEach(FakeConsumeQueue::wake);
        }
        assertThat(lightQueues.offered).hasSize(4);
        assertThat(lightQueues.stored).isEmpty();
        lightQueues.offered.values().forEach(turn -> turn.hurry().run());
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "[1, 2, 3]");
    }

    @Test
    void offersNoMessageBehindOneThatASubscriberWaitsFor_MQTT_4_6_0_5() {
        subscribe("t/a");
        start();
        send("t/a");
        sources.forEach(FakeConsumeQueue::wake);
        lightQueues.awaited = Awaited.BY_NOBODY;

        send("t/a");
        sources.forEach(FakeConsumeQueue::wake);
        assertThat(lightQueues.offered).isEmpty();
        dispatch();
        send("t/a");
        sources.forEach(FakeConsumeQueue::wake);

        assertThat(lightQueues.offered).hasSize(1);
    }

    @Test
    void offersNoMessageBehindOneOfItsOwnBatchThatASubscriberWaitsFor_MQTT_4_6_0_5() {
        subscribe("t/a");
        start();

        for (Awaited awaited : List.of(Awaited.BY_NOBODY, Awaited.HERE, Awaited.BY_NOBODY)) {
            lightQueues.awaited = awaited;
            send("t/a");
            source.wake();
        }

        assertThat(offered()).containsExactly("0");
    }

    @Test
    void offersNoMessageBehindABatchThatHasFailed_MQTT_4_6_0_5() {
        lightQueues.awaited = Awaited.BY_NOBODY;
        OpenBatch failed = new OpenBatch(null, 0);
        failed.done.completeExceptionally(new GatewayException(Category.RETRY, "the broker is away"));

        new OpenBatch(failed, 0).add(Dispatches.of(send("t/a", 10), START), 1, true, lightQueues);

        assertThat(offered()).isEmpty();
    }

    @Test
    void offersNoMessageThatTheLastGatewayMayHaveAdded() {
        subscribe("t/a");
        lightQueues.awaited = Awaited.BY_NOBODY;
        send("t/a");
        start();
        dispatch();

        send("t/a");
        source.wake();

        assertThat(offered()).containsExactly("1");
    }

    @Test
    void offersNoMessageThatTheNextGatewayWillAdd() {
        subscribe("t/a");
        lightQueues.awaited = Awaited.BY_NOBODY;
        start();
        assignment.over = true;

        send("t/a");
        source.wake();

        assertThat(offered()).isEmpty();
    }

    @Test
    void offersNoMessageThatMayRepeatOneOfTheLastGateway() {
        subscribe("t/a");
        lightQueues.awaited = Awaited.BY_NOBODY;
        start();

        sendOnce("t/a", "open", 0);
        source.wake();

        assertThat(offered()).isEmpty();
    }

    @Test
    void noMessageOvertakesACopyOfItsTopicThatWaitsForALightQueue_MQTT_4_6_0_5() {
        subscribe("t/new");
        lightQueues.isRefused = message -> true;
        Brokers.reachQuota(broker);
        start();
        send("t/new");
        dispatch();
        lightQueues.isRefused = message -> false;
        lightQueues.awaited = Awaited.BY_NOBODY;

        send("t/new", "t/new");
        dispatch();
        assertThat(offered()).isEmpty();
        delayed.run();
        dispatch();

        assertThat(received("t/new")).containsExactly("0", "1", "2");
    }

    @Test
    void makesNoPlainAttemptForACopyAtTheQuotaOfLightQueues() {
        subscribe("t/a");
        Brokers.reachQuota(broker);
        start();

        send("t/a");
        dispatch();

        assertThat(received("t/a")).containsExactly("0");
        assertThat(lightQueues.runs).as("steps").isEmpty();
    }

    @Test
    void fillsTheReferencesOfABacklog() {
        useQueues(4);
        subscribe("t/a");
        IntStream.range(0, 125).forEach(i -> send("t/a"));

        start();
        dispatch();

        assertThat(lightQueues.stored).map(each -> each.split(",").length).startsWith(Reference.MOST);
    }

    @Test
    void storesTheCopiesForAnotherBrokerAsOneBurst() {
        subscribe("t/+");
        lightQueues.atHome = message -> !message.topic().value().equals("t/elsewhere");
        start();

        send("t/elsewhere", "t/a", "t/elsewhere", "t/b", "t/elsewhere", "t/a");
        dispatch();

        assertThat(lightQueues.stored).containsExactlyInAnyOrder("burst[0, 2, 4]", "[1, 3, 5]");
    }

    /** The queues are at different places of their blocks, and parallel sends arrive in any order. */
    @Test
    void aBacklogInFourUnevenQueuesFillsItsReferences() {
        useQueues(4);
        subscribe("t/a");
        IntStream.range(0, 4).forEach(queue -> IntStream.range(0, 9 * queue).forEach(i -> send("t/none", 10, queue)));
        List<Integer> queueIds = new ArrayList<>(List.of(0, 1, 2, 3));
        Random random = new Random(1);
        for (int round = 0; round < 1_000; round++) {
            Collections.shuffle(queueIds, random);
            queueIds.forEach(queue -> send("t/a", 10, queue));
        }
        start();

        dispatch();

        assertThat(lightQueues.stored.get(lightQueues.stored.size() - 1)).endsWith(count - 1 + "]");
        assertThat(4_000.0 / lightQueues.stored.size()).isGreaterThan(58);
    }

    /** The fake stores the requests that are under way together in the opposite order. */
    @Test
    void eachBrokerHasOneStepUnderWayAndKeepsItsOrder_MQTT_4_6_0_5() {
        subscribe("t/+");
        lightQueues.atHome = message -> message.topic().value().equals("t/a");
        start();

        send("t/x", "t/y", "t/a");
        dispatch();

        assertThat(lightQueues.stored).containsExactly("2", "0", "1");
    }

    @Test
    void aTopicWhoseBrokerChangesDuringThePlanIsNotAddedAtBothAtOnce_MQTT_4_6_0_5() {
        subscribe("t/+");
        AtomicInteger asked = new AtomicInteger();
        lightQueues.atHome = message -> asked.getAndIncrement() > 0;
        start();

        send("t/a", "t/a");
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 1]");
    }

    @Test
    void stepsForTwoBrokersThatLoseTheirAnswersTogetherAreStoredOnce() {
        subscribe("t/+");
        lightQueues.atHome = message -> !message.topic().value().equals("t/elsewhere");
        lightQueues.losesAnswers = true;
        start();

        send("t/elsewhere", "t/a", "t/elsewhere", "t/b", "t/elsewhere", "t/a");
        dispatch();

        assertThat(lightQueues.stored).containsExactlyInAnyOrder("burst[0, 2, 4]", "[1, 3, 5]");
    }

    @Test
    void beginsANewRunAfterAMessageWhosePositionMayBeUnannounced() {
        subscribe("t/a");
        start();
        for (boolean losesAnswer : List.of(false, true, false)) {
            lightQueues.losesAnswers = losesAnswer;
            send("t/a");
            dispatch();
        }

        assertThat(lightQueues.stored).containsExactly("0", "1", "2");
        assertThat(lightQueues.runs.get(0)).isEqualTo(lightQueues.runs.get(1)).isNotEqualTo(lightQueues.runs.get(2));
    }

    /** An earlier release has stored one reference for each queue, and only the checkpoint of the first. */
    @Test
    void findsTheReferencesOfAnEarlierRelease() {
        useQueues(2);
        subscribe("t/a");
        IntStream.range(0, 12).forEach(i -> send("t/a", 10));
        start(List.of(0));
        dispatch();
        start(List.of(1));
        dispatch();
        checkpoints.get(1).next = broker.counted(0);
        sources.forEach(each -> each.mostPerPull = 1);

        send("t/a", 10);
        start();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 2, 4, 6, 8, 10]", "[1, 3, 5, 7, 9, 11]", "12");
    }

    @Test
    void storesTheNextCopyWhenOtherGatewaysKnowOfTheLast() {
        subscribe("t/a", "t/b");
        lightQueues.knownToPeers = new CompletableFuture<>();
        lightQueues.atHome = message -> false;
        start();
        send("t/a", "t/b");
        dispatch();
        assertThat(lightQueues.stored).containsExactly("0");

        lightQueues.knownToPeers.complete(null);
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1");
    }

    @Test
    void storesTheNextCopyWhenOtherGatewaysKnowOfAReferenceThatItHasFound() {
        subscribe("t/a", "t/b");
        start();
        send("t/a", "t/a");
        dispatch();
        checkpoint.next = broker.counted(0);
        lightQueues.knownToPeers = new CompletableFuture<>();
        send("t/b");
        start();
        dispatch();
        assertThat(received("t/b")).isEmpty();

        lightQueues.knownToPeers.complete(null);
        dispatch();

        assertThat(received("t/b")).containsExactly("2");
    }

    @Test
    void staysBeforeAMessageThatNamesItsQueuesUntilOtherGatewaysKnowOfIt() {
        subscribe("t/a");
        lightQueues.knownToPeers = new CompletableFuture<>();
        start();
        send("t/nobody", 10)
                .getProperties()
                .putAll(Map.of(
                        MessageProperties.DISPATCH_LIST,
                        queue("t/b").value(),
                        MessageConst.PROPERTY_INNER_MULTI_QUEUE_OFFSET,
                        "0"));
        dispatch();
        assertThat(checkpoint.next).isEqualTo(broker.counted(0));

        lightQueues.knownToPeers.complete(null);

        assertThat(checkpoint.next).isEqualTo(broker.counted(1));
    }

    @Test
    void letsOtherTopicsPassAMessageForWhichTheBrokerHasNoLightQueue() {
        subscribe("t/new", "t/old");
        lightQueues.isRefused = message -> message.topic().value().equals("t/new");
        start();
        send("t/new", "t/old");
        dispatch();
        Brokers.reachQuota(broker);
        delayed.run();
        send("t/old", "t/new", "t/old");
        dispatch();
        assertThat(received("t/old")).containsExactly("1", "2", "4");
        assertThat(checkpoint.next).isEqualTo(broker.counted(0));

        lightQueues.isRefused = message -> false;
        delayed.run();
        dispatch();
        dispatch();

        assertThat(received("t/new")).containsExactly("0", "3");
        assertThat(checkpoint.next).isEqualTo(broker.counted(5));
    }

    @Test
    void repeatsOnlySoManyCopiesForWhichTheBrokerHasNoLightQueue() {
        subscribe("t/+");
        Set<TopicName> tried = new HashSet<>();
        lightQueues.atHome = message -> false;
        lightQueues.isRefused = message -> {
            tried.add(message.topic());
            return true;
        };
        Brokers.reachQuota(broker);
        start();
        IntStream.range(0, 300).forEach(i -> send("t/" + i));
        dispatch();
        assertThat(tried).hasSize(257);

        lightQueues.isRefused = message -> false;
        delayed.run();
        dispatch();

        assertThat(received("t/+")).hasSize(300).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"4000, false, 0", "5000, false, [0]", "5000, true, 0", "40000, true, [0]"})
    void refersToASingleMessageIfItsReadersLoseNoTime(int size, boolean hasPeer, String stored) {
        subscribe("t/a");
        lightQueues.hasPeer = hasPeer;
        start();

        send("t/a", size);
        dispatch();

        assertThat(lightQueues.stored).containsExactly(stored);
    }

    @Test
    void copiesMessagesThatAReferenceCannotName() {
        subscribe("t/+");
        lightQueues.atHome = message -> !message.topic().value().equals("t/elsewhere");
        start();

        send("t/elsewhere", LARGE);
        send("t/old", LARGE).setStoreTimestamp(1);
        send("t/batch", LARGE).setSysFlag(MessageSysFlag.INNER_BATCH_FLAG);
        dispatch();

        assertThat(lightQueues.stored).containsExactlyInAnyOrder("0", "1", "2").containsSubsequence("1", "2");
    }

    /** In compaction topics and tiered storage, each queue counts its log offsets from 0. */
    @Test
    void copiesEachMessageOnceIfPullsShowOtherLogOffsets() {
        subscribe("t/a");
        lightQueues.showsLogOffsets = false;
        MessageExt first = send("t/a", LARGE);
        start();
        dispatch();
        MessageExt second = send("t/a", LARGE);
        second.setCommitLogOffset(first.getCommitLogOffset());
        first.setCommitLogOffset(START + 1);

        checkpoints.forEach(each -> each.next = broker.counted(0));
        start();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1");
    }

    /** A broker with tiered storage shows the true offsets of fresh messages. */
    @Test
    void keepsTheOrderAcrossQueuesIfPullsMayShowOtherLogOffsets() {
        useQueues(4);
        subscribe("t/a");
        lightQueues.showsLogOffsets = false;
        start();

        Stream.of(0, 1, 2, 3, 0, 0, 0, 1).forEach(queue -> send("t/a", 10, queue));
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1", "2", "3", "burst[4, 5, 6]", "7");
    }

    @Test
    void keepsTheOrderOfCopiesAndReferences() {
        subscribe("t/+");
        start();

        Stream.of("t/a", "t/b", "t/c").forEach(topic -> send(topic, 10).setStoreTimestamp(1));
        send("t/a", "t/b");
        send("t/c", 10).setStoreTimestamp(1);
        dispatch();

        assertThat(lightQueues.stored).containsExactly("burst[0, 1, 2]", "[3, 4]", "5");
    }

    @Test
    void keepsTheOrderIfACopyHasToWaitForMemory() {
        subscribe("t/a", "t/b");
        lightQueues.copiesWithoutMemory = 1;
        start();
        send("t/a", "t/b");

        dispatch();
        delayed.run();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void finishesItsMessagesAtAHandoverUnlessAnEarlierOneIsLeft_MQTT_4_6_0_5(boolean isLeft) {
        subscribe("t/a");
        lightQueues.copiesWithoutMemory = isLeft ? 1 : 0;
        start();
        for (int i = 0; i < 2; i++) {
            send("t/a");
            sources.forEach(FakeConsumeQueue::wake);
        }

        assignment.over = true;
        delayed.run();
        dispatch();

        assertThat(lightQueues.stored).isEqualTo(isLeft ? List.of() : List.of("0", "1"));
    }

    @Test
    void leavesItsMessagesToTheNextGatewayIfTheirBrokerHasFailed() {
        subscribe("t/a");
        start();
        send("t/a");
        source.wake();

        assignment.over = true;
        Brokers.leaveOut(broker);
        dispatch();

        assertThat(lightQueues.stored).isEmpty();
        assertThat(checkpoint.next).isEqualTo(broker.counted(0));
    }

    @Test
    void storesNoStepWhileAnotherGatewayMayHaveTakenOver() {
        subscribe("t/a");
        start();
        send("t/a");
        source.wake();

        assignment.sure = false;
        dispatch();

        assertThat(lightQueues.stored).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatsNoMessageOfAReferenceWithoutAnAnswer(boolean isAtHome) {
        subscribe("t/a");
        lightQueues.losesAnswers = true;
        lightQueues.atHome = message -> isAtHome;
        start();

        send("t/a", "t/a", "t/a");
        dispatch();

        assertThat(lightQueues.stored).containsExactly(isAtHome ? "[0, 1, 2]" : "burst[0, 1, 2]");
        assertThat(checkpoint.next).isEqualTo(broker.counted(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copiesMessagesToTheQueuesFromWhichTheBrokerHasDroppedTheirReference(boolean isAtHome) {
        lightQueues.atHome = message -> isAtHome;
        subscribe("t/a", "t/+");
        lightQueues.losesAnswers = true;
        lightQueues.dropping.add(queue("t/+").value());
        start();

        send("t/a", "t/a", "t/a");
        dispatch();
        checkpoints.forEach(each -> each.next = broker.counted(0));
        start();
        dispatch();

        assertThat(received("t/a")).containsExactly("0", "1", "2");
        assertThat(received("t/+")).containsExactly("0", "1", "2");
    }

    @Test
    void copiesMessagesThatAFailoverHasLostBeforeTheirReference() {
        subscribe("t/a");
        start();
        send("t/a", "t/a", "t/a");
        source.wake();

        source.lose(1);
        Brokers.endsAt(broker, source.commitLogEnd());
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1", "2");
    }

    /** The subscriber of the first message has left, and the next reader's pull ends before the second. */
    @Test
    void findsAReferenceWhoseFirstMessageNoQueueNeedsNow() {
        subscribe("t/a", "t/b");
        start();
        send("t/a", LARGE);
        send("t/b", LARGE);
        dispatch();

        routes.remove(new TopicFilter("t/a"));
        checkpoints.forEach(each -> each.next = broker.counted(0));
        source.mostPerPull = 1;
        start();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 1]");
    }

    /** The next reader has forgotten the first block when it comes to the message that a queue still needs. */
    @Test
    void endsAReferenceWithTheBlockOfItsFirstMessage() {
        subscribe("t/a", "t/b");
        start();
        IntStream.range(1, Dispatch.BLOCK_SIZE).forEach(i -> send(i == 1 ? "t/b" : "t/nobody"));
        source.wake(); // the further messages gather behind this batch
        send("t/a", "t/a", "t/b");
        dispatch();

        routes.remove(new TopicFilter("t/a"));
        checkpoint.next = broker.counted(0);
        source.mostPerPull = 1;
        start();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "31", "[32, 33]");
    }

    @Test
    void searchesForNothingWhileNoQueueNeedsAMessage() {
        send("t/a", "t/a", "t/a");

        start();

        assertThat(lightQueues.searches).isZero();
        assertThat(checkpoint.next).isEqualTo(broker.counted(3));
    }

    /** Each run pulls in other portions, has other subscribers beside the two that stay, and dies at any point. */
    @ParameterizedTest
    @CsvSource({"1, none", "3, none", "3, t/a", "3, t/b"})
    void neitherLosesNorRepeatsNorReordersAMessageInManyCrashes(int queues, String atOtherBroker) {
        lightQueues.atHome = message -> !message.topic().value().startsWith(atOtherBroker);
        Random random = new Random(1);
        useQueues(queues);
        subscribe("t/a/+");
        List<String> sent = new ArrayList<>();
        for (int run = 0; run < 400; run++) {
            sources.forEach(each -> each.mostPerPull = 1 + random.nextInt(40));
            boolean hasOther = random.nextBoolean();
            if (hasOther) {
                subscribe("t/b");
            }
            start();
            List<List<Long>> saved = new ArrayList<>(List.of(checkpointsNow()));
            for (int i = random.nextInt(20); i > 0; i--) {
                String topic = List.of("t/a/0", "t/a/1", "t/b").get(random.nextInt(3));
                if (!topic.equals("t/b")) {
                    sent.add(Integer.toString(count));
                }
                send(topic, random.nextInt(4) == 0 ? 5_000 : 10, random.nextInt(queues));
            }
            sources.get(random.nextInt(queues)).wake();
            for (int i = random.nextInt(16); i > 0 && lightQueues.answer(); i--) {
                saved.add(checkpointsNow());
            }
            List<Long> last = saved.get(random.nextInt(saved.size()));
            IntStream.range(0, queues).forEach(i -> checkpoints.get(i).next = last.get(i));
            if (hasOther) {
                routes.remove(new TopicFilter("t/b"));
            }
        }
        start();
        dispatch();

        assertThat(received("t/a/+")).isEqualTo(sent);
        assertThat(received("t/b")).isNotEmpty().doesNotHaveDuplicates();
        assertThat(meters.discarded("feed_not_handled")).isZero();
    }

    @Test
    void addsASendThatTheSdkRepeatsOnce() {
        subscribe("t/+");
        start();

        sendOnce("t/a", "open", 0);
        sendOnce("t/a", "open", 3_000);
        dispatch();
        sendOnce("t/a", "open", 6_000);
        dispatch();

        assertThat(received("t/+")).containsExactly("open");
        assertThat(meters.count("mqtt_feed_repeats")).isEqualTo(2);
        assertThat(checkpointsNow()).containsExactly(broker.counted(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsARepeatUntilItsFirstSendAtAnotherBrokerIsAdded(boolean isAdded) {
        subscribe("t/+");
        start();
        Dispatch first = Dispatches.of(sendOnce("t/a", "open", 0), START);
        assertThat(repeats.add(RoutedMessageHandler.NAME, Brokers.named("other"), first))
                .isNull();
        send("t/a");
        dispatch();
        assertThat(received("t/+")).containsExactly("1");
        assertThat(checkpoint.next).isEqualTo(broker.counted(0));

        Stages.complete(first.done(), isAdded ? null : new GatewayException(Category.RETRY, "the broker has failed"));
        dispatch();
        dispatch();

        assertThat(received("t/+")).isEqualTo(isAdded ? List.of("1") : List.of("1", "open"));
        assertThat(checkpoint.next).isEqualTo(broker.counted(2));
    }

    @Test
    void addsARepeatWhoseFirstSendHasFailed() {
        Dispatch first = Dispatches.of(sendOnce("t/a", "open", 0), START);
        assertThat(repeats.add("handler", broker, first)).isNull();
        first.done().completeExceptionally(new GatewayException(Category.RETRY, "the broker has failed"));

        assertThat(repeats.add("handler", broker, Dispatches.of(sendOnce("t/a", "open", 1), START + 1)))
                .isNull();
    }

    @Test
    void doesNotTakeAMessageThatItReadsAgainForTheRepeatOfALaterOne() {
        Dispatch earlier = Dispatches.of(sendOnce("t/a", "open", 0), START);
        Dispatch later = Dispatches.of(sendOnce("t/a", "open", 2), START + 2);
        assertThat(repeats.add("handler", broker, later)).isNull();

        assertThat(repeats.add("handler", broker, earlier)).isNull();
    }

    @Test
    void recognizesARepeatOfAMessageThatTheLastGatewayHasRead() {
        subscribe("t/+");
        start();
        sendOnce("t/a", "open", 0);
        dispatch();

        start();
        sendOnce("t/a", "open", 3_000);
        sendOnce("t/a", "close", 4_000);
        dispatch();

        assertThat(received("t/+")).containsExactly("open", "close");
    }

    @Test
    void addsEachUseOfAMessageObjectWithAnotherBodyTargetOrTime() {
        subscribe("t/+");
        start();

        sendOnce("t/a", "open", 0);
        sendOnce("t/a", "close", 1);
        sendOnce("t/a", "open", 2);
        sendOnce("t/b", "open", 3);
        sendOnce("t/b", "open", 4 + RepeatedSends.WINDOW_MILLIS);
        dispatch();

        assertThat(received("t/+")).containsExactly("open", "close", "open", "open", "open");
    }

    @Test
    void addsEqualMessagesOfABatchThatShareItsKey() {
        subscribe("t/+");
        start();

        long storedAt = sendOnce("t/a", "step", 0).getStoreTimestamp();
        sendOnce("t/a", "step", 0).setStoreTimestamp(storedAt);
        dispatch();

        assertThat(received("t/+")).containsExactly("step", "step");
    }

    @Test
    void theFirstSubscriberGetsOnlyThoseEarlierMessagesThatAreRetainedAfterIt() {
        direct = new Checkpoint();
        withRetain(send("t/a", 10));
        withRetain(send("t/outdated", 10));
        send("t/a");
        subscribedAt = send("t/a", 10).getCommitLogOffset();
        subscribe("t/+");
        start();
        dispatch();

        assertThat(received("t/+")).containsExactly("0", "3");
    }

    private long superseded() {
        return meters.count("mqtt_discard", "reason", "feed_retained_superseded");
    }

    @Test
    void aRetainedMessageIsNotDeliveredAfterALaterOneOfADeviceOrOfAnotherBroker() {
        direct = new Checkpoint();
        subscribe("t/a");
        start();
        rivals.addAll(List.of(new Precedence.Rival(1, 1, true), new Precedence.Rival(2, 2, false)));

        withRetain(send("t/a", 10));
        withRetain(send("t/a", 10));
        send("t/a");
        withRetain(send("t/a", 10));
        dispatch();

        assertThat(received("t/a")).containsExactly("2", "3");
        assertThat(superseded()).isEqualTo(2);
        assertThat(meters.count("mqtt_feed_retained")).isEqualTo(1);
    }

    @Test
    void theReceiptOfASupersededMessageFollowsItsDeadline() {
        List<String> calls = new ArrayList<>();
        receipts.use(new ServiceReceipts.Desk() {
            @Override
            public CompletionStage<Void> expectAccepted(Message message, long storedAtMillis, Set<QueueName> named) {
                calls.add("deadline");
                return CompletableFuture.completedStage(null);
            }

            @Override
            public CompletionStage<Void> reportSuperseded(Message message) {
                calls.add("superseded");
                return CompletableFuture.completedStage(null);
            }
        });
        direct = new Checkpoint();
        subscribe("t/a");
        start();
        rivals.add(new Precedence.Rival(1, 1, true));

        MessageExt message = withRetain(send("t/a", 10));
        message.putUserProperty(ReceiptRequest.PROPERTY, "order 7");
        MessageClientIDSetter.setUniqID(message);
        dispatch();

        assertThat(calls).startsWith("deadline").endsWith("superseded").containsOnlyOnce("superseded");
    }

    @Test
    void aRetainedMessageReplacesTheOneOfADeviceThatIsEarlierInTheLog() {
        direct = new Checkpoint();
        subscribe("t/a");
        start();
        isLaterThanRival = true;
        rivals.add(new Precedence.Rival(Long.MAX_VALUE - 1, 1, true));

        withRetain(send("t/a", 10));
        dispatch();

        assertThat(received("t/a")).containsExactly("0");
        assertThat(precedences).last().isEqualTo(new Precedence(Precedence.Rule.COMPARED_SERVICE, Long.MAX_VALUE));
        assertThat(superseded()).isZero();
    }

    @Test
    void aDeviceThatRetainsDuringTheComparisonIsLater() {
        direct = new Checkpoint();
        subscribe("t/a");
        start();
        isLaterThanRival = true;
        rivals.addAll(List.of(new Precedence.Rival(1, 1, true), new Precedence.Rival(2, 2, true)));

        withRetain(send("t/a", 10));
        dispatch();

        assertThat(received("t/a")).isEmpty();
        assertThat(superseded()).isEqualTo(1);
    }

    @Test
    void aMessageThatIsReadAgainIsNotSupersededByAService() {
        direct = new Checkpoint();
        subscribe("t/a");
        withRetain(send("t/a", 10));
        withRetain(send("t/a", 10));
        rivals.add(new Precedence.Rival(2, 2, false));

        start();
        dispatch();

        assertThat(received("t/a")).containsExactly("0", "1");
        assertThat(superseded()).isZero();
    }

    /** Both readers begin behind the message, so neither knows whether it was added before. */
    @Test
    void aMessageThatWasDeliveredDoesNotCountAsSuperseded() {
        direct = new Checkpoint();
        subscribe("t/a");
        withRetain(send("t/a", 10));
        start();
        dispatch();

        direct = new Checkpoint();
        checkpoint.next = broker.counted(0);
        rivals.add(new Precedence.Rival(1, 2, true));
        start();
        dispatch();

        assertThat(rivals).isEmpty();
        assertThat(received("t/a")).containsExactly("0");
        assertThat(superseded()).isZero();
    }

    @Test
    void retainsInTheOrderOfTheLogIfItsTimesGoBack() {
        direct = new Checkpoint();
        withRetain(send("t/a", 10)).setStoreTimestamp(101);
        withRetain(send("t/a", 10)).setStoreTimestamp(100);
        start();
        dispatch();

        assertThat(retainedAt).containsExactly(101L, 101L);
    }

    @Test
    void doesNotRetainARepeatThatOnlyTheIndexKnows() {
        direct = new Checkpoint();
        start();
        withRetain(sendOnce("t/a", "on", 0));
        withRetain(send("t/a", 10));
        dispatch();
        subscribe("t/a");
        withRetain(sendOnce("t/a", "on", 1));
        dispatch();

        assertThat(received("t/a")).isEmpty();
        assertThat(retainedAt).hasSize(2);
    }

    @Test
    void doesNotRetainARepeatThatItRemembers() {
        direct = new Checkpoint();
        subscribe("t/a");
        start();
        MessageExt longAgo = send("t/nobody", 10); // so that the index is not asked
        longAgo.setStoreTimestamp(longAgo.getStoreTimestamp() - 2 * RepeatedSends.WINDOW_MILLIS);

        withRetain(sendOnce("t/a", "on", 0));
        withRetain(sendOnce("t/a", "on", 1));
        dispatch();

        assertThat(received("t/a")).containsExactly("on");
        assertThat(retainedAt).hasSize(1);
    }

    /** Subscribers compare the revision with that of the retained message which they got at their SUBSCRIBE. */
    @Test
    void copiesRetainedMessagesBecauseOnlyACopyHasTheirRevision() {
        direct = new Checkpoint();
        subscribe("t/+");
        start();

        withRetain(send("t/a", 10));
        withRetain(send("t/b", 10));
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1");
    }

    private List<String> offered() {
        return lightQueues.offered.keySet().stream()
                .map(message -> message.payload().utf8().strip())
                .toList();
    }

    private static MessageExt withRetain(MessageExt message) {
        message.putUserProperty(MessageProperties.RETAIN, "true");
        return message;
    }

    private MessageExt sendOnce(String topic, String body, long bornAtMillis) {
        MessageExt message = send(topic, 0);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.setBornTimestamp(bornAtMillis);
        message.getProperties().putAll(Map.of(MessageProperties.QOS, "2", MessageProperties.UNIQUE_KEY, "key"));
        return message;
    }

    private RepeatedSends newRepeats() {
        return new RepeatedSends((at, topic, key) -> withKey(key), meters);
    }

    private CompletableFuture<List<MessageExt>> withKey(String key) {
        return CompletableFuture.completedFuture(sources.stream()
                .flatMap(each -> each.messages.stream())
                .filter(each -> key.equals(each.getProperty(MessageProperties.UNIQUE_KEY)))
                .toList());
    }

    private List<Long> checkpointsNow() {
        return checkpoints.stream().map(each -> each.next).toList();
    }

    private void useQueues(int queues) {
        for (int id = 1; id < queues; id++) {
            sources.add(source.sibling(id));
            checkpoints.add(new Checkpoint());
        }
    }

    private void start() {
        start(IntStream.range(0, sources.size()).boxed().toList());
    }

    /** A gateway starts, after a crash of the one before. */
    private void start(List<Integer> queueIds) {
        sources.forEach(each -> each.held.clear());
        lightQueues.dropRequests();
        repeats = newRepeats();
        QueueDirectory queues = new QueueDirectory(routes, false, () -> true);
        RoutedMessageHandler handler = new RoutedMessageHandler(
                new ServiceTopics(
                        new ParentTopics("default", Set.of(), Set.of(), () -> true), Set.of(), stored -> true),
                queues,
                new LightQueueDispatcher(
                        lightQueues,
                        lightQueues,
                        queues,
                        (queue, at, position, content, from) -> {},
                        topic -> true,
                        repeats,
                        topic -> {},
                        () -> BacklogLimits.NONE,
                        delayed,
                        meters),
                receipts,
                topic -> {},
                meters.discard("feed_no_topic"),
                meters.discard("feed_invalid_property"));
        BackendContext.PullTerms terms = BackendContext.PullTerms.of(1_000, "feed", meters, new LogThrottle(() -> 0));
        ShardContext context = new ShardContext(
                at -> sources.get(at.queueId()),
                (at, topic) -> CompletableFuture.completedStage(FakeConsumeQueue.endsOf(sources)),
                () -> List.of(broker),
                new ShardCheckpoints(),
                assignment,
                delayed,
                Runnable::run,
                () -> Runnable::run,
                terms,
                new SharedReaders((topic, has) -> direct != null, topic -> CompletableFuture.completedStage(null)));
        if (direct != null) {
            RetainedOrder order = new RetainedOrder(
                    Overridden.of(RetainedStore.class, new InMemoryMetadata(new InMemoryRoutes()), "put", put -> {
                        Message message = (Message) put[0];
                        precedences.add((Precedence) put[2]);
                        retainedAt.add(((Origin.Backend) put[1]).storedAtMillis());
                        if (!rivals.isEmpty()) {
                            return CompletableFuture.completedStage(new Put(0, false, rivals.remove()));
                        }
                        return CompletableFuture.completedStage(
                                new Put(message.topic().value().equals("t/outdated") ? 0 : retainedAt.size(), false));
                    }),
                    broker.host());
            DirectMessageHandler other = new DirectMessageHandler(
                    handler.topics(),
                    queues,
                    handler.dispatcher(),
                    new RetainedMessageWriter(
                            order,
                            (at, stored, message, rival) -> CompletableFuture.completedStage(isLaterThanRival),
                            handler.receipts(),
                            delayed,
                            meters),
                    handler.receipts(),
                    handler);
            context.readers()
                    .add(
                            List.of(new QueueAddress(broker, "t", 0)),
                            new ReaderJob(other, List.of(direct), START),
                            context);
        }
        context.readers()
                .add(
                        queueIds.stream()
                                .map(id -> new QueueAddress(broker, "t", id))
                                .toList(),
                        new ReaderJob(
                                handler, queueIds.stream().map(checkpoints::get).toList(), subscribedAt),
                        context);
    }

    private void dispatch() {
        sources.forEach(FakeConsumeQueue::wake);
        boolean isBusy = true;
        while (isBusy) {
            isBusy = lightQueues.answer();
        }
    }

    private void subscribe(String... filters) {
        Stream.of(filters).forEach(filter -> routes.add(new TopicFilter(filter)));
    }

    private void send(String... topics) {
        Stream.of(topics).forEach(topic -> send(topic, 10));
    }

    private MessageExt send(String topic, int size) {
        return send(topic, size, count % sources.size());
    }

    private MessageExt send(String topic, int size, int queueId) {
        MessageExt message = new MessageExt();
        message.setTopic("t");
        message.setStoreTimestamp(System.currentTimeMillis());
        message.putUserProperty(MessageProperties.TOPIC, topic);
        message.setBody((count++ + " ".repeat(size)).getBytes(StandardCharsets.UTF_8));
        sources.get(queueId).add(message);
        return message;
    }

    private List<String> received(String filter) {
        return lightQueues.payloads.getOrDefault(queue(filter), List.of());
    }

    private static QueueName queue(String filter) {
        return LmqNames.of(new TopicFilter(filter));
    }
}
