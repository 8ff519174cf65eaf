// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/** The list of living gateways, which the test changes. */
final class FakeNodes implements Nodes {

    private final String self;
    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    volatile boolean isUpgraded = true;

    FakeNodes(String self) {
        this.self = self;
    }

    void add(String name, String peerAddress, long incarnation) {
        nodes.put(name, new Node(name, peerAddress, incarnation));
        listeners.forEach(Runnable::run);
    }

    void remove(String name) {
        nodes.remove(name);
        listeners.forEach(Runnable::run);
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public List<Node> living() {
        return List.copyOf(nodes.values());
    }

    @Override
    public boolean allSupport(Feature feature) {
        return isUpgraded;
    }

    @Override
    public boolean isLeaseSure() {
        return true;
    }

    @Override
    public void onRenewal(Runnable listener) {}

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
        listeners.add(changed);
        changed.run();
    }

    @Override
    public CompletionStage<Void> leave() {
        return CompletableFuture.completedStage(null);
    }
}
