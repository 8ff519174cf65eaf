// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads by log position, with the responses of RocketMQ 5.5.1 and of its successor with access control. */
final class PositionReadTest {

    private static final String NONE = "-";

    private final ScriptedServer master = new ScriptedServer();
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
    private final Broker broker = new Broker(Host.system(), "broker-a", master.address(), null);
    private final List<String> named = new CopyOnWriteArrayList<>();
    private volatile boolean needsTopic = true;

    @BeforeEach
    void start() {
        Brokers.endsAt(broker, 9_000);
        hasMessagesOf("site");
    }

    @AfterEach
    void close() {
        client.close();
        master.close();
    }

    private void hasMessagesOf(String topic) {
        master.answers(RequestCode.VIEW_MESSAGE_BY_ID, request -> {
            Map<String, String> fields = request.getExtFields();
            String asked = fields.getOrDefault("topic", NONE);
            named.add(asked);
            if (asked.equals(NONE) ? needsTopic : !asked.equals(topic)) {
                return ScriptedServer.code(
                        ResponseCode.NO_PERMISSION,
                        asked.equals(NONE) ? "topic is null." : "The topic does not match the message");
            }
            RemotingCommand found = ScriptedServer.code(ResponseCode.SUCCESS, "");
            found.setBody(ScriptedServer.encoded(Long.parseLong(fields.get("offset")), 200, "key"));
            return found;
        });
    }

    private Optional<MessageExt> read(long position, String... topics) throws Exception {
        return calls.messageAt(broker, position, List.of(topics))
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }

    @Test
    void namesEachPlaceUntilTheBrokerHasTheMessageThere() throws Exception {
        assertThat(read(700, "%LMQ%site", "site", "MQTT_DEFAULT"))
                .map(MessageExt::getCommitLogOffset)
                .contains(700L);

        assertThat(named).containsExactly("%LMQ%site", "site");
        assertThat(broker.problems()).isEmpty();
    }

    @Test
    void takesAMessageForGoneIfANewMasterHasOneOfAnotherTopicThere() throws Exception {
        Brokers.endsAt(broker, 8_000);

        assertThat(read(broker.positionOf(8_500), "other")).isEmpty();

        assertThat(broker.problems()).isEmpty();
    }

    @Test
    void doesNotAskForAPositionThatIsLost() throws Exception {
        long lost = broker.positionOf(8_500);
        Brokers.endsAt(broker, 8_000);

        assertThat(read(lost, "site")).isEmpty();

        assertThat(named).isEmpty();
    }

    @Test
    void keepsAMessageAndTellsTheOperatorIfNoFailoverExplainsTheRefusal() throws Exception {
        Brokers.endsAt(broker, 8_000);

        assertThatThrownBy(() -> read(700, "other")).hasMessageContaining("does not match");

        assertThat(broker.problems())
                .singleElement()
                .matches(BrokerProblem::isError)
                .extracting(BrokerProblem::text)
                .asString()
                .contains("reads by log position: code 16, The topic does not match the message");

        assertThat(read(700, "site")).isPresent();
        assertThat(broker.problems()).as("after a read of another topic").hasSize(1);
        hasMessagesOf("other");
        assertThat(read(700, "other")).isPresent();
        assertThat(broker.problems()).isEmpty();
    }

    @Test
    void looksAtAMessageOfAnotherTopicIfTheBrokerShowsIt() throws Exception {
        needsTopic = false;

        assertThat(read(700, "other")).isPresent();

        assertThat(named).containsExactly("other", NONE);
    }

    @Test
    void findsNothingInASearchOfOtherTopics() {
        assertThat(calls.searchAt(broker, 700, List.of("a", "b"))
                        .toCompletableFuture()
                        .join())
                .isEmpty();

        assertThat(named).containsExactly("a", "b");
        assertThat(broker.problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"the topic[site] pulling message is forbidden", "queueId[7] is illegal, topic:[site]"})
    void doesNotReportASettingOfOneTopic(String remark) {
        master.answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, remark));

        assertThatThrownBy(calls.pull(new QueueAddress(broker, "site", 7), PullFilter.ALL, 0, 1, 0)
                        .toCompletableFuture()::join)
                .hasMessageContaining(remark);

        assertThat(broker.problems()).isEmpty();
    }

    @Test
    void reportsTheRefusalOfASlaveWhileTheMasterIsAway() {
        try (ScriptedServer slave = new ScriptedServer()) {
            slave.answers(
                    RequestCode.VIEW_MESSAGE_BY_ID,
                    request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, "no right"));
            Brokers.addSlave(broker, slave.address());
            Brokers.leaveOut(broker);

            assertThatThrownBy(() -> read(700, "site")).hasMessageContaining("no right");

            assertThat(broker.problems())
                    .map(BrokerProblem::detail)
                    .contains("at a slave, reads by log position: code 16, no right");
            Brokers.useAgain(broker);
            assertThat(broker.problems()).isEmpty();
        }
    }

    @Test
    void leavesARefusedReadWithoutATopicToItsCaller() {
        assertThatThrownBy(() -> read(700)).hasMessageContaining("topic is null");

        assertThat(broker.problems()).isEmpty();
    }

    @Test
    void reportsEachKindOfReadThatIsRefused() {
        QueueAddress queue = QueueAddress.ofLightQueue(broker, "%LMQ%site");
        master.answers(
                RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, "a new\nrule"));
        master.answers(
                RequestCode.QUERY_MESSAGE,
                request -> ScriptedServer.code(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "removed"));
        master.answers(RequestCode.GET_MAX_OFFSET, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "later"));

        assertThatThrownBy(calls.pull(queue, PullFilter.ALL, 0, 1, 0).toCompletableFuture()::join)
                .hasMessageContaining("rule");
        assertThatThrownBy(calls.keys().find(broker, "site", "key").toCompletableFuture()::join)
                .hasMessageContaining("removed");
        assertThatThrownBy(calls.maxOffset(queue).toCompletableFuture()::join).hasMessageContaining("later");

        assertThat(broker.problems())
                .containsExactly(new BrokerProblem(
                        "broker-a",
                        master.address(),
                        Cause.REFUSES_READS,
                        "pulls: code 16, a new rule; searches by key: code 3, removed"));
    }
}
