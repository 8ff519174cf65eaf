// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.jspecify.annotations.Nullable;

/** Reads the stored sessions of all queues, without claiming them. Any thread. */
public final class QueueDirectory {
    private static final int PAGE = 1_000;
    private static final int READ_TOGETHER = 32;
    private static final int LEASE_WAIT_SECONDS = 30;
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Host host;
    private final ClientDirectory sessions;
    private final int most;

    // guarded by this
    private long countedAt;
    private int room;

    public QueueDirectory(Host host, ClientDirectory sessions, int most) {
        this.host = host;
        this.sessions = sessions;
        this.most = most;
    }

    /** Counts a new queue, by its qualified name, among those of all tenants; fails with an {@link AmqpException} if there are too many. Other gateways count too late. */
    public CompletionStage<Void> reserve(String name) {
        return takeRoom()
                ? CompletableFuture.completedStage(null)
                : all(QueueIds.OF_ALL_TENANTS, null, new ArrayList<>()).thenAccept(all -> {
                    all.remove(QueueIds.sessionOf(name));
                    counted(all.size());
                });
    }

    private synchronized boolean takeRoom() {
        return host.nanos() - countedAt < FRESH_NANOS && room-- > 0;
    }

    private synchronized void counted(int others) {
        countedAt = host.nanos();
        room = most - others - 1;
        if (room < 0) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "too many queues (expected: at most maxAmqpQueues=" + most + ")");
        }
    }

    private CompletionStage<List<ClientId>> all(String prefix, @Nullable String after, List<ClientId> found) {
        return sessions.list(new ClientDirectory.Selection(prefix, null, null), after, PAGE)
                .thenCompose(page -> {
                    page.entries().stream()
                            .map(ClientDirectory.Entry::client)
                            .filter(QueueIds::isSession)
                            .forEach(found::add);
                    return page.next() == null
                            ? CompletableFuture.completedStage(found)
                            : all(prefix, page.next(), found);
                });
    }

    /** The local names of a tenant's queues that pass a test. Reads all its queues, a few at a time. */
    public CompletionStage<List<String>> find(Tenant tenant, Predicate<QueueDefinition> test) {
        return all(QueueIds.prefixOf(tenant), null, new ArrayList<>()).thenCompose(all -> {
            Set<String> found = new ConcurrentSkipListSet<>();
            CompletionStage<Void> read = CompletableFuture.completedStage(null);
            for (int from = 0; from < all.size(); from += READ_TOGETHER) {
                List<ClientId> some = all.subList(from, Math.min(all.size(), from + READ_TOGETHER));
                read = read.thenCompose(before -> Stages.all(some.stream()
                        .map(id -> sessions.find(id)
                                .thenAccept(session -> session.ifPresent(stored -> add(stored, test, found))))
                        .toList()));
            }
            return read.thenApply(done -> List.copyOf(found));
        });
    }

    private static void add(ClientDirectory.Found session, Predicate<QueueDefinition> test, Set<String> found) {
        QueueDefinition queue = QueueDefinition.of(session.state());
        String name = QueueIds.nameOf(session.entry().client());
        if (queue != null && name != null && test.test(queue)) {
            found.add(Tenant.local(name));
        }
    }

    /**
     * Whether the owner of an exclusive queue is connected to any gateway. If that gateway is not reached, waits for the end
     * of its lease: clients recover sooner after a crash, and declare their queues only once.
     */
    public CompletionStage<Boolean> isConnected(
            String owner, Predicate<String> isReached, ScheduledExecutorService timer) {
        Executor later = task -> {
            var _ = timer.schedule(task, 1, TimeUnit.SECONDS);
        };
        return isConnected(new ClientId(owner), isReached, later, LEASE_WAIT_SECONDS);
    }

    private CompletionStage<Boolean> isConnected(
            ClientId owner, Predicate<String> isReached, Executor later, int repeats) {
        return sessions.find(owner).thenCompose(found -> {
            String gateway = found.map(each -> each.entry().node()).orElse(null);
            return gateway == null || isReached.test(gateway) || repeats == 0
                    ? CompletableFuture.completedStage(gateway != null)
                    : Stages.start(() -> isConnected(owner, isReached, later, repeats - 1), later);
        });
    }
}
