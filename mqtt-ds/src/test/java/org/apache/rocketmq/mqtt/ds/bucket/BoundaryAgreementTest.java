// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.LaggingRoutes;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The gateway has no budget, and is not listed. */
final class BoundaryAgreementTest implements Bookmarks {

    private static final String BOOKMARK = BoundaryAgreement.PREFIX + "broker-a";
    private static final String GENERATION = new CommitLogBookmarks("broker-a").generationKey();
    private static final long MARKER = 1_000;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());
    private final Bookmarks metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final CompletableFuture<Boolean> decision = new CompletableFuture<>();
    private volatile boolean isMetadataAway;
    private Broker broker;
    private BoundaryAgreement agreement;

    @BeforeEach
    void announce() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(5_000)
                .storesAt(MARKER)
                .queuesEndAt(0)
                .answers(RequestCode.PULL_MESSAGE, request -> marker())
                .answers(RequestCode.VIEW_MESSAGE_BY_ID, request -> marker());
        done(cluster.start(600_000));
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
        await().pollDelay(Duration.ZERO).atMost(20, SECONDS).until(broker::takesMessages);
        agreement = new BoundaryAgreement(
                broker,
                new BoundaryAgreement.Context(
                        cluster,
                        this,
                        "here",
                        new LaggingRoutes(new InMemoryRoutes()),
                        () -> true,
                        () -> true,
                        scheduler));
        set(Map.of(BOOKMARK, 0L, BOOKMARK + "/buckets", 16L, GENERATION, broker.logGeneration()));
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void aMarkerBecomesTheBoundary() throws Exception {
        assertThat(decide()).containsEntry(BOOKMARK, broker.positionOf(MARKER));
    }

    @Test
    void aMarkerOfAFormerLogDoesNot() throws Exception {
        set(Map.of(GENERATION, broker.logGeneration() + 1));

        assertThat(decide()).containsEntry(BOOKMARK, 0L);
    }

    @Test
    void aMarkerOfAWithdrawnAnnouncementDoesNot() throws Exception {
        CompletionStage<Map<String, Long>> earlier = CompletableFuture.completedStage(done(load(BOOKMARK)));
        set(Map.of(BOOKMARK + "/withdrawals", 1L));

        done(agreement.follow(earlier));

        assertThat(done(decision)).isFalse();
    }

    @Test
    void sendsGoOnIfTheBrokerRefusesMarkers() throws Exception {
        server.answers(
                RequestCode.SEND_MESSAGE_V2,
                request -> ScriptedServer.code(ResponseCode.SERVICE_NOT_AVAILABLE, "full"));

        assertThat(decide()).doesNotContainKey(BOOKMARK);
        done(agreement.follow(load(BOOKMARK)));
        assertThat(broker.boundaryState().holdsSends()).isFalse();
    }

    @Test
    void aFailedQueryNeedsTheMetadataOnlyOnceAGatewayHasHadABudget() throws Exception {
        server.answers(RequestCode.GET_MAX_OFFSET, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"));
        isMetadataAway = true;
        done(agreement.confirm());

        agreement.learn(Map.of(BOOKMARK + "/budget", 1_000L));

        assertThatThrownBy(() -> done(agreement.confirm())).hasMessageContaining("may have a boundary");
    }

    /** With new metadata, after the records of the first have expired. */
    @Test
    void aSecondBoundaryHasOtherBuckets() {
        Boundary second = new Boundary(2_000, 16);
        String former = new Boundary(1_000, 16).bucketOf("%LMQ%t");

        assertThat(second.bucketOf("%LMQ%t")).isNotEqualTo(former);
        assertThat(second.counts(2_000, second.bucketOf("%LMQ%t"))).isTrue();
        assertThat(second.counts(2_000, former)).isFalse();
        assertThat(second.counts(1_500, former)).isFalse();
    }

    private Map<String, Long> decide() throws Exception {
        done(agreement.follow(load(BOOKMARK)));
        done(decision);
        return done(load(BOOKMARK));
    }

    private void set(Map<String, Long> bookmarks) throws Exception {
        done(metadata.saveIf(Map.of(), bookmarks));
    }

    @Override
    public CompletionStage<Map<String, Long>> load(String prefix) {
        return isMetadataAway
                ? CompletableFuture.failedStage(new IllegalStateException("no metadata"))
                : metadata.load(prefix);
    }

    @Override
    public CompletionStage<Void> save(String duty, Map<String, Long> bookmarks) {
        return metadata.save(duty, bookmarks);
    }

    @Override
    public CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> bookmarks) {
        return metadata.saveIf(expected, bookmarks).whenComplete((isSaved, fault) -> decision.complete(isSaved));
    }

    private static RemotingCommand marker() {
        MessageExt message = new MessageExt();
        message.setTopic(Boundary.MARKERS);
        message.setBody(new byte[1]);
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        message.setCommitLogOffset(MARKER);
        RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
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
