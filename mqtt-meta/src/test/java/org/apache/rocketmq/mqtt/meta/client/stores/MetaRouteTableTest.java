// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.HeldTransport;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaClient;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaDuties;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteBarrier;
import org.apache.rocketmq.mqtt.meta.client.routes.RoutePoller;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteReplica;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MetaRouteTableTest {

    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
    private final Scheduler scheduler = new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            tasks.add(task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            return () -> {};
        }
    };

    private final HeldTransport log = new HeldTransport();
    private final CountingMeters meters = new CountingMeters();
    private final MetaClient client =
            new MetaClient(log, "sender", MetaClient.PATIENCE, fault -> {}, meters, scheduler, Host.system());
    private final RouteReplica replica = new RouteReplica("n", meters, Host.system());
    private final NodeLease lease =
            new NodeLease(List.of(client), "n", "n:1", 60_000, scheduler, () -> {}, () -> {}, Host.system());
    private final MetaNodes nodes = new MetaNodes("n", lease, new MetaDuties(List.of(client), lease, "n", scheduler));
    private final MetaOperations meta = operations();
    private final MetaRouteTable routes = new MetaRouteTable(meta, replica, lease, nodes, 0, scheduler);
    private final MetaRouteTable withGrace = new MetaRouteTable(meta, replica, lease, nodes, 5_000, scheduler);

    private MetaOperations operations() {

        RoutePoller poller = new RoutePoller(
                log, replica, lease.inPartition(0), nodes::changed, () -> {}, fault -> {}, scheduler, Host.system());
        return new MetaOperations(
                client, poller, new RouteBarrier(log, 60_000, meters, scheduler), meters, Host.system());
    }

    @AfterEach
    void close() {
        meta.close();
    }

    @Test
    void doesNotRetryAfterTheEnd() {
        CompletionStage<Void> added = routes.add(filter(1));
        log.awaitEntries(1);
        log.answer(0);
        done(added);

        meta.close();
        routes.addAllAgain();
        routes.remove(filter(1));

        assertThat(tasks).isEmpty();
    }

    @Test
    void filtersThatArriveDuringAnEntryShareACommand() {
        List<CompletionStage<Void>> added = new ArrayList<>();
        added.add(routes.add(filter(0)));
        log.awaitEntries(1);
        for (int i = 1; i <= 100; i++) {
            added.add(routes.add(filter(i)));
        }

        log.answer(0);
        log.awaitEntries(2);
        log.answer(1);

        added.forEach(MetaRouteTableTest::done);
        assertThat(log.entries.get(1).commands())
                .containsExactly(added(IntStream.rangeClosed(1, 100).toArray()));
    }

    @Test
    void aKnownFilterIsGrantedAfterALostLeaseOnlyWhenTheMetadataHasItAgain() {
        CompletionStage<Void> first = routes.add(filter(0));
        log.awaitEntries(1);
        log.answer(0);
        done(first);

        routes.lost();
        CompletionStage<Void> second = routes.add(filter(0));
        routes.addAllAgain();
        log.awaitEntries(2);
        assertThat(second).isNotDone();

        log.answer(1);
        done(second);
    }

    @Test
    void changesOfOneFilterKeepTheirOrder() {
        CompletionStage<Void> first = routes.add(filter(0));
        log.awaitEntries(1);
        CompletionStage<Void> unused = routes.add(filter(1));
        routes.remove(filter(0));
        unused = routes.add(filter(0));
        unused = routes.add(filter(2));
        routes.remove(filter(2));
        log.answer(0);
        log.awaitEntries(2);

        done(first);
        assertThat(log.entries.get(1).commands()).containsExactly(added(1), removed(0), added(0, 2), removed(2));
    }

    @Test
    void aRefusalEndsAllFiltersOfTheCommand() {
        CompletionStage<Void> unused = routes.add(filter(0));
        log.awaitEntries(1);
        List<CompletionStage<Void>> refused = List.of(routes.add(filter(1)), routes.add(filter(2)));
        log.answer(0);
        log.awaitEntries(2);
        log.answer(1, new Result.Refused("on purpose"));

        for (CompletionStage<Void> each : refused) {
            assertThat(GatewayException.of(catchThrowable(() -> done(each))).category())
                    .isEqualTo(Category.RETRY);
        }
        log.awaitEntries(3);
        unused = routes.add(filter(1));
        log.answer(2);
        log.awaitEntries(4);
        assertThat(log.entries.get(3).commands()).contains(added(1));
    }

    @Test
    void aFilterOfAnotherCommandNeedsNoneAndEndsWithoutSubscribers() {
        CompletableFuture<Void> command = new CompletableFuture<>();
        CompletionStage<Void> _ = withGrace.addWith(List.of(filter(0), filter(1)), filters -> command);
        CompletableFuture<Void> added = withGrace.add(filter(1)).toCompletableFuture();
        assertThat(added).isNotDone();

        command.complete(null);
        assertThat(added).isCompleted();
        tasks.forEach(Runnable::run);

        log.awaitEntries(1);
        assertThat(log.entries.get(0).commands()).containsExactly(removed(0));
    }

    @Test
    void anotherCommandGetsOnlyTheMissingFilters() {
        var _ = withGrace.add(filter(0));

        assertThat(withGrace.addWith(List.of(filter(0), filter(1), filter(1)), CompletableFuture::completedFuture))
                .isCompletedWithValue(List.of(filter(1)));
    }

    @Test
    void theFailureOfAnotherCommandDoesNotConcernOtherSubscribers() {
        CompletionStage<Void> unused = withGrace.add(filter(9));
        log.awaitEntries(1);
        CompletableFuture<Void> command = new CompletableFuture<>();
        unused = withGrace.addWith(List.of(filter(0), filter(1)), filters -> command);
        CompletionStage<Void> added = withGrace.add(filter(1));

        command.completeExceptionally(new GatewayException(Category.REFUSED, "fenced"));
        log.answer(0);
        log.awaitEntries(2);
        log.answer(1);

        done(added);
        assertThat(log.entries.get(1).commands()).containsExactly(removed(0), added(1));
    }

    @Test
    void aRouteOfAClaimNeedsNoCommand() {
        withGrace.adopt(
                List.of(filter(0)), new Outcome(Result.DONE, -1), Host.system().nanos() + 1);

        done(withGrace.add(filter(0)));

        assertThat(log.entries).isEmpty();
    }

    @Test
    void aRouteOfAClaimIsAddedAgainIfItsRemovalMayHaveFollowed() {
        CompletionStage<Void> first = routes.add(filter(0));
        log.awaitEntries(1);
        log.answer(0);
        done(first);
        long claimSentAt = Host.system().nanos();
        routes.remove(filter(0));
        log.awaitEntries(2);

        routes.adopt(List.of(filter(0)), new Outcome(Result.DONE, -1), claimSentAt);
        CompletionStage<Void> second = routes.add(filter(0));
        log.answer(1);
        log.awaitEntries(3);

        assertThat(second).isNotDone();
        assertThat(log.entries.get(2).commands()).containsExactly(added(0));
        log.answer(2);
        done(second);
    }

    private static Command added(int... filters) {
        return new Command.AddRoutes(
                "n", IntStream.of(filters).mapToObj(MetaRouteTableTest::filter).toList());
    }

    private static Command removed(int... filters) {
        return new Command.RemoveRoutes(
                "n", IntStream.of(filters).mapToObj(MetaRouteTableTest::filter).toList());
    }

    private static TopicFilter filter(int number) {
        return new TopicFilter("t/" + number + "/+");
    }

    private static void done(CompletionStage<Void> stage) {
        stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
