// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The live nodes, as the {@code RoutePoller} last received them. Its thread calls the listeners. Reads never wait. */
public final class MetaNodes implements Nodes {

    private static final Logger LOG = LoggerFactory.getLogger(MetaNodes.class);

    private final String node;
    private final NodeLease lease;
    private final MetaDuties duties;
    private volatile ClusterState clusterState = ClusterState.UNKNOWN;
    private volatile boolean isEmptyRun;

    // guarded by this
    private final List<Runnable> listeners = new ArrayList<>();
    private final List<Runnable> revisionListeners = new ArrayList<>();

    public MetaNodes(String node, NodeLease lease, MetaDuties duties) {
        this.node = node;
        this.lease = lease;
        this.duties = duties;
    }

    @Override
    public String self() {
        return node;
    }

    @Override
    public List<Node> living() {
        return clusterState.nodes();
    }

    @Override
    public boolean allSupport(Feature feature) {
        return clusterState.features().contains(feature.name());
    }

    /** The number of partitions of the metadata that all live nodes have joined. */
    public int commonPartitions() {
        return Homes.partitionsIn(clusterState.features());
    }

    public boolean isAnyReady() {
        return !clusterState.ready().isEmpty();
    }

    public boolean counts(QuotaKind kind) {
        return clusterState.features().contains(kind.name());
    }

    @Override
    public boolean isLeaseSure() {
        return lease.isSure();
    }

    @Override
    public boolean isLeaseUnchecked() {
        return lease.isUnchecked();
    }

    @Override
    public boolean isEmptyRun() {
        return isEmptyRun;
    }

    public void setEmptyRun(boolean isEmpty) {
        isEmptyRun = isEmpty;
    }

    @Override
    public void onRenewal(Runnable listener) {
        lease.onRenewal(() -> call(listener));
    }

    @Override
    public synchronized void listen(Runnable changed) {
        listeners.add(changed);
        call(changed);
    }

    /** Calls back for each new cluster state, also if the nodes are the same. */
    public synchronized void listenToRevisions(Runnable changed) {
        revisionListeners.add(changed);
    }

    public synchronized void changed(ClusterState latest) {
        boolean isOther = !latest.nodes().equals(clusterState.nodes());
        clusterState = latest;
        if (isOther) {
            listeners.forEach(MetaNodes::call);
        }
        duties.changed(latest);
        revisionListeners.forEach(MetaNodes::call);
    }

    /** Calls a listener. A listener that throws must not affect the others. */
    private static void call(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("listener of nodes failed listener={}", listener, e);
        }
    }

    /** Ends all duties before the lease. If they do not end, the lease expires after the process has stopped. */
    @Override
    public CompletionStage<Void> leave() {
        return duties.endAll().thenCompose(ended -> lease.leave());
    }
}
