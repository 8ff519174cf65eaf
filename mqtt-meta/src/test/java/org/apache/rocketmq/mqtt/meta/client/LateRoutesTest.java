// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaClient;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteBarrier;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes, one of which gets no routes for a while. Leases end only when a test ends them. */
final class LateRoutesTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofHours(1), Duration.ZERO, 100_000);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final TopicFilter FILTER = new TopicFilter("t/+");
    private static final ClientId CLIENT = new ClientId("device");

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final AtomicInteger timeOuts = new AtomicInteger();
    private final Link slowLink = new Link();
    private MetaMember member;
    private Metadata quick;
    private Metadata slow;
    private RouteCopy copy;

    /** Can hold back the answers to polls. Its barriers time out quickly. */
    private final class Link implements Transport {
        volatile CompletableFuture<Void> open = CompletableFuture.completedFuture(null);

        @Override
        public CompletionStage<Reply> write(byte[] entry) {
            return member.submit(entry);
        }

        @Override
        public CompletionStage<Answer> ask(Query query) {
            return member.askAsync(query);
        }

        @Override
        public CompletionStage<Answer.RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
            return member.poll(query, waitMillis).thenCompose(delta -> open.thenApply(done -> delta));
        }

        @Override
        public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
            return member.barrier(revision, 20).whenComplete((reached, fault) -> timeOuts.addAndGet(reached ? 0 : 1));
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory).with(TIMING), Host.system());
        member.start(PATIENCE);
        quick = join("quick", new Link());
        slow = join("slow", slowLink);
        copy = slow.routes();
        slowLink.open = new CompletableFuture<>();
    }

    private Metadata join(String name, Link link) throws IOException, InterruptedException {
        Metadata node = new Metadata(
                null, link, name, name + ".invalid:1", TIMING, new CountingMeters(), scheduler, Host.system());
        node.start(PATIENCE);
        return node;
    }

    @AfterEach
    void stop() throws IOException {
        quick.close();
        slow.close();
        member.close();
        scheduler.close();
    }

    @Test
    void routesWaitForANodeWithALeaseButWritesDoNot() {
        Claim claim =
                done(quick.sessions().claim(Claims.of(CLIENT, false, null))).claim();
        TopicFilter stored = new TopicFilter("stored");
        CompletionStage<Void> added = quick.routes().add(FILTER);
        CompletionStage<Void> written = quick.sessions()
                .write(
                        claim,
                        List.of(new SessionChange.Subscribed(
                                stored, Qos.AT_LEAST_ONCE, LmqNames.of(stored), StartPoint.EARLIEST)));
        done(written);
        CompletionStage<Void> addedWithWrite = quick.routes().add(stored);

        Awaitility.await().atMost(PATIENCE).until(() -> timeOuts.get() > 3);
        assertThat(added).isNotDone();
        assertThat(addedWithWrite).isNotDone();

        slowLink.open.complete(null);
        done(added);
        done(addedWithWrite);
        assertThat(List.of(FILTER, stored)).allMatch(slow.routes()::mayHave);
    }

    @Test
    void routeIsGrantedWhenTheLeaseOfTheSlowNodeEnds() {
        long run = copy.run();
        RouteCopy other = quick.routes();
        CompletionStage<Void> added = quick.routes().add(FILTER);
        assertThat(copy.hasAllFilters()).isTrue();
        assertThat(done(other.hasEnded("slow", run))).isFalse();

        done(slow.nodes().leave());

        done(added);
        assertThat(slow.routes().mayHave(FILTER)).isFalse();
        assertThat(copy.hasAllFilters()).isFalse();
        assertThat(done(other.hasEnded("slow", run))).isTrue();
    }

    @Test
    void newRunTrustsItsRoutesOnlyWhenItHasThoseFromBeforeItsJoin() {
        slowLink.open.complete(null);
        done(quick.routes().add(FILTER));
        try (MetaClient client = new MetaClient(
                        new Link(), "new", PATIENCE, fault -> {}, new CountingMeters(), scheduler, Host.system());
                NodeLease lease = new NodeLease(
                        List.of(client),
                        "new",
                        "new:1",
                        TIMING.nodeLease().toMillis(),
                        scheduler,
                        () -> {},
                        () -> {},
                        Host.system())) {
            long revision = done(lease.join("")).revision();

            lease.inPartition(0).setRouteRevision(revision - 1);
            assertThat(lease.isSure()).isTrue();
            assertThat(lease.isSureWithRoutes()).isFalse();
            assertThat(lease.runWithRoutes()).isEqualTo(RouteCopy.NO_RUN);

            lease.inPartition(0).setRouteRevision(revision);
            assertThat(lease.isSureWithRoutes()).isTrue();
        }
    }

    @Test
    void barrierFailsIfANodeKeepsItsLeaseAndNeverGetsTheRoute() {
        RouteBarrier barrier = new RouteBarrier(new Link(), 1_000, new CountingMeters(), scheduler);

        assertThatThrownBy(() -> done(barrier.passed(1))).hasMessageContaining("not all gateways have confirmed");
    }

    @Test
    void catchingUpBringsAClientThatHasJustConnectedElsewhere() {
        assertThat(done(quick.sessions().claim(Claims.of(CLIENT, true, null))).isPresent())
                .isFalse();
        assertThat(done(copy.catchUp())).isFalse();
        assertThat(slow.routes().hasPeer(CLIENT)).isFalse();

        slowLink.open.complete(null);

        Awaitility.await().atMost(PATIENCE).until(() -> done(copy.catchUp()));
        assertThat(slow.routes().hasPeer(CLIENT)).isTrue();
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
