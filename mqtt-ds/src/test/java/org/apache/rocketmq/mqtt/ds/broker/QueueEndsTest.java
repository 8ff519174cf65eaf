// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.capability.SendSupport;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.ConsumeStats;
import org.apache.rocketmq.remoting.protocol.admin.OffsetWrapper;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each queue ends at the number in its name. */
final class QueueEndsTest {

    private static final int QUEUES = 200;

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

    @BeforeEach
    void start() {
        broker.listed(Map.of(0L, master.address()), true);
        broker.capabilities.update(
                before -> new BrokerCapabilities("5.5.0", List.of(), true, true, false, SendSupport.UNKNOWN));
        master.answers(RequestCode.GET_MAX_OFFSET, request -> {
            GetMaxOffsetResponseHeader end = new GetMaxOffsetResponseHeader();
            end.setOffset(endOf(String.valueOf(request.getExtFields().get("topic"))));
            return RemotingCommand.createResponseCommandWithHeader(ResponseCode.SUCCESS, end);
        });
    }

    @AfterEach
    void close() {
        client.close();
        master.close();
    }

    private static long endOf(String queue) {
        return Long.parseLong(queue.substring(queue.lastIndexOf('%') + 1));
    }

    private void tellsEndsOf(Predicate<String> isTold) {
        master.answers(RequestCode.GET_CONSUME_STATS, request -> {
            ConsumeStats stats = new ConsumeStats();
            for (String name :
                    String.valueOf(request.getExtFields().get("topicList")).split(";", -1)) {
                if (isTold.test(name)) {
                    OffsetWrapper offsets = new OffsetWrapper();
                    offsets.setBrokerOffset(endOf(name));
                    stats.getOffsetTable().put(new MessageQueue(name, broker.name(), 0), offsets);
                }
            }
            return ScriptedServer.withBody(stats);
        });
    }

    /** Asks on the client's thread, so that no request begins in between. */
    private void assertTellsAllEnds(String prefix) throws Exception {
        List<CompletableFuture<Long>> ends = client.loop()
                .submit(() -> LongStream.range(0, QUEUES)
                        .mapToObj(i -> calls.readableEnd(QueueAddress.ofLightQueue(broker, prefix + i))
                                .toCompletableFuture())
                        .toList())
                .get(20, SECONDS);
        for (int i = 0; i < QUEUES; i++) {
            assertThat(ends.get(i).get(20, SECONDS)).isEqualTo(i);
        }
    }

    private long asked(int code) {
        return master.asked().stream().filter(each -> each == code).count();
    }

    @Test
    void manyQuestionsShareARequest() throws Exception {
        tellsEndsOf(name -> true);

        assertTellsAllEnds("%LMQ%a\"{$ref}%");

        assertThat(asked(RequestCode.GET_CONSUME_STATS)).isOne();
        assertThat(asked(RequestCode.GET_MAX_OFFSET)).isBetween(1L, 2L * QueueEnds.SINGLE_PER_SECOND);
    }

    @Test
    void aMissingNameIsNotTakenForAnEmptyQueue() throws Exception {
        tellsEndsOf(name -> endOf(name) % 2 == 0);

        assertTellsAllEnds("%LMQ%a%");
    }

    @Test
    void aNameWithTheSeparatorIsAskedAlone() throws Exception {
        assertTellsAllEnds("%LMQ%a;b%");

        assertThat(asked(RequestCode.GET_CONSUME_STATS)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.NO_PERMISSION, ResponseCode.REQUEST_CODE_NOT_SUPPORTED})
    void asksSinglyAfterARefusal(int code) throws Exception {
        master.answers(RequestCode.GET_CONSUME_STATS, request -> ScriptedServer.code(code, "no"));

        assertTellsAllEnds("%LMQ%a%");
        assertTellsAllEnds("%LMQ%a%");

        assertThat(asked(RequestCode.GET_CONSUME_STATS)).isOne();
    }

    @Test
    void sharesAgainAfterABusyBroker() throws Exception {
        master.answers(RequestCode.GET_CONSUME_STATS, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"));
        assertTellsAllEnds("%LMQ%a%");

        tellsEndsOf(name -> true);
        assertTellsAllEnds("%LMQ%a%");

        assertThat(asked(RequestCode.GET_CONSUME_STATS)).isEqualTo(2);
    }
}
