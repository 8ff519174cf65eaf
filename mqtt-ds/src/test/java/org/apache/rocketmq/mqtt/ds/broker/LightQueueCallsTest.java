// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.LaggingRoutes;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.mqtt.ds.broker.trial.TrialCalls;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.capability.SendSupport;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests about light queues, with the responses of RocketMQ 4.9.7 and 5.5.0. */
final class LightQueueCallsTest {

    private static final String QUEUE = "%LMQ%a%b";

    private final ScriptedServer master = new ScriptedServer();
    private final ScriptedServer slave = new ScriptedServer();
    private final AsyncRemotingClient client = new AsyncRemotingClient(
            Host.system(), Network.system(), List.of(master.address()), TestSettings.OPEN.credentials(), address -> {});
    private final BrokerCalls calls = new BrokerCalls(
            new BrokerConnections(
                    client,
                    client,
                    broker -> CompletableFuture.completedStage(null),
                    Brokers.unavailable(),
                    new CountingMeters()),
            TestClusters.NO_HOOKS);
    private final LaggingRoutes runs = new LaggingRoutes(new InMemoryRoutes());
    private final Broker broker = new Broker(Host.system(), "broker-a", master.address(), null);

    @BeforeEach
    void start() {
        broker.listed(Map.of(0L, master.address(), 1L, slave.address()), true);
    }

    @AfterEach
    void close() {
        client.close();
        master.close();
        slave.close();
    }

    @ParameterizedTest
    @CsvSource({
        ResponseCode.SUCCESS + ",Index 0 of 0@%LMQ%a%b is not exist!",
        ResponseCode.SYSTEM_ERROR + ",java.lang.NullPointerException: Cannot invoke CqUnit.getQueueOffset()", // RocksDB
    })
    void findsTheEndOfAQueueWithExpiredMessages(int code, String remark) throws Exception {
        master.answers(RequestCode.QUERY_CONSUME_QUEUE, request -> ScriptedServer.code(code, remark));
        master.answers(RequestCode.GET_MAX_OFFSET, request -> {
            RemotingCommand end = RemotingCommand.createResponseCommand(GetMaxOffsetResponseHeader.class);
            end.setCode(ResponseCode.SUCCESS);
            ((GetMaxOffsetResponseHeader) end.readCustomHeader()).setOffset(1_234L);
            return end;
        });
        assertThat(done(calls.maxOffsetIfExists(QueueAddress.ofLightQueue(broker, QUEUE))))
                .contains(1_234L);
    }

