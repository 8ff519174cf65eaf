// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;

/** The {@link BoundaryAgreement} of each broker. It shares the polls of {@link BucketUse}. Thread-safe. */
public final class Boundaries implements BucketUse.Follower {

    private final BoundaryAgreement.Context context;
    private final Map<Broker, BoundaryAgreement> agreements = new ConcurrentHashMap<>();

    /**
     * The gateway follows the boundaries that others set also if it has no {@link Cluster#nameBudget}.
     *
     * @param mayAnnounce whether all gateways seem to run
     */
    public Boundaries(
            Cluster cluster,
            Bookmarks bookmarks,
            String node,
            RouteCopy runs,
            BooleanSupplier mayAnnounce,
            BooleanSupplier isUpgraded,
            Scheduler scheduler) {
        this.context =
                new BoundaryAgreement.Context(cluster, bookmarks, node, runs, mayAnnounce, isUpgraded, scheduler);
    }

    private BoundaryAgreement of(Broker broker) {
        return agreements.computeIfAbsent(broker, first -> new BoundaryAgreement(broker, context));
    }

    private List<BoundaryAgreement> all() {
        return context.cluster().allBrokers().stream().map(this::of).toList();
    }

    /** Learns the stored boundaries, before the first message. */
    public CompletionStage<Void> load() {
        return context.bookmarks()
                .load(BoundaryAgreement.PREFIX)
                .thenAccept(loaded -> all().forEach(each -> each.learn(loaded)));
    }

    /** See {@link BoundaryAgreement#confirm}. */
    public CompletionStage<Void> confirm(Broker broker) {
        return broker.mayGetBoundary() ? of(broker).confirm() : CompletableFuture.completedStage(null);
    }

    @Override
    public void onAsked(String queue) {
        context.cluster().onLightQueueRequest(queue);
    }

    @Override
    public boolean needsPolls() {
        return all().stream().anyMatch(BoundaryAgreement::needsPolls);
    }

    @Override
    public CompletionStage<Boolean> follow(CompletionStage<Map<String, Long>> loading) {
        List<BoundaryAgreement> all = all();
        return Stages.all(all.stream().map(each -> each.follow(loading)).toList())
                .thenApply(done -> all.stream().anyMatch(BoundaryAgreement::isUrgent));
    }
}
