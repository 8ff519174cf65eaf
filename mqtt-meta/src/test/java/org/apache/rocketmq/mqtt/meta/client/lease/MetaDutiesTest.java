// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs a duty with metadata that does not always answer. */
final class MetaDutiesTest {

    private static final long LEASE_MILLIS = 60_000;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final FailingTransport log = new FailingTransport();
    private final MetaClient client = new MetaClient(
            log, "sender", MetaClient.PATIENCE, fault -> {}, new CountingMeters(), scheduler, Host.system());
    private final NodeLease lease =
            new NodeLease(List.of(client), "n", "n:1", LEASE_MILLIS, scheduler, () -> {}, () -> {}, Host.system());
    private final MetaDuties duties = new MetaDuties(List.of(client), lease, "n", scheduler);

    @AfterEach
    void close() {
        duties.close();
        lease.close();
        client.close();
        scheduler.close();
    }

    @Test
    void repeatsAFailedRelease() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        duties.changed(new ClusterState(
                1,
                List.of(new Node("n", "n:1", lease.incarnation())),
                Map.of(ClusterState.readiness("n"), "n"),
                Set.of()));
        duties.ready(); // held as soon as the next duty begins
        duties.join("d", new Duty() {
            @Override
            public void begin(BooleanSupplier sure) {
                begun.complete(null);
            }

            @Override
            public CompletionStage<Void> end() {
                return CompletableFuture.completedStage(null);
            }
        });
        begun.orTimeout(20, TimeUnit.SECONDS).join();
        log.failing.set(2);

        CompletionStage<Void> ended = duties.endAll();

        Awaitility.await()
                .untilAsserted(() -> assertThat(ended.toCompletableFuture()).isCompleted());
        assertThat(log.released).contains("d", ClusterState.readiness("n"));
    }

    /** Accepts all commands, but fails the first releases of a duty. */
    private static final class FailingTransport extends WriteOnlyTransport {

        final List<String> released = new CopyOnWriteArrayList<>();
        final AtomicInteger failing = new AtomicInteger();

        @Override
        public CompletionStage<Reply> write(byte[] entry) {
            List<Command> commands = MetaCodec.ENTRY.decode(entry).commands();
            boolean releases = commands.stream().anyMatch(Command.ReleaseDuty.class::isInstance);
            if (releases && failing.getAndDecrement() > 0) {
                return CompletableFuture.completedStage(new Reply(0, List.of()));
            }
            commands.forEach(command -> {
                if (command instanceof Command.ReleaseDuty release) {
                    released.add(release.duty());
                }
            });
            List<Result> results =
                    commands.stream().map(command -> (Result) Result.DONE).toList();
            return CompletableFuture.completedStage(new Reply(0, results));
        }
    }
}
