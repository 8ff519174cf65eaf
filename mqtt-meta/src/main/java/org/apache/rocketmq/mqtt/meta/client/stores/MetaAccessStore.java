// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.store.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Keeps users, rules and tokens in the metadata, with one command or query for each call. Safe for any thread. */
public final class MetaAccessStore implements AccessStore {
    private final MetaOperations meta;
    private final MetaNodes nodes;

    /** Stays true: a cluster whose leases have all ended names no features, but still has its rows. */
    private volatile boolean isUsable;

    public MetaAccessStore(MetaOperations meta, MetaNodes nodes) {
        this.meta = meta;
        this.nodes = nodes;
        nodes.listenToRevisions(() -> {
            if (nodes.allSupport(Feature.FLEETS)) {
                isUsable = true;
            }
        });
    }

    @Override
    public CompletionStage<Boolean> write(String kind, List<Edit> edits) {
        if (!isUsable) { // gateways of an earlier release would not obey it
            return CompletableFuture.failedStage(new GatewayException(Category.REFUSED, Feature.NOT_YET));
        }
        return meta.done(new Command.WriteAccess(kind, List.copyOf(edits)))
                .thenApply(outcome -> ((Result.Compared) outcome.result()).isAsExpected());
    }

    @Override
    public CompletionStage<List<Row>> find(String kind, List<String> names) {
        return rows(new Query.FindAccess(kind, names));
    }

    @Override
    public CompletionStage<List<Row>> list(String kind, String prefix, String after, int most) {
        return rows(new Query.ListAccess(kind, prefix, after, most));
    }

    private CompletionStage<List<Row>> rows(Query query) {
        return isUsable
                ? meta.ask(query).thenApply(answer -> ((Answer.AccessPage) answer).rows())
                : CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<Log> logAfter(long revision) {
        if (isUsable) {
            return meta.ask(new Query.ReadAccessLog(revision)).thenApply(answer -> ((Answer.AccessLog) answer).log());
        }
        // The others may finish the upgrade, and write, while this gateway is cut off.
        Query state = new Query.RouteChanges(nodes.self(), RouteCopy.NO_RUN, -1, 1, null, -1, true);
        return meta.ask(state).thenCompose(answer -> {
            ClusterState cluster = ((Answer.RouteDelta) answer).clusterState();
            if (cluster == null || !cluster.features().contains(Feature.FLEETS.name())) {
                return CompletableFuture.completedStage(new Log(revision == 0 ? List.of() : null, 0, 0));
            }
            isUsable = true;
            return logAfter(revision);
        });
    }

    @Override
    public void listen(Runnable changed) {
        nodes.listenToRevisions(changed);
    }
}
