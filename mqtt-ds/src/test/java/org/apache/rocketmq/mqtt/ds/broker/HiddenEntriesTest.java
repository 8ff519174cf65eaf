// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.fetch.HiddenEntries;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The broker has deleted its log before offset 1,000. A light queue has the entries 2 to 5, but shows them only from 5 on. */
final class HiddenEntriesTest {

    private static final String QUEUE = "%LMQ%t%";
    private static final long START = 5;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer();
    private final Bookmarks metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final Cluster cluster =
            TestClusters.of(List.of(server.address()), TestSettings.OPEN, metadata, scheduler, new CountingMeters());

    /** The messages of the topic, by the offsets that they have got in the light queue. */
    private volatile List<Long> inTopic = List.of(2L, 3L, 4L, START);

    private volatile long storedAtMillis;
    private QueueAddress queue;

    @BeforeEach
    void start() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .routes(Map.of("broker-a", server.address()))
                .reports(
                        Map.of(
                                "commitLogMinOffset", "1000",
                                "commitLogMaxOffset", "100000000",
                                "bootTimestamp", "1000",
                                "brokerVersionDesc", "V5_4_0"),
                        "brokerId=0\nenableLmq=true\nenableMultiDispatch=true\nstoreType=defaultRocksDB\n")
                .answers(RequestCode.QUERY_CONSUME_QUEUE, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""))
                .answers(
                        RequestCode.GET_MAX_OFFSET,
                        request -> ScriptedServer.withFields(
                                ResponseCode.SUCCESS, Map.of("offset", Long.toString(endOf(request)))))
                .answers(
                        RequestCode.GET_TOPIC_CONFIG,
                        request -> ScriptedServer.code(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ""))
                .answers(RequestCode.PULL_MESSAGE, this::pull)
                .storesAt(10_000_000)
                .showsMarkerAt(10_000_000)
                .answers(
                        RequestCode.VIEW_MESSAGE_BY_ID,
                        request -> with(
                                ScriptedServer.code(ResponseCode.SUCCESS, ""),
                                numberIn(request, "offset") / logOffsetOf(1)));
        done(cluster.start(600_000));
        queue = QueueAddress.ofLightQueue(Objects.requireNonNull(cluster.broker("broker-a")), QUEUE);
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void aStartBehindAnEarlierEndIsRepairedAtEachGateway() throws Exception {
        HiddenEntries other = newGateway();
        assertThat(read(other, 2, START + 1).next()).as("without a sign").isEqualTo(START);

        HiddenEntries causing = newGateway();
        assertThat(read(causing, 0, 3).next()).isEqualTo(2);
        done(other.refresh());

        for (long offset = 2; offset < START; offset++) {
            PullResponse repaired = read(other, offset, START + 1);
            assertThat(repaired.messages())
                    .extracting(MessageExt::getCommitLogOffset)
                    .containsExactly(logOffsetOf(offset));
            assertThat(repaired.next()).isEqualTo(offset + 1);
        }
    }

    @Test
    void aYoungStartIsRepairedWithoutAReport() throws Exception {
        storedAtMillis = cluster.host().millis();

        assertThat(read(newGateway(), 2, START + 1).messages())
                .extracting(MessageExt::getCommitLogOffset)
                .containsExactly(logOffsetOf(2));
    }

    @Test
    void entriesThatHaveExpiredAreSkipped() throws Exception {
        inTopic = List.of(START);

        PullResponse answer = read(newGateway(), 2, 0);

        assertThat(answer.outcome()).isEqualTo(PullResponse.Outcome.OFFSET_MOVED);
        assertThat(answer.next()).isEqualTo(START);
        assertThat(done(metadata.load("hidden/"))).isEmpty();
    }

    private HiddenEntries newGateway() {
        return new HiddenEntries(cluster, new ParentTopics("t", Set.of(), Set.of(), () -> true), "t", metadata);
    }

    private PullResponse read(HiddenEntries gateway, long offset, long earlierEnd) throws Exception {
        return done(gateway.of(queue, offset, done(cluster.calls().pullUnrepaired(queue, offset, 1)), earlierEnd));
    }

    /** They are so far apart that a search needs several steps. */
    private static long logOffsetOf(long entry) {
        return entry * 900_000;
    }

    private static boolean isOfLightQueue(RemotingCommand request) {
        return request.getExtFields().get("topic").equals(QUEUE);
    }

    private static long numberIn(RemotingCommand request, String field) {
        return Long.parseLong(request.getExtFields().get(field));
    }

    private long endOf(RemotingCommand request) {
        return isOfLightQueue(request) ? START + 1 : inTopic.size();
    }

    private RemotingCommand pull(RemotingCommand request) {
        long offset = numberIn(request, "queueOffset");
        long min = isOfLightQueue(request) ? START : 0;
        boolean isFound = offset >= min && offset < endOf(request);
        RemotingCommand response = ScriptedServer.withFields(
                isFound ? ResponseCode.SUCCESS : ResponseCode.PULL_OFFSET_MOVED,
                Map.of(
                        "suggestWhichBrokerId", "0",
                        "nextBeginOffset", Long.toString(isFound ? offset + 1 : min),
                        "minOffset", Long.toString(min),
                        "maxOffset", Long.toString(endOf(request))));
        return isFound ? with(response, isOfLightQueue(request) ? offset : inTopic.get((int) offset)) : response;
    }

    private RemotingCommand with(RemotingCommand response, long entry) {
        MessageExt message = new MessageExt();
        message.setTopic("t");
        message.setBody(new byte[1]);
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        message.setStoreTimestamp(storedAtMillis);
        message.setCommitLogOffset(logOffsetOf(entry));
        MessageAccessor.putProperty(message, MessageProperties.DISPATCH_LIST, QUEUE);
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_INNER_MULTI_QUEUE_OFFSET, Long.toString(entry));
        try {
            response.setBody(MessageDecoder.encode(message, false));
        } catch (Exception e) { // declared for compression
            throw new AssertionError(e);
        }
        return response;
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