    @Test
    void doesNotTakeAFailureOfTheBrokerForAMissingMessage() throws Exception {
        master.answers(
                RequestCode.VIEW_MESSAGE_BY_ID,
                request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "java.lang.OutOfMemoryError"));
        assertThatThrownBy(() -> done(calls.messageAt(broker, 7))).hasMessageContaining("OutOfMemoryError");
        master.answers(
                RequestCode.VIEW_MESSAGE_BY_ID,
                request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "can not find message by the offset, 7"));
        assertThat(done(calls.messageAt(broker, 7))).isEmpty();
    }

    @Test
    void doesNotCreateAMissingQueueByAsking() throws Exception {
        master.answers(
                RequestCode.QUERY_CONSUME_QUEUE,
                request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "0@" + QUEUE + " is not exist!"));
        assertThat(done(calls.maxOffsetIfExists(QueueAddress.ofLightQueue(broker, QUEUE))))
                .isEmpty();
        assertThat(master.asked()).containsExactly(RequestCode.QUERY_CONSUME_QUEUE);
    }

    @Test
    void doesNotCreateAMissingQueueOfRocketMq49ToReadIt() throws Exception {
        broker.capabilities.update(
                before -> new BrokerCapabilities("4.9.7", List.of(), true, true, false, SendSupport.UNKNOWN));
        master.answers(
                RequestCode.QUERY_CONSUME_QUEUE,
                request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "0@" + QUEUE + " is not exist!"));
        QueueAddress queue = QueueAddress.ofLightQueue(broker, QUEUE);
        assertThat(done(new QueueOffsetSearch(calls, queue, 100).run()).isAtEnd())
                .isTrue();
        assertThat(master.asked()).containsExactly(RequestCode.QUERY_CONSUME_QUEUE);
    }

    @Test
    void takesTheEndForASearchOnlyFromTheMaster() {
        Brokers.leaveOut(broker);
        lacksQueues(slave);
        master.answers(RequestCode.GET_MAX_OFFSET, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"))
                .answers(
                        RequestCode.QUERY_CONSUME_QUEUE,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"));

        assertThatThrownBy(
                        () -> done(new QueueOffsetSearch(calls, QueueAddress.ofLightQueue(broker, QUEUE), 100).run()))
                .hasMessageContaining("busy");
    }

    @Test
    void takesNoMessageThatASlaveLacksForALaterOne() {
        Brokers.leaveOut(broker);
        slave.hasEmptyQueues();

        assertThatThrownBy(() ->
                        done(new QueueOffsetSearch(calls, QueueAddress.ofLightQueue(broker, QUEUE), 100).runBefore(1)))
                .hasMessageContaining("ends at 0 at a slave");
    }

    @Test
    void doesNotCreateAMissingQueueAtASlave() throws Exception {
        Brokers.leaveOut(broker);
        lacksQueues(slave);
        QueueAddress queue = QueueAddress.ofLightQueue(broker, QUEUE);

        assertThat(done(calls.readableEnd(queue))).isZero();
        assertThat(slave.asked()).containsExactly(RequestCode.QUERY_CONSUME_QUEUE);

        slave.queuesEndAt(7)
                .answers(
                        RequestCode.QUERY_CONSUME_QUEUE,
                        request -> ScriptedServer.code(ResponseCode.SUCCESS, "Index 0 of 0@%LMQ%a%b is not exist!"));
        assertThat(done(calls.readableEnd(queue)))
                .as("its first message has expired")
                .isEqualTo(7);
        assertThat(master.asked()).isEmpty();
    }

    @Test
    void asksForTheEndsOfAQueueAndItsBucketWhereItPullsThem() throws Exception {
        Brokers.leaveOut(broker);
        broker.replicas.refused(new Replica(1, slave.address()));
        master.hasEmptyQueues();
        lacksQueues(slave);
        LightQueue queue = lightQueue();
        doubtThatBucketsAreUnused();

        assertThat(done(queue.locate(100)).isAtEnd()).isTrue();
        assertThat(done(queue.pull(0, 1)).outcome()).isEqualTo(PullResponse.Outcome.NOTHING_NEW);
        done(calls.pullLatest(queue.parts().get(0), 0, 1, 0)); // as for a queue with entries

        assertThat(master.asked()).contains(RequestCode.GET_MAX_OFFSET, RequestCode.PULL_MESSAGE);
        assertThat(slave.asked()).isEmpty();
    }

    @Test
    void remembersARefusedQueueWhileTheBrokerServesOthers() throws Exception {
        master.answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, "denied"));
        assertThatThrownBy(() -> done(calls.pullLatest(QueueAddress.ofLightQueue(broker, QUEUE), 0, 1, 0)))
                .hasMessageContaining("denied");

        master.hasEmptyQueues();
        done(calls.pullLatest(QueueAddress.ofLightQueue(broker, "%LMQ%other"), 0, 1, 0));

        assertThat(broker.refusesPulls()).as("delays a change of brokers").isFalse();
        assertThat(broker.refusesSomePulls()).as("ends the wait at a cut").isTrue();
    }

    @Test
    void noticesThatAQueueWasDeletedSinceItWasReadWithoutItsBucket() throws Exception {
        master.hasEmptyQueues().queuesEndAt(2);
        LightQueue queue = lightQueue();
        assertThat(done(queue.locate(0)).end()).isEqualTo(2);
        doubtThatBucketsAreUnused();
        master.answers(
                RequestCode.GET_MAX_OFFSET,
                request -> ScriptedServer.withFields(
                        ResponseCode.SUCCESS,
                        Map.of("offset", QUEUE.equals(request.getExtFields().get("topic")) ? "0" : "2")));
        master.asked().clear();

        PullResponse pulled = done(queue.pull(2, 1));

        assertThat(pulled.outcome()).isEqualTo(PullResponse.Outcome.OFFSET_MOVED);
        assertThat(pulled.next()).isZero();
        assertThat(master.asked()).doesNotContain(RequestCode.PULL_MESSAGE);
    }

    private LightQueue lightQueue() {
        runs.run = 1;
        BucketUse buckets =
                new BucketUse(new InMemoryMetadata(new InMemoryRoutes()), "n", runs, null, new DelayedTasks());
        buckets.poll();
        return new LightQueue(calls, buckets, broker, new QueueName(QUEUE), (queue, offset, response) -> {});
    }

    private void doubtThatBucketsAreUnused() {
        runs.hasAllFilters = false;
    }

    private static void lacksQueues(ScriptedServer server) {
        server.queuesEndAt(0)
                .answers(
                        RequestCode.QUERY_CONSUME_QUEUE,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "0@" + QUEUE + " is not exist!"));
    }

    /** The response of RocketMQ 5.5.0 with timerWheelEnable=false. Its text depends on the Java version. */
    @ParameterizedTest
    @NullSource
    @ValueSource(
            strings =
                    "Cannot invoke \"org.apache.rocketmq.store.timer.TimerMessageStore.getTimerMetrics()\" because the return value of"
                            + " \"org.apache.rocketmq.store.MessageStore.getTimerMessageStore()\" is null")
    void acceptsTheErrorOfABrokerWithoutTimerAfterADelete(@Nullable String remark) {
        assertThat(TrialCalls.isDeleted(RemotingCommand.createResponseCommand(ResponseCode.SYSTEM_ERROR, remark)))
                .isTrue();
    }

    @Test
    void doesNotRetryWhenRocketMq49DeniesAccess() {
        master.answers(
                RequestCode.GET_MAX_OFFSET,
                request -> ScriptedServer.code(
                        ResponseCode.SYSTEM_ERROR,
                        "org.apache.rocketmq.acl.common.AclException: No default permission for topic:" + QUEUE));
        assertThatThrownBy(() -> done(calls.maxOffset(QueueAddress.ofLightQueue(broker, QUEUE))))
                .cause()
                .isInstanceOfSatisfying(
                        GatewayException.class,
                        fault -> assertThat(fault.category()).isEqualTo(Category.REFUSED));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
