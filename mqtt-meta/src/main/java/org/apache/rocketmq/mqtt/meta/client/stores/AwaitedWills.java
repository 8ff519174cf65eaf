// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The due wills that connections of this node wait for, at most one entry for each will. One query at a time asks which
 * are still due. Safe for any thread.
 */
final class AwaitedWills {

    private static final Logger LOG = LoggerFactory.getLogger(AwaitedWills.class);
    private static final int MOST_PER_QUERY = 1_000;
    private static final Backoff PAUSES = new Backoff(10, 500);

    private final MetaOperations meta;
    private final Scheduler scheduler;

    // guarded by this
    /** By epoch, in the order of their next query. */
    private final Map<Long, CompletableFuture<Void>> awaited = new LinkedHashMap<>();

    private boolean isAsking;
    private int queriesInVain;

    AwaitedWills(MetaOperations meta, Scheduler scheduler) {
        this.meta = meta;
        this.scheduler = scheduler;
    }

    /** Completes when the will of a claim is not due any longer. Never fails. */
    CompletionStage<Void> add(long epoch) {
        CompletableFuture<Void> gone;
        boolean begins;
        synchronized (this) {
            gone = awaited.computeIfAbsent(epoch, first -> new CompletableFuture<>());
            queriesInVain = 0;
            begins = !isAsking;
            isAsking = true;
        }
        if (begins) {
            ask();
        }
        return gone;
    }

    private void ask() {
        List<Long> epochs;
        synchronized (this) {
            epochs = awaited.keySet().stream().limit(MOST_PER_QUERY).sorted().toList();
        }
        CompletionStage<Answer> _ = meta.ask(new Query.WhichWillsAreDue(epochs)).whenComplete((answer, fault) -> {
            if (fault != null) {
                LOG.debug("no answer about wills, they will be queried again", fault);
            }
            answered(epochs, Set.copyOf(answer instanceof Answer.Epochs due ? due.epochs() : epochs));
        });
    }

    private void answered(List<Long> asked, Set<Long> due) {
        List<CompletableFuture<Void>> gone = new ArrayList<>();
        synchronized (this) {
            for (Long epoch : asked) {
                CompletableFuture<Void> waiter = Objects.requireNonNull(awaited.remove(epoch));
                if (due.contains(epoch)) {
                    awaited.put(epoch, waiter);
                } else {
                    gone.add(waiter);
                }
            }
            queriesInVain = gone.isEmpty() ? queriesInVain + 1 : 0;
            isAsking = !awaited.isEmpty() && !meta.isClosed();
            if (isAsking) {
                scheduler.after(PAUSES.pauseMillis(queriesInVain), this::ask);
            }
        }
        gone.forEach(each -> each.complete(null));
    }
}
