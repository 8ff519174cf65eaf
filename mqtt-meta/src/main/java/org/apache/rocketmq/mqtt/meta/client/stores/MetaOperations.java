// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaClient;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteBarrier;
import org.apache.rocketmq.mqtt.meta.client.routes.RoutePoller;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** What the stores of this package share: commands, queries, and waiting for nodes to know a route change. */
public final class MetaOperations {

    private final Host host;
    private final MetaClient client;
    private final RoutePoller routePoller;
    private final RouteBarrier barrier;
    private final QuotaLog quotaLog;
    private volatile boolean closed;

    public MetaOperations(MetaClient client, RoutePoller routePoller, RouteBarrier barrier, Meters meters, Host host) {
        this.host = host;
        this.client = client;
        this.routePoller = routePoller;
        this.barrier = barrier;
        this.quotaLog = new QuotaLog(meters, host);
    }

    public CompletionStage<Outcome> send(Command command) {
        return send(command, () -> true);
    }

    public CompletionStage<Outcome> send(Command command, BooleanSupplier isWanted) {
        return client.send(command, isWanted);
    }

    /** Sends a command. A refusal fails with category REFUSED. */
    public CompletionStage<Outcome> done(Command command) {
        return done(command, Category.REFUSED);
    }

    /** Sends a command. A refusal fails with the given category. */
    public CompletionStage<Outcome> done(Command command, Category refusal) {
        return accepted(send(command), refusal);
    }

    /**
     * Sends a command that is created when the log entry is composed.
     *
     * @param weight estimated size in bytes
     */
    <T extends Command> CompletionStage<Outcome> done(
            Class<T> kind, Supplier<T> command, int weight, Category refusal) {
        return accepted(client.send(kind, () -> MetaCodec.COMMAND.encode(command.get()), weight), refusal);
    }

    private CompletionStage<Outcome> accepted(CompletionStage<Outcome> sent, Category refusal) {
        return sent.thenApply(outcome -> {
            checkLimits(outcome.result());
            if (outcome.result() instanceof Result.Refused refused) {
                throw new GatewayException(refusal, refused.why());
            }
            return outcome;
        });
    }

    /** Throws if a quota is used up, or the disk is full. */
    public void checkLimits(Result result) {
        if (result instanceof Result.OverQuota over) {
            throw quotaLog.refused(over.refused());
        } else if (result.equals(Result.DISK_FULL)) {
            throw GatewayException.overQuota(QuotaKind.FULL_DISK, Result.DISK_FULL.why());
        }
    }

    public CompletionStage<Answer> ask(Query query) {
        return client.ask(query);
    }

    /** Completes when this node's replica of the routes contains the changes of a command. */
    public CompletionStage<Void> known(Outcome outcome) {
        return known(outcome.revision());
    }

    CompletionStage<Void> known(long revision) {
        return routePoller.reached(revision);
    }

    /** Completes when this node's replica contains all routes that exist now. */
    CompletionStage<Void> knownUpToNow(String node) {
        return askAboutRun(node, RouteCopy.NO_RUN, Query.RouteChanges.NO_CLUSTER_STATE)
                .thenCompose(delta -> routePoller.reached(delta.latest()));
    }

    /** The smallest answer that tells the latest revision of the routes, and whether a run has its lease. */
    CompletionStage<Answer.RouteDelta> askAboutRun(String node, long run, long clusterStateSince) {
        return ask(new Query.RouteChanges(
                        node, run, routePoller.revision(), 1, null, clusterStateSince, clusterStateSince < 0))
                .thenApply(Answer.RouteDelta.class::cast);
    }

    /** Completes when the replicas of all live nodes contain the changes of a command. */
    public CompletionStage<Void> knownToAll(CompletionStage<Outcome> done) {
        return done.thenCompose(outcome -> known(outcome).thenCompose(here -> barrier.passed(outcome.revision())));
    }

    /** Completes when all nodes with a lease have the routes that this one has now. */
    public CompletionStage<Void> knownToAll() {
        return barrier.passed(routePoller.revision());
    }

    public Host host() {
        return host;
    }

    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        routePoller.close();
        client.close();
    }
}
