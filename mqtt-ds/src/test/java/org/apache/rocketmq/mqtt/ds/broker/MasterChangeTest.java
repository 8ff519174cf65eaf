// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.TopicOffset;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.ConsumeQueueData;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetResponseHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker whose log ended at 9,000 gets another master, whose log has passed that mark. */
final class MasterChangeTest {

    private static final long MARK = 9_000;
    private static final long END = 12_000;
    private static final String CONTROLLER = "enableControllerMode=true";
    private static final String DLEDGER = "enableDLegerCommitLog=true";
    private static final String JUST_STARTED = "[ 0 days, 0 hours, 0 minutes, 0 seconds ]";
    private static final String RUNNING = "[ 1 days, 0 hours, 0 minutes, 0 seconds ]";
    private static final long BOOT = 1_000_000; // of the new master, whose clock is far from the gateway's

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final ScriptedServer server = new ScriptedServer();
    private final List<Cluster> gateways = new ArrayList<>();
    private volatile boolean isMetadataAway;
    private final Bookmarks bookmarks = new Bookmarks() {
        @Override
        public CompletionStage<Map<String, Long>> load(String prefix) {
            return isMetadataAway ? CompletableFuture.failedStage(new TimeoutException()) : metadata.load(prefix);
        }

        @Override
        public CompletionStage<Void> save(String duty, Map<String, Long> changed) {
            return metadata.save(duty, changed);
        }

        @Override
        public CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> changed) {
            return metadata.saveIf(expected, changed);
        }
    };

    @AfterEach
    void close() {
        gateways.forEach(Cluster::close);
        server.close();
        scheduler.close();
    }

    @Test
    void startsAGenerationAtTheFirstNewEpochForAllGateways() throws Exception {
        firstMaster(CONTROLLER);
        Cluster one = gateway();
        Cluster other = gateway();

        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, 7_000, 10_000);

        assertNewFrom(7_000, checked(one));
        assertNewFrom(7_000, checked(other));
    }

    @Test
    void aGatewayThatStartsJustAfterAFailoverStartsNoFurtherGeneration() throws Exception {
        firstMaster(CONTROLLER);
        Cluster running = gateway();
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, MARK);
        assertNewFrom(MARK, checked(running));

        assertNewFrom(MARK, checked(gateway()));
    }

    @Test
    void aGatewayThatStartsDuringAFailoverCannotOverruleARunningOne() throws Exception {
        firstMaster(CONTROLLER);
        Cluster running = gateway();
        CommitLogStateStore starting = new CommitLogStateStore(metadata);
        done(starting.load());
        CommitLogState asPrecaution = broker(running).logState().nextGeneration(7_000, END, 0);
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, MARK);

        Broker broker = checked(running);

        assertThat(done(starting.begin(broker, asPrecaution))).isFalse();
        assertNewFrom(MARK, checked(running));
    }

    /** A controller elects the same master again after it has missed heartbeats. The connections stay open. */
    @Test
    void keepsTheGenerationIfTheSameMasterIsElectedAgain() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        server.reports(runtimeInfo(END, 1, RUNNING, END), CONTROLLER);
        epochs(0, MARK);
        broker(gateway).acknowledgedAt(END - 100);

        assertThat(checked(gateway).mark()).isEqualTo(END);
    }

    @Test
    void asksASilentMasterForItsRuntimeInfoOnlyAfterAnElection() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        broker(gateway).logEndRequest = LogEndRequest.REPLICATION_STATUS;
        server.tellsLogEnd(MARK).asked().clear();

        assertThat(checkedAfterSilence(gateway).mark()).isEqualTo(MARK);
        assertThat(server.asked()).doesNotContain(RequestCode.GET_BROKER_RUNTIME_INFO);

        server.reports(runtimeInfo(END, 1, RUNNING, END), CONTROLLER).tellsLogEnd(END);
        epochs(0, 7_000, 10_000);

        assertNewFrom(7_000, checkedAfterSilence(gateway));
    }

    @Test
    void startsAGenerationIfTheSameMasterWasASlaveInBetween() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        server.reports(runtimeInfo(END, 1, RUNNING, END), CONTROLLER);
        epochs(0, 7_000, 10_000);

        assertNewFrom(7_000, checked(gateway));
    }

    @Test
    void startsAGenerationIfTheSameMasterHasCopiedNothingAsASlave() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        becomesSlave();
        done(gateway.commitLogs().refreshMark(broker(gateway)));

        epochs(0, 7_000);
        server.reports(runtimeInfo(END, 1, RUNNING, END), CONTROLLER);

        assertNewFrom(7_000, checked(gateway));
    }

    @Test
    void doesNotTakeAnEarlierElectionOfTheSameMasterForTheFailover() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        server.reports(runtimeInfo(11_000, 1, RUNNING, 11_000), CONTROLLER);
        epochs(0, MARK);
        await().pollDelay(Duration.ZERO).atMost(20, SECONDS).until(() -> {
            done(gateway.refresh());
            return broker(gateway).logState().term().epoch() == 2;
        });
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, MARK, 10_500);

        assertNewFrom(10_500, checked(gateway));
    }

    /** A gateway can learn the new epoch from another one before its name server lists the new master. */
    @Test
    void doesNotGoBackToAMasterThatHasMissedAnElection() throws Exception {
        firstMaster(CONTROLLER);
        epochs(0, 7_000);
        Cluster gateway = gateway();
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0);
        queue(BOOT, 6_900, BOOT, 7_000);
        broker(gateway).wasAway();

        done(gateway.commitLogs().refreshMark(broker(gateway)));

        assertThat(broker(gateway).isSuspect()).isTrue();
        assertThat(broker(gateway).mark()).isEqualTo(MARK);
    }

    @Test
    void storesNothingAtAMasterWithAnEarlierEpochUntilItHasRestarted() throws Exception {
        firstMaster(CONTROLLER);
        epochs(0, 7_000);
        Cluster gateway = gateway();
        Broker broker = broker(gateway);
        epochs(0);
        newMaster(CONTROLLER, RUNNING, END);
        broker.wasAway();
        await().until(() -> {
            done(gateway.commitLogs().refreshMark(broker));
            return !broker.takesMessages();
        });

        CompletionStage<Boolean> wasHeld = gateway.calls()
                .sends()
                .send(new QueueAddress(broker, "t", 0), new Content(Map.of(), Payload.EMPTY), 30_000)
                .handle((response, fault) -> fault != null && BrokerCalls.wasNotSent(fault));

        assertThat(done(wasHeld)).isTrue();
        assertThat(broker.problems()).map(BrokerProblem::cause).containsExactly(BrokerProblem.Cause.OUTDATED_MASTER);

        epochs(0, 7_000, END);
        newMaster(CONTROLLER, JUST_STARTED, 0);
        checked(gateway);

        await().until(broker::takesMessages);
        assertThat(broker.problems()).map(BrokerProblem::cause).doesNotContain(BrokerProblem.Cause.OUTDATED_MASTER);
    }

    @Test
    void findsTheFirstMessageSinceAStartThatNoGatewayHasSeen() throws Exception {
        firstMaster("");
        gateway().commitLogs().close();

        newMaster("", JUST_STARTED, END - 7_050); // the count lacks a message that is just being stored
        queue(BOOT - 1, 6_900, BOOT + 1, 7_000);

        assertNewFrom(7_000, checked(gateway()));
    }

    /** It may be a former master, whose log differs before the mark although it reaches further. */
    @Test
    void startsAGenerationForAMasterThatFollowsAnOrderlyRestartOfTheGateway() throws Exception {
        firstMaster("");
        gateway().commitLogs().close();
        Cluster restarted = gateway();

        newMaster("", JUST_STARTED, END - 9_500);
        queue(BOOT - 1, 9_400, BOOT + 1, 9_500);

        assertNewFrom(9_500, checked(restarted));
    }

    /** Sessions may have read beyond the mark, which the gateway had no time to store. */
    @Test
    void startsAGenerationAfterAPowerFailureOfGatewayAndBroker() throws Exception {
        firstMaster("");
        gateway();

        newMaster("", JUST_STARTED, END - 9_500);
        queue(BOOT - 1, 9_400, BOOT + 1, 9_500);

        assertNewFrom(9_500, checked(gateway()));
    }

    @Test
    void findsTheOwnMessagesOfAMasterThatWasStartedWhileTheKnownOneStillAnswered() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();

        newMaster("brokerIP1=127.0.0.1\nlistenPort=2", RUNNING, END);
        List<byte[]> messages = new ArrayList<>();
        for (long offset = 5_000; offset < END; offset += 100) {
            messages.add(message(BOOT + 1, offset, offset < 7_000 ? 1 : 2)); // their times tell nothing
        }
        queue(messages, BOOT + 1);

        assertNewFrom(7_000, checked(gateway));
    }

    @Test
    void usesNoSlaveThatWasPromotedWithoutARestart() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        Broker broker = broker(gateway);
        newMaster("brokerIP1=127.0.0.1\nlistenPort=2", RUNNING, END);
        byte[] copied = message(BOOT + 60_000, 6_900, 1);
        queue(List.of(copied), BOOT + 60_000);

        broker.wasAway();
        await().until(() -> {
            done(gateway.commitLogs().refreshMark(broker));
            return broker.hasOutdatedMaster();
        });

        assertThat(broker.takesMessages()).isFalse();
        assertThat(broker.logGeneration()).isZero();
        assertThat(broker.problems())
                .singleElement()
                .extracting(BrokerProblem::detail)
                .asString()
                .contains("without a restart");

        long restarted = BOOT + 90_000;
        server.reports(runtimeInfo(6_900 + copied.length, restarted, JUST_STARTED, 0), "brokerId=0");

        assertThat(checked(gateway).logState().starts()).startsWith(6_900L + copied.length);
        await().until(broker::takesMessages);
    }

    @Test
    void repeatsNothingAfterARestartWithAClockThatHasGoneBack() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        server.reports(runtimeInfo(MARK, BOOT, JUST_STARTED, 0), "brokerId=0");
        queue(BOOT - 1, 6_000, BOOT + 3_000, 8_000);

        assertThat(checked(gateway).logState().starts()).startsWith(MARK);
    }

    /** The broker keeps the record, so its log is as long as before. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startsAtAMessageThatALossOfPowerHasTorn(boolean hasLaterOne) throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        long tornAt = MARK - message(0, 0, 1).length;
        byte[] torn = message(BOOT - 1, tornAt, 1);
        Arrays.fill(torn, torn.length - 6, torn.length, (byte) 0);
        long end = hasLaterOne ? END : MARK;
        server.reports(runtimeInfo(end, BOOT, JUST_STARTED, end - MARK), "brokerId=0");
        List<byte[]> messages = List.of(message(BOOT - 2, 6_000, 1), torn, message(BOOT + 1, MARK, 1));
        queue(hasLaterOne ? messages : messages.subList(0, 2), hasLaterOne ? BOOT + 1 : BOOT - 1);

        assertThat(checked(gateway).logState().starts()).startsWith(tornAt);
    }

    /** The first messages of the new master are in topics that the gateway may not read. Lost ones were in their place. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void startsBehindTheLastOldMessageIfTheFirstNewOnesCannotBeSeen(boolean ranAtMark, boolean hasLaterOne)
            throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        newMaster("brokerIP1=127.0.0.1\nlistenPort=2", ranAtMark ? RUNNING : JUST_STARTED, END - 7_500);
        byte[] lastOld = message(BOOT - 1, 6_900, 1);
        List<byte[]> messages = List.of(message(BOOT - 2, 6_000, 1), lastOld, message(BOOT + 1, 11_000, 2));
        queue(hasLaterOne ? messages : messages.subList(0, 2), hasLaterOne ? BOOT + 1 : BOOT - 1);

        assertNewFrom(6_900 + lastOld.length, checked(gateway));
    }

    @Test
    void startsNoEarlierThanTheMessagesThatWereSafe() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        broker(gateway).safeEnd.set(8_000);
        newMaster("brokerIP1=127.0.0.1\nlistenPort=2", RUNNING, END);
        queue(List.of(message(BOOT + 1, 1_000, 1), message(BOOT + 2, 11_000, 2)), BOOT + 2);

        assertNewFrom(8_000, checked(gateway));
    }

    @Test
    void takesNoOffsetInTheFileOfACompactionTopicForOneInTheLog() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        newMaster("enableCompaction=true", JUST_STARTED, END - MARK);
        queue(List.of(message(BOOT + 1, 100, 1)), BOOT + 1);
        ConsumeQueueData entry = new ConsumeQueueData();
        entry.setPhysicOffset(MARK);
        QueryConsumeQueueResponseBody index = new QueryConsumeQueueResponseBody();
        index.setQueueData(List.of(entry));
        server.answers(RequestCode.QUERY_CONSUME_QUEUE, request -> ScriptedServer.withBody(index));

        assertNewFrom(MARK, checked(gateway));
    }

    /** The count can lack a message that is just being stored. */
    @ParameterizedTest
    @CsvSource({"0, 11000", "200, 9000"})
    void takesNoRestartForALossIfItsLastMessagesCannotBeSeen(long uncounted, long firstSeen) throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        newMaster("", JUST_STARTED, END - MARK - uncounted);
        queue(BOOT - 1, 6_900, BOOT + 1, firstSeen);

        assertNewFrom(MARK, checked(gateway));
        assertThat(broker(gateway).beganGenerationWithLoss()).isFalse();
    }

    /** The third master has either copied the log of the second, or has kept that of the first. */
    @ParameterizedTest
    @CsvSource({"2, 7000", "1, 7100"})
    void findsTheMessagesOfAMasterThatFailedBeforeTheMetadataHadIt(int portAt7000, long newFrom) throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        newMaster("brokerIP1=127.0.0.1\nlistenPort=2", RUNNING, END);
        queue(List.of(message(BOOT + 1, 6_900, 1), message(BOOT + 2, 7_000, 2)), BOOT + 2);
        isMetadataAway = true;
        broker(gateway).wasAway();
        await().pollDelay(Duration.ZERO).atMost(20, SECONDS).until(() -> {
            done(gateway.commitLogs().refreshMark(broker(gateway)));
            return !broker(gateway)
                    .doubts
                    .mastersSince(broker(gateway).logState().term())
                    .isEmpty();
        });

        queue(
                List.of(message(BOOT + 1, 6_900, 1), message(BOOT + 2, 7_000, portAt7000), message(2 * BOOT, 7_100, 1)),
                2 * BOOT);
        server.reports(runtimeInfo(END, 2 * BOOT, JUST_STARTED, END - 7_100), "brokerIP1=127.0.0.1\nlistenPort=1");
        broker(gateway).wasAway();
        isMetadataAway = false;

        assertNewFrom(newFrom, checked(gateway));
    }

    /** The first server is the master again. It has either copied the log of its slave, or has only restarted. */
    @ParameterizedTest
    @CsvSource({"true, 0, 7000", "true, 2000, 7000", "false, 2000, 10000"})
    void findsTheMessagesOfAMasterThatNoGatewayHasMet(boolean wasSlaveMaster, long storedBytes, long newFrom)
            throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        broker(gateway).listed(Map.of(0L, server.address(), 1L, "127.0.0.1:2"), true);
        int own = Integer.parseInt(server.address().replaceFirst(".*:", ""));
        long beforeMark = BOOT - Duration.ofMinutes(10).toMillis();
        List<byte[]> messages = new ArrayList<>();
        for (long offset = 5_000; offset < END; offset += 100) {
            if (offset < 7_000) { // the slave was the master once before
                messages.add(message(beforeMark, offset, offset < 6_000 ? 2 : own));
            } else if (offset < END - storedBytes) {
                messages.add(message(BOOT - 1, offset, wasSlaveMaster ? 2 : own));
            } else {
                messages.add(message(BOOT + 1, offset, own));
            }
        }
        queue(messages, BOOT + 1);

        newMaster("brokerIP1=127.0.0.1\nlistenPort=" + own, JUST_STARTED, storedBytes);

        assertNewFrom(newFrom, checked(gateway));
    }

    /** RocketMQ keeps the store host when it stores a delayed message in its topic. */
    @ParameterizedTest
    @ValueSource(strings = {RUNNING, JUST_STARTED})
    void findsOwnMessagesAmongDelayedOnesOfTheFormerMaster(String uptime) throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        newMaster("brokerIP1=127.0.0.1\nlistenPort=2", uptime, END - 7_000);
        long earlier = uptime.equals(RUNNING) ? BOOT + 1 : BOOT - 1;
        long later = BOOT + Duration.ofHours(25).toMillis();
        queue(
                List.of(
                        delayed(earlier, 6_800),
                        message(earlier, 6_900, 1),
                        delayed(later, 7_000),
                        message(later, 7_100, 2),
                        delayed(later, 7_200)),
                later);

        assertNewFrom(7_000, checked(gateway));
    }

    private static byte[] delayed(long storedMillis, long commitLogOffset) throws Exception {
        MessageExt message = MessageDecoder.decode(ByteBuffer.wrap(message(storedMillis, commitLogOffset, 1)));
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_REAL_TOPIC, "t");
        message.setStoreSize(0);
        return MessageDecoder.encode(message, false);
    }

    /** Release 9dc8cae3 continues the generation if it misses no message. */
    @Test
    void startsNoGenerationAsAPrecautionAfterAnotherGatewayHasContinuedTheLog() throws Exception {
        firstMaster(CONTROLLER);
        Cluster upgraded = gateway();
        CommitLogStateStore former = new CommitLogStateStore(metadata);
        done(former.load());
        CommitLogState continued =
                broker(upgraded).logState().inTerm(new MasterTerm(BOOT, 2), 0).reaching(END, 0);
        assertThat(done(former.enter(broker(upgraded), continued))).isTrue();
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, MARK);

        assertThat(checked(upgraded).mark()).isEqualTo(END);
    }

    @Test
    void messagesKeepTheirPositionsThroughManyRestarts() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        for (int restart = 1; restart <= 70; restart++) {
            server.reports(runtimeInfo(MARK, BOOT + restart, JUST_STARTED, 0), "");
            queue(1, 8_800, 2, 8_900);
            assertThat(checked(gateway).positionOf(8_900)).isEqualTo(8_900);
        }
        long generation = broker(gateway).logGeneration();
        Map<String, String> expired = new HashMap<>(runtimeInfo(END, 2 * BOOT, JUST_STARTED, 0));
        expired.put("commitLogMinOffset", Long.toString(MARK));
        server.reports(expired, "");

        assertThat(checked(gateway).logGeneration()).isEqualTo(generation + 1);
    }

    @Test
    void ignoresTheLogOfAFollowerOfDLedgerAndTrustsItsNewLeader() throws Exception {
        firstMaster(DLEDGER);
        Cluster gateway = gateway();

        server.reports(runtimeInfo(0, BOOT, JUST_STARTED, 0), DLEDGER + "\nbrokerId=-1");
        broker(gateway).wasAway();
        done(gateway.commitLogs().refreshMark(broker(gateway)));
        assertThat(broker(gateway).isSuspect()).isTrue();

        newMaster(DLEDGER, RUNNING, END);
        assertThat(checked(gateway).mark()).isEqualTo(END);
    }

    @Test
    void doesNotCompareANewMasterWithAMarkOfTheEarlierRelease() throws Exception {
        firstMaster("");
        gateway().commitLogs().close();
        newMaster("", JUST_STARTED, END - MARK);

        done(metadata.saveIf(Map.of(), Map.of("broker/broker-a/mark", 11_000L)));

        assertThat(checked(gateway()).mark()).isEqualTo(END);
    }

    @Test
    void waitsUntilTheFirstMessageOfANewMasterIsIndexed() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        Map<String, String> lagging = new HashMap<>(runtimeInfo(END, BOOT, JUST_STARTED, END - 7_000));
        lagging.put("dispatchBehindBytes", Long.toString(END - 7_000));
        server.reports(lagging, "");
        queue(BOOT - 2, 6_800, BOOT - 1, 6_900);

        broker(gateway).wasAway();
        done(gateway.commitLogs().refreshMark(broker(gateway)));
        assertThat(broker(gateway).isSuspect()).isTrue();

        queue(BOOT - 1, 6_900, BOOT + 1, 7_000);
        newMaster("", JUST_STARTED, END - 7_000);
        assertNewFrom(7_000, checked(gateway));
    }

    @Test
    void doubtsAMasterThatWasSilentUntilItsSlaveCopiesSomethingNew() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        broker(gateway).logEndRequest = LogEndRequest.REPLICATION_STATUS;
        server.replicates(MARK, MARK);
        checkedAfterSilence(gateway);

        server.replicates(END, MARK);
        assertThat(withoutDoubts(gateway).doubts.mayBeReplaced()).isTrue();

        server.replicates(END, MARK + 100);
        assertThat(withoutDoubts(gateway).doubts.mayBeReplaced()).isFalse();
    }

    /** If only the second gateway started a generation, the first would deliver the new master's messages again. */
    @Test
    void theFirstOfSeveralGatewaysStartsAGenerationAlthoughItMissesNothing() throws Exception {
        firstMaster(CONTROLLER);
        Cluster one = gateway();
        Cluster other = gateway();
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, MARK);

        assertNewFrom(MARK, checked(one));
        broker(other).sawMessageAt(MARK + 500);
        assertNewFrom(MARK, checked(other));
    }

    @Test
    void tellsMastersWithTheSameBootTimeApart() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        server.reports(runtimeInfo(END, 1, RUNNING, END), CONTROLLER);
        epochs(0, 7_000);

        broker(gateway).moveTo(server.address().replace("127.0.0.1", "localhost"));

        assertNewFrom(7_000, checked(gateway));
    }

    @ParameterizedTest
    @ValueSource(longs = {7_000, MARK})
    void usesNoMessageThatASlaveHasStoredItself(long offset) throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        broker(gateway).listed(Map.of(1L, server.address()), false);
        byte[] own = message(BOOT, offset, Integer.parseInt(server.address().replaceFirst(".*:", "")));
        shows(own, RequestCode.PULL_MESSAGE, RequestCode.QUERY_MESSAGE, RequestCode.VIEW_MESSAGE_BY_ID);

        assertFails(gateway.calls().pullLatest(queueAt(gateway), 0, 1, 0), "of another master");
        assertFails(gateway.calls().keys().findCopy(broker(gateway), "t", "key"), "of another master");
        assertFails(gateway.calls().messageAt(broker(gateway), offset), "of another master");
    }

    @Test
    void usesNoMessageOfASlaveThatIsYoungerThanTheMarkWhileTheMasterRuns() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        broker(gateway).listed(Map.of(1L, server.address().replace("127.0.0.1", "localhost")), false);
        server.answers(RequestCode.GET_MAX_OFFSET, ping -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        long marked = broker(gateway).logState().markedMillis();
        shows(message(marked, 7_000, 1), RequestCode.PULL_MESSAGE);
        assertThat(done(gateway.calls().pullLatest(queueAt(gateway), 0, 1, 0)).messages())
                .hasSize(1);

        shows(message(marked + 1, 7_000, 1), RequestCode.PULL_MESSAGE);
        assertFails(gateway.calls().pullLatest(queueAt(gateway), 0, 1, 0), "of another master");
    }

    @Test
    void usesNoMessageOfASlaveThatTheRestartedMasterHasLost() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        newMaster(CONTROLLER, JUST_STARTED, END);
        epochs(0, 7_000);
        checked(gateway).listed(Map.of(1L, server.address().replace("127.0.0.1", "localhost")), false);

        for (byte[] kept : List.of(message(BOOT - 1, 6_900, 1), message(BOOT, 7_000, 1))) {
            shows(kept, RequestCode.PULL_MESSAGE);
            assertThat(done(gateway.calls().pullLatest(queueAt(gateway), 0, 1, 0))
                            .messages())
                    .hasSize(1);
        }

        shows(message(BOOT - 1, 7_000, 1), RequestCode.PULL_MESSAGE);
        assertFails(gateway.calls().pullLatest(queueAt(gateway), 0, 1, 0), "of another master");
    }

    @Test
    void usesNoMessageThatTheFormerMasterShowsAsASlave() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        broker(gateway).listed(Map.of(1L, server.address()), false);
        shows(message(BOOT, 7_000, 1), RequestCode.PULL_MESSAGE);

        assertFails(gateway.calls().pullLatest(queueAt(gateway), 0, 1, 0), "of another master");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFirstOfSeveralGatewaysStartsAGenerationAfterARestart(boolean hasNameServer) throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        newMaster("", JUST_STARTED, END - MARK);
        queue(BOOT - 1, 8_900, BOOT + 1, MARK);
        if (!hasNameServer) {
            server.answers(
                    RequestCode.GET_BROKER_CLUSTER_INFO, request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, ""));
        }

        assertNewFrom(MARK, checked(gateway));
    }

    @Test
    void waitsForTheTopicsOfARestartedMasterBecauseItsLastMessageMayBeTorn() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        Broker broker = broker(gateway);
        newMaster("", JUST_STARTED, END - MARK);
        queue(BOOT - 1, 8_900, BOOT + 1, MARK);
        server.lists(Map.of());

        broker.wasAway();
        done(gateway.commitLogs().refreshMark(broker));

        assertThat(broker.isSuspect()).isTrue();
        assertThat(broker.logGeneration()).isZero();
        server.lists(Map.of("broker-a", server.address()));
        assertNewFrom(MARK, checked(gateway));
    }

    @Test
    void letsNoSlaveSkipMessagesUnseen() throws Exception {
        firstMaster("");
        Cluster gateway = gateway();
        broker(gateway).listed(Map.of(1L, server.address()), false);
        server.answers(
                RequestCode.PULL_MESSAGE,
                request -> ScriptedServer.code(
                        ResponseCode.SYSTEM_ERROR,
                        "filter " + request.getExtFields().get("subscription")));

        assertFails(gateway.calls().pull(queueAt(gateway), new PullFilter("some", "TAG"), 0, 1, 0), "filter *");
    }

    @Test
    void readsAgainIfAGenerationBeginsDuringARead() throws Exception {
        Cluster gateway = beforeCheckOfCutLog();
        shows(message(BOOT, MARK, 1), RequestCode.QUERY_MESSAGE);

        assertFails(gateway.calls().keys().find(broker(gateway), "t", "key"), "former log");
        assertThat(done(gateway.calls().keys().find(broker(gateway), "t", "key")))
                .contains(CommitLogState.combine(1, MARK));
    }

    @Test
    void confirmsASendThatTheNewLogHas() throws Exception {
        assertThat(done(sendAcrossGeneration("key")).position()).isEqualTo(CommitLogState.combine(1, MARK));
    }

    @Test
    void confirmsNoSendThatWasLostWithTheFormerLog() throws Exception {
        assertFails(sendAcrossGeneration("lost"), "may have lost the message");
    }

    private CompletionStage<SendResponse> sendAcrossGeneration(String key) throws Exception {
        Cluster gateway = beforeCheckOfCutLog();
        server.storesAt(MARK);
        shows(message(BOOT, MARK, 1), RequestCode.VIEW_MESSAGE_BY_ID);
        SendCalls.Content content =
                new SendCalls.Content(Map.of(MessageProperties.UNIQUE_KEY, key), Payload.ofUtf8("x"));
        return gateway.calls().sends().send(queueAt(gateway), content, 20_000);
    }

    private Cluster beforeCheckOfCutLog() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        withoutDoubts(gateway);
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, 7_000);
        broker(gateway).wasAway();
        return gateway;
    }

    private void shows(byte[] message, int... requestCodes) {
        for (int code : requestCodes) {
            server.answers(code, request -> {
                RemotingCommand response = ScriptedServer.withFields(
                        ResponseCode.SUCCESS,
                        Map.of(
                                "suggestWhichBrokerId",
                                "0",
                                "nextBeginOffset",
                                "1",
                                "minOffset",
                                "0",
                                "maxOffset",
                                "1"));
                response.setBody(message);
                return response;
            });
        }
    }

    private static QueueAddress queueAt(Cluster gateway) {
        return new QueueAddress(broker(gateway), "t", 0);
    }

    private static void assertFails(CompletionStage<?> request, String text) {
        assertThat(request).failsWithin(20, SECONDS).withThrowableThat().withMessageContaining(text);
    }

    @Test
    void readsNoSlaveThatWasListedBeforeTheGeneration() throws Exception {
        firstMaster(CONTROLLER);
        Cluster one = gateway();
        Cluster other = gateway();
        broker(other).listed(Map.of(1L, server.address()), false);
        assertThat(broker(other).forPulls().isMaster()).isFalse();
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, 7_000);
        checked(one);

        done(other.commitLogs().adopt(broker(other)));

        assertThat(broker(other).forPulls().isMaster()).isTrue();
    }

    @Test
    void takesNoMessageOfALaterGenerationForDeleted() throws Exception {
        firstMaster(CONTROLLER);
        Cluster one = gateway();
        Cluster other = gateway();
        newMaster(CONTROLLER, RUNNING, END);
        epochs(0, 7_000);
        long position = checked(one).positionOf(8_000);
        shows(message(BOOT, 8_000, 1), RequestCode.VIEW_MESSAGE_BY_ID);

        assertFails(other.calls().messageAt(broker(other), position), "later log generation");
        Broker informed = done(other.brokerAt("broker-a", position));
        assertThat(done(other.calls().messageAt(informed, position))).isPresent();
    }

    @Test
    void takesNoCopyAtAReplacedMasterForTheMessageThatItHasLost() throws Exception {
        firstMaster(CONTROLLER);
        Cluster gateway = gateway();
        becomesSlave();
        shows(message(BOOT, 7_000, 1), RequestCode.VIEW_MESSAGE_BY_ID);

        assertFails(gateway.calls().messageAt(broker(gateway), 7_000), "from a former master");
    }

    private static void assertNewFrom(long offset, Broker broker) {
        assertThat(broker.positionOf(offset - 1)).isEqualTo(offset - 1);
        assertThat(broker.positionOf(offset)).isEqualTo(CommitLogState.combine(1, offset));
        assertThat(broker.mark()).isEqualTo(CommitLogState.combine(1, END));
    }

    private void firstMaster(String settings) {
        TopicList topics = new TopicList();
        topics.setTopicList(Set.of("t"));
        server.lists(Map.of("broker-a", server.address()))
                .answers(RequestCode.GET_TOPICS_BY_CLUSTER, request -> ScriptedServer.withBody(topics))
                .answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, ""))
                .reports(runtimeInfo(MARK, 1, RUNNING, MARK), settings);
        epochs(0);
    }

    private void newMaster(String settings, String uptime, long storedBytes) {
        server.reports(runtimeInfo(END, BOOT, uptime, storedBytes), settings + "\nbrokerId=0");
    }

    private static Map<String, String> runtimeInfo(long end, long bootMillis, String uptime, long storedBytes) {
        return Map.of(
                "commitLogMaxOffset", Long.toString(end),
                "bootTimestamp", Long.toString(bootMillis),
                "runtime", uptime,
                "putMessageSizeTotal", Long.toString(storedBytes));
    }

    private void becomesSlave() {
        server.reports(runtimeInfo(END, 1, RUNNING, END), CONTROLLER + "\nbrokerId=1");
        epochsOf(1, 0);
    }

    private void epochs(long... starts) {
        epochsOf(0, starts);
    }

    private void epochsOf(long brokerId, long... starts) {
        List<EpochEntry> entries = new ArrayList<>();
        for (long start : starts) {
            entries.add(new EpochEntry(entries.size() + 1, start));
        }
        EpochEntryCache epochs = new EpochEntryCache("cluster", "broker-a", brokerId, entries, END);
        server.answers(RequestCode.GET_BROKER_EPOCH_CACHE, request -> ScriptedServer.withBody(epochs));
    }

    /** The only queue has two messages. Like RocketMQ 4.9, the search by time returns the earlier one. */
    private void queue(long firstMillis, long firstOffset, long secondMillis, long secondOffset) throws Exception {
        queue(List.of(message(firstMillis, firstOffset, 1), message(secondMillis, secondOffset, 1)), secondMillis);
    }

    private void queue(List<byte[]> messages, long lastMillis) {
        TopicOffset offsets = new TopicOffset();
        offsets.setMaxOffset(messages.size());
        offsets.setLastUpdateTimestamp(lastMillis);
        TopicStatsTable table = new TopicStatsTable();
        table.getOffsetTable().put(new MessageQueue("t", "broker-a", 0), offsets);
        SearchOffsetResponseHeader found = new SearchOffsetResponseHeader();
        found.setOffset(0L);
        server.answers(RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.withBody(table))
                .answers(
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        request -> RemotingCommand.createResponseCommandWithHeader(ResponseCode.SUCCESS, found))
                .answers(RequestCode.PULL_MESSAGE, request -> {
                    RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
                    response.setBody(
                            messages.get(Integer.parseInt(request.getExtFields().get("queueOffset"))));
                    return response;
                });
    }

    private static byte[] message(long storedMillis, long commitLogOffset, int port) throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic("t");
        MessageAccessor.putProperty(message, MessageProperties.UNIQUE_KEY, "key");
        message.setBody(new byte[1]);
        message.setBornHost(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port));
        message.setStoreHost(message.getBornHost());
        message.setStoreTimestamp(storedMillis);
        message.setCommitLogOffset(commitLogOffset);
        return MessageDecoder.encode(message, false);
    }

    private Cluster gateway() throws Exception {
        Cluster cluster = TestClusters.of(
                List.of(server.address()), TestSettings.OPEN, bookmarks, scheduler, new CountingMeters());
        gateways.add(cluster);
        done(cluster.start(600_000));
        await().atMost(20, SECONDS)
                .pollDelay(Duration.ZERO)
                .until(() -> broker(cluster).isKnown());
        // The start has asked for the epochs. This follows that request, which must not see the next master.
        done(cluster.calls().admin().epochs(broker(cluster)));
        return cluster;
    }

    /** The gateway connects again, and asks until it has an answer. */
    private static Broker checked(Cluster gateway) {
        broker(gateway).wasAway();
        return withoutDoubts(gateway);
    }

    private static Broker checkedAfterSilence(Cluster gateway) {
        broker(gateway).doubts.wasSilent();
        return withoutDoubts(gateway);
    }

    private static Broker withoutDoubts(Cluster gateway) {
        Broker broker = broker(gateway);
        await().pollDelay(Duration.ZERO).atMost(60, SECONDS).until(() -> {
            done(gateway.commitLogs().refreshMark(broker));
            return !broker.isSuspect();
        });
        return broker;
    }

    private static Broker broker(Cluster gateway) {
        return Objects.requireNonNull(gateway.broker("broker-a"));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
