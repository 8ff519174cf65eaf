// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteCache;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteReplica;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the metadata for the routes that the replica lacks, and for summaries of those it has too many of. Any thread. */
final class RouteQuestions {

    private static final Logger LOG = LoggerFactory.getLogger(RouteQuestions.class);

    /** A query with this many characters is full. */
    private static final int CHARACTERS = 30_000;

    private final MetaOperations meta;
    private final RouteReplica replica;
    private final MetaNodes nodes;
    private final IntSupplier ownFilters;
    private final AtomicBoolean isSummarizing = new AtomicBoolean();

    RouteQuestions(MetaOperations meta, RouteReplica replica, MetaNodes nodes, IntSupplier ownFilters) {
        this.meta = meta;
        this.replica = replica;
        this.nodes = nodes;
        this.ownFilters = ownFilters;
    }

    /** Completes when the replica has the changes up to now, and the answers to its present questions. */
    CompletionStage<Void> askAll() {
        List<RouteCache.Entry> all = replica.questions();
        if (all.isEmpty()) {
            return meta.knownUpToNow(nodes.self());
        }
        replica.makeRoom(ownFilters.getAsInt());
        List<CompletionStage<Void>> answers = new ArrayList<>();
        int from = 0;
        int characters = 0;
        for (int i = 0; i < all.size(); i++) {
            characters += all.get(i).key.length();
            if (characters >= CHARACTERS || i == all.size() - 1) {
                answers.add(ask(all.subList(from, i + 1)));
                from = i + 1;
                characters = 0;
            }
        }
        return Stages.all(answers);
    }

    private CompletionStage<Void> ask(List<RouteCache.Entry> questions) {
        return meta.ask(new Query.FindRoutes(keysOf(questions, Kind.FILTER), keysOf(questions, Kind.PEER)))
                .thenApply(Answer.FoundRoutes.class::cast)
                .thenCompose(
                        found -> meta.known(found.revision()).thenRun(() -> replica.answer(questions, found.rows())));
    }

    private static List<String> keysOf(List<RouteCache.Entry> questions, Kind kind) {
        return questions.stream()
                .filter(each -> each.kind == kind)
                .map(each -> each.key)
                .toList();
    }

    /** Waits for a ready gateway: the first one counts the light queues of earlier releases by their filters. */
    void summarizeIfCrowded() {
        String branch = replica.crowdedBranch();
        if (branch != null && nodes.isAnyReady() && isSummarizing.compareAndSet(false, true)) {
            summarize(branch);
        }
    }

    private void summarize(String branch) {
        CompletionStage<Outcome> _ = meta.done(new Command.SummarizeRoutes(branch))
                .whenComplete((outcome, fault) -> {
                    if (outcome != null && outcome.result() instanceof Result.StillEnding) {
                        summarize(branch);
                    } else {
                        LOG.debug("summary of routes has ended group={}", branch, fault);
                        isSummarizing.set(false);
                    }
                });
    }
}
