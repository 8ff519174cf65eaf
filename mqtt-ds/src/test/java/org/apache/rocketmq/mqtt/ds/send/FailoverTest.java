// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TrialSends;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages that are on their way while a broker gets another master. Each message takes 100 bytes of the log. */
final class FailoverTest {

    private static final TopicFilter FILTER = new TopicFilter("a/#");
    private static final String QUEUE = LmqNames.of(FILTER).value();
    private static final long START = 5_000;
    /** The send has failed for good, but the message may be stored. */
    private static final int CODE_OF_A_PLUG_IN = 999;

    private final ScriptedServer names = new ScriptedServer();
    private final List<Long> announced = new CopyOnWriteArrayList<>();
    private final Master first = new Master();
    private final Master second = new Master();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private Cluster cluster = TestClusters.of(
            List.of(names.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        first.server.close();
        second.server.close();
        scheduler.close();
    }

    /** A master that is cut off from its controller goes on storing messages, which the new master never gets. */
    @Test
    void sendsAMessageAgainThatOnlyTheFormerMasterHasAcknowledged() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()));
        first.beforeAnswer = () -> failOver(START);

        done(store.append(message(0, Qos.AT_LEAST_ONCE)));

        assertThat(second.stored).hasSize(1);
        assertThat(meters.count("mqtt_broker_outages")).isZero();
    }

    /** The name server still lists it, and it has just answered a probe as the master. */
    @Test
    void sendsAMessageAgainThatASuspendedMasterHasConfirmedWhileItBecameASlave() throws Exception {
        LmqMessageStore store = startAfterSilenceOfTheMaster();
        first.beforeAnswer = this::becomeSlave;

        done(store.append(message(0, Qos.AT_LEAST_ONCE)));

        assertThat(second.stored).hasSize(1);
    }

    @Test
    void asksForTheRoleAfterEachSendIfMessagesHaveToReachASlave() throws Exception {
        cluster.close();
        cluster = TestClusters.withTrials(
                names.address(),
                new TrialSends(broker -> null, 3_000, true),
                new InMemoryMetadata(routes),
                scheduler,
                meters);
        startWithController();
        first.beforeAnswer = this::becomeSlave;

        SendCalls.Content content = new SendCalls.Content(Map.of("a", "b"), Payload.ofUtf8("x"));
        assertThatThrownBy(() -> done(cluster.calls().sends().send(new QueueAddress(broker(), "a", 0), content, 3_000)))
                .hasMessageContaining("former master");
    }

    @Test
    void usesNoOffsetOfASuspendedMasterThatBecomesASlave() throws Exception {
        startAfterSilenceOfTheMaster();

        assertThatThrownBy(() -> done(pullWhile(this::becomeSlave))).hasMessageContaining("former master");
    }

    @Test
    void sendsAMessageOnceToAMasterThatWasOnlySlow() throws Exception {
        LmqMessageStore store = startAfterSilenceOfTheMaster();

        done(store.append(message(0, Qos.AT_LEAST_ONCE)));

        assertThat(first.stored).hasSize(1);
    }

    @Test
    void doesNotAcknowledgeWhatTheSlavesOfAControllerHaveNotConfirmed() throws Exception {
        first.server.reports(
                Map.of("commitLogMaxOffset", Long.toString(START), "bootTimestamp", "1"),
                "enableControllerMode=true\nallAckInSyncStateSet=true\nenableLmq=true\nenableMultiDispatch=true");
        first.server.answers(
                RequestCode.GET_BROKER_EPOCH_CACHE, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        LmqMessageStore store = start(new TestSettings(names.address()));
        await().atMost(20, SECONDS).until(() -> broker().capabilities().indexesAfterSlaves());
        first.code = ResponseCode.FLUSH_SLAVE_TIMEOUT;
        first.beforeAnswer = () -> first.code = ResponseCode.SUCCESS;

        done(store.append(message(0, Qos.AT_LEAST_ONCE)));

        assertThat(first.stored).hasSize(2);
    }

    @Test
    void passesMessagesOfServicesOnWhileTheMasterHasNoSlaveToWaitFor() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()).awaitingSlave());
        CompletionStage<Void> ofDevice = store.append(message(0, Qos.AT_LEAST_ONCE));
        await().atMost(20, SECONDS).until(() -> first.stored.size() == 1);
        Message ofService = new Message(new TopicName("a/1"), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, false, null);

        done(store.dispatch(ofService, List.of(new QueueName(QUEUE)), "one", false, () -> true));
        done(store.dispatch(ofService, List.of(new QueueName(QUEUE)), "two", false, () -> true));

        assertThat(first.stored).hasSize(3);
        assertThat(ofDevice.toCompletableFuture()).isNotDone();
    }

    @Test
    void usesNoOffsetOfTheFormerMaster() throws Exception {
        start(new TestSettings(names.address()));

        assertThatThrownBy(() -> done(pullWhile(() -> failOver(START)))).hasMessageContaining("former master");
    }

    /** Its offsets could point into other messages, which a broker answers with an error, for ever. */
    @Test
    void storesCopiesInsteadOfAReferenceToMessagesThatTheNewMasterLacks() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()));
        first.insteadOfReference = () -> failOver(START + 100);

        done(burst(store, Qos.AT_LEAST_ONCE, Qos.AT_LEAST_ONCE, Qos.AT_LEAST_ONCE));

        assertThat(second.references()).isEmpty();
        assertThat(second.stored)
                .allMatch(copy -> MessageCodec.queueNames(copy).contains(QUEUE))
                .extracting(MessageCodec::topicOf)
                .containsExactly(new TopicName("a/1"), new TopicName("a/2"), new TopicName("a/3"));
    }

    @Test
    void noMessageOfABurstOvertakesOneThatItsClientSendsAgain_MQTT_4_6_0_5() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()));
        AtomicBoolean isConnected = new AtomicBoolean(true);
        Message refused = message(1, Qos.EXACTLY_ONCE);
        first.refuses =
                message -> refused.topic().equals(MessageCodec.topicOf(message)) && isConnected.getAndSet(false);
        first.mayAnswer = new CompletableFuture<>();
        CompletionStage<Void> before = store.append(message(0, Qos.AT_LEAST_ONCE));
        await().atMost(20, SECONDS).until(() -> first.server.asked().contains(RequestCode.SEND_MESSAGE_V2));

        List<CompletionStage<Void>> burst = List.of(
                store.appendOnce(refused, "key", false, new OfConnection(isConnected::get)),
                store.append(message(2, Qos.AT_LEAST_ONCE)),
                store.append(message(3, Qos.AT_LEAST_ONCE)));
        first.mayAnswer.complete(null);

        done(before);
        burst.forEach(each -> assertThatThrownBy(() -> done(each)).hasMessageContaining("system busy"));
        assertThat(first.references()).isEmpty();
    }

    @Test
    void theMessagesOfABurstNameItsReference() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()));

        done(burst(store, Qos.AT_LEAST_ONCE, Qos.AT_LEAST_ONCE, Qos.AT_LEAST_ONCE));

        assertThat(first.stored.subList(1, 4))
                .extracting(Reference::idIn)
                .containsOnly(first.references().get(0).id());
    }

    @Test
    void aMessageOfQos0GetsNoCopyIfItsReferenceMayBeStored_MQTT_4_3_1_1() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()));
        first.codeOfReference = CODE_OF_A_PLUG_IN;

        CompletionStage<Void> all = burst(store, Qos.AT_LEAST_ONCE, Qos.AT_MOST_ONCE, Qos.AT_LEAST_ONCE);

        assertThatThrownBy(() -> done(all)).hasMessageContaining("has not added the message");
        assertThat(first.stored)
                .filteredOn(entry -> Reference.sizeOf(entry) == 0
                        && MessageCodec.queueNames(entry).contains(QUEUE))
                .extracting(entry -> String.valueOf(MessageCodec.topicOf(entry)))
                .containsExactly("a/0", "a/1", "a/3");
    }

    @Test
    void readersLookForAReferenceThatMayBeStored() throws Exception {
        LmqMessageStore store = start(new TestSettings(names.address()));
        first.codeOfReference = CODE_OF_A_PLUG_IN;

        CompletionStage<Void> all = burst(store, Qos.AT_MOST_ONCE, Qos.AT_MOST_ONCE, Qos.AT_MOST_ONCE);

        assertThatThrownBy(() -> done(all)).hasMessageContaining("has not added the message");
        assertThat(announced).containsExactly(START, ArrivalListener.UNKNOWN);
    }

    /** DLedger has no replication status, and indexes only what a majority has. */
    @Test
    void waitsForNoSlaveOfDLedgerIfTheMessageIsFound() throws Exception {
        first.server
                .reports(
                        Map.of("commitLogMaxOffset", "5000", "bootTimestamp", "1", "brokerVersionDesc", "V5_5_0"),
                        "enableDLegerCommitLog=true\ndLegerPeers=n0-a:1;n1-b:1;n2-c:1")
                .answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, ""))
                .answers(
                        RequestCode.GET_TOPIC_CONFIG,
                        request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"))
                .answers(
                        RequestCode.GET_BROKER_HA_STATUS,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "Can not get HARuntimeInfo"));
        LmqMessageStore store = start(new TestSettings(names.address()).awaitingSlave());
        routes.remove(FILTER);
        done(store.appendOnce(message(0, Qos.EXACTLY_ONCE), "key", false, () -> true));
        RemotingCommand found = ScriptedServer.code(ResponseCode.SUCCESS, "");
        found.setBody(MessageDecoder.encode(first.stored.get(0), false));
        first.server.answers(RequestCode.QUERY_MESSAGE, request -> found);

        done(store.appendOnce(message(0, Qos.EXACTLY_ONCE), "key", true, () -> true));

        assertThat(first.stored).hasSize(1);
    }

    /** The messages gather behind the one to {@code a/0}. */
    private CompletionStage<Void> burst(LmqMessageStore store, Qos... levels) {
        first.mayAnswer = new CompletableFuture<>();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        all.add(store.append(message(0, Qos.AT_LEAST_ONCE)).toCompletableFuture());
        await().pollDelay(Duration.ZERO)
                .atMost(20, SECONDS)
                .until(() -> first.server.asked().contains(RequestCode.SEND_MESSAGE_V2));
        for (Qos qos : levels) {
            all.add(store.append(message(all.size(), qos)).toCompletableFuture());
        }
        cluster.calls().sends().loop().execute(() -> first.mayAnswer.complete(null)); // when the sequence has them all
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    private CompletionStage<?> pullWhile(Runnable change) {
        first.server.answers(RequestCode.PULL_MESSAGE, request -> {
            change.run();
            RemotingCommand passed = ScriptedServer.code(ResponseCode.PULL_RETRY_IMMEDIATELY, "");
            Map.of("suggestWhichBrokerId", "0", "nextBeginOffset", "9", "minOffset", "0", "maxOffset", "9")
                    .forEach(passed::addExtField);
            return passed;
        });
        return cluster.calls().pull(new QueueAddress(broker(), "a", 0), PullFilter.ALL, 0, 1, 5_000);
    }

    private LmqMessageStore startWithController() throws Exception {
        first.server
                .reports(
                        Map.of("commitLogMaxOffset", "5000", "bootTimestamp", "1", "brokerVersionDesc", "V5_5_0"),
                        "enableControllerMode=true\nallAckInSyncStateSet=true\nenableLmq=true\nenableMultiDispatch=true")
                .answers(
                        RequestCode.GET_TOPIC_CONFIG,
                        request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"))
                .isFirstMaster()
                .replicates(START + 100, START + 100);
        return start(new TestSettings(names.address()));
    }

    private LmqMessageStore startAfterSilenceOfTheMaster() throws Exception {
        LmqMessageStore store = startWithController();
        Brokers.wasSilent(broker());
        done(cluster.commitLogs().refreshMark(broker()));
        return store;
    }

    /** The gateway learns of the new master only after it has asked the former one for its role. */
    private void becomeSlave() {
        first.server.replicates(0, 0).answers(RequestCode.GET_BROKER_CONFIG, request -> {
            failOver(START);
            return ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "");
        });
    }

    private void failOver(long end) {
        second.endsAt(end);
        list(second);
        Brokers.moveTo(broker(), second.server.address());
    }

    private void list(Master master) {
        Map<String, String> masters = Map.of("broker-a", master.server.address());
        names.lists(masters).routes(masters);
    }

    private LmqMessageStore start(TestSettings settings) throws Exception {
        routes.add(FILTER);
        list(first);
        done(cluster.start(600_000));
        await().pollDelay(Duration.ZERO).atMost(20, SECONDS).until(broker()::isKnown);
        return new LmqMessageStore(
                settings.build().forSending(),
                cluster,
                new LmqMessageStore.Directories(
                        new ParentTopics("default", Set.of(), Set.of(), () -> true),
                        new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of(), meters),
                        new QueueDirectory(routes, false, () -> true),
                        Buckets.inOwnQueues(),
                        new RecentBursts(),
                        new SingleNode("alone"),
                        new NoPeers()),
                scheduler,
                new PauseDetector(),
                (queue, at, position, content, source) -> announced.add(position),
                Tracer.NONE,
                meters);
    }

    private Broker broker() {
        return Objects.requireNonNull(cluster.broker("broker-a"));
    }

    private static Message message(int number, Qos qos) {
        return new Message(new TopicName("a/" + number), Payload.ofUtf8("x"), qos, false, new ClientId("device"));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }

    record OfConnection(BooleanSupplier isConnected) implements PublishStore.Attempt {
        @Override
        public String key() {
            return "key";
        }

        @Override
        public boolean mayBeStored() {
            return false;
        }

        @Override
        public long receivedAt() {
            return 0;
        }

        @Override
        public boolean getAsBoolean() {
            return isConnected.getAsBoolean();
        }
    }

    private static final class Master {
        final ScriptedServer server = new ScriptedServer()
                .hasEmptyQueues()
                .answers(RequestCode.GET_BROKER_CONFIG, request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, ""));
        final List<MessageExt> stored = new CopyOnWriteArrayList<>();
        final AtomicLong end = new AtomicLong();
        volatile CompletableFuture<Void> mayAnswer = CompletableFuture.completedFuture(null);
        volatile Runnable beforeAnswer = () -> {};
        volatile @Nullable Runnable insteadOfReference;
        volatile Predicate<MessageExt> refuses = message -> false;
        volatile int code = ResponseCode.SUCCESS;
        volatile int codeOfReference = ResponseCode.SUCCESS;

        Master() {
            endsAt(START);
            server.answers(RequestCode.SEND_MESSAGE_V2, request -> {
                mayAnswer.join();
                RemotingCommand response = store(request);
                beforeAnswer.run();
                return response;
            });
        }

        void endsAt(long offset) {
            end.set(offset);
            server.endsAt(offset);
        }

        private RemotingCommand store(RemotingCommand request) {
            MessageExt message = new MessageExt();
            message.setTopic(request.getExtFields().get("b"));
            message.setBody(request.getBody());
            message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
            message.setStoreHost(message.getBornHost());
            MessageAccessor.setProperties(
                    message,
                    MessageDecoder.string2messageProperties(
                            request.getExtFields().get("i")));
            if (refuses.test(message)) {
                return ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "[REJECTREQUEST]system busy");
            }
            Runnable instead = insteadOfReference;
            if (instead != null && Reference.sizeOf(message) > 0) {
                instead.run();
                return ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "[REJECTREQUEST]system busy");
            }
            message.setCommitLogOffset(end.getAndAdd(100));
            stored.add(message);
            RemotingCommand response = ScriptedServer.code(Reference.sizeOf(message) > 0 ? codeOfReference : code, "");
            response.addExtField("msgId", String.format("7F00000100002A9F%016X", message.getCommitLogOffset()));
            return response;
        }

        List<Reference> references() {
            return stored.stream()
                    .map(Reference::decode)
                    .filter(Objects::nonNull)
                    .toList();
        }
    }
}
