// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.SharedGroups;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the named queues that must {@linkplain QueueSettings#isAlwaysHeld always be held} and have lost their gateway, and
 * opens them. Each gateway does so, and the search for the holder chooses one. The holder then stays by itself. Its first
 * event loop owns the state.
 */
public final class QueueKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(QueueKeeper.class);
    private static final int PAGE = 256;

    /** A change of the gateways is noticed sooner. This interval is for sessions that end after other faults. */
    private static final int SEARCH_SECONDS = 5;

    private final SharedGroups groups;
    private final ClientDirectory sessions;
    private final List<GroupServices> loops;
    private final EventExecutor executor;
    private final Nodes nodes;
    private final BooleanSupplier isDraining;
    private final Future<?> timer;

    /** The unused queues that need no holder, with the epochs of their last claims. Only a new claim changes a queue. */
    private Map<ClientId, Long> ordinary = Map.of();

    private final Set<ClientId> opening = ConcurrentHashMap.newKeySet();
    private boolean isSearching;
    private int secondsLeft;
    private volatile boolean isClosed;

    /** @param isDraining whether this gateway leaves new work to others */
    public QueueKeeper(
            SharedGroups groups, ClientDirectory sessions, List<GroupServices> loops, BooleanSupplier isDraining) {
        this.isDraining = isDraining;
        this.groups = groups;
        this.sessions = sessions;
        this.loops = List.copyOf(loops);
        this.executor = loops.get(0).executor();
        this.nodes = loops.get(0).ports().nodes();
        this.timer = executor.scheduleAtFixedRate(this::eachSecond, 0, 1, TimeUnit.SECONDS);
        nodes.listen(() -> PortCall.execute(executor, () -> secondsLeft = 0));
    }

    private void eachSecond() {
        if (isSearching || --secondsLeft > 0 || !nodes.isLeaseSure() || isDraining.getAsBoolean()) {
            return;
        }
        isSearching = true;
        secondsLeft = SEARCH_SECONDS;
        Map<ClientId, Long> found = new HashMap<>();
        CompletionStage<Void> _ = Stages.invoke(() -> search(null, found))
                .whenCompleteAsync(
                        (done, fault) -> {
                            isSearching = false;
                            if (fault == null) {
                                ordinary = found;
                            } else {
                                LOG.debug("queues without a gateway cannot be searched now", fault);
                            }
                        },
                        executor);
    }

    private CompletionStage<Void> search(@Nullable String after, Map<ClientId, Long> found) {
        return sessions.list(new ClientDirectory.Selection(QueueIds.OF_ALL_TENANTS, null, null), after, PAGE)
                .thenComposeAsync(
                        page -> Stages.all(page.entries().stream()
                                        .filter(entry -> QueueIds.isSession(entry.client()))
                                        .filter(entry -> entry.node() == null
                                                || nodes.find(entry.node()).isEmpty())
                                        .map(entry -> check(entry, found))
                                        .toList())
                                .thenCompose(checked -> page.next() == null || isClosed
                                        ? CompletableFuture.completedStage(null)
                                        : search(page.next(), found)),
                        executor);
    }

    private CompletionStage<Void> check(ClientDirectory.Entry entry, Map<ClientId, Long> found) {
        ClientId id = entry.client();
        if (Objects.equals(ordinary.get(id), entry.epoch())) {
            found.put(id, entry.epoch());
            return CompletableFuture.completedStage(null);
        }
        return sessions.find(id)
                .thenAcceptAsync(
                        stored -> {
                            QueueDefinition queue = stored.map(each -> QueueDefinition.of(each.state()))
                                    .orElse(null);
                            if (queue == null || !queue.settings().isAlwaysHeld()) {
                                found.put(id, entry.epoch());
                            } else if (opening.add(id)) {
                                GroupServices loop =
                                        loops.get(Math.floorMod(id.value().hashCode(), loops.size()));
                                PortCall.execute(loop.executor(), () -> open(id, loop));
                            }
                        },
                        executor);
    }

    private void open(ClientId id, GroupServices loop) {
        if (isClosed) {
            return;
        }
        QueueMember member = new QueueMember(
                groups, loop, Objects.requireNonNull(QueueIds.nameOf(id)), QueueMember.Role.forRequests(id));
        CompletionStage<?> _ = member.ask(new QueueRequest.Inspect()).whenComplete((answer, fault) -> {
            opening.remove(id);
            if (fault != null) {
                LOG.debug("group={} is opened again at the next search", id, fault);
            }
        });
        member.leave();
    }

    /** To be called before the gateway gives its groups up. Any thread. */
    public void close() {
        isClosed = true;
        timer.cancel(false);
    }
}
