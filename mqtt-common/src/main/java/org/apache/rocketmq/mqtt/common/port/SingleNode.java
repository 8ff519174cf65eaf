// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/** The node of a cluster without other nodes. It always has a valid lease, and holds every duty once it is ready. */
public final class SingleNode implements Nodes, Duties {

    private final Node node;

    // guarded by this
    private final List<Duty> waiting = new ArrayList<>();
    private boolean isReady;

    public SingleNode(String name) {
        node = new Node(name, "", 1);
    }

    @Override
    public String self() {
        return node.name();
    }

    @Override
    public List<Node> living() {
        return List.of(node);
    }

    @Override
    public boolean allSupport(Feature feature) {
        return true;
    }

    @Override
    public boolean isLeaseSure() {
        return true;
    }

    @Override
    public void onRenewal(Runnable listener) {
        // the lease is never in doubt
    }

    @Override
    public boolean isLeaseUnchecked() {
        return false;
    }

    @Override
    public boolean isEmptyRun() {
        return false;
    }

    @Override
    public void listen(Runnable changed) {
        changed.run();
    }

    @Override
    public CompletionStage<Void> leave() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void join(String name, Duty duty) {
        synchronized (this) {
            if (!isReady) {
                waiting.add(duty);
                return;
            }
        }
        duty.begin(this::isLeaseSure);
    }

    @Override
    public void ready() {
        List<Duty> ready;
        synchronized (this) {
            isReady = true;
            ready = List.copyOf(waiting);
            waiting.clear();
        }
        ready.forEach(duty -> duty.begin(this::isLeaseSure));
    }
}
