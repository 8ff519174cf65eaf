// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;

/**
 * Ends the run of another node in all partitions when one has ended it. Otherwise a node that is cut off from one partition would
 * keep duties and wills in the others, which it cannot work on. Safe for any thread.
 */
public final class RunEnds {

    private static final Backoff PAUSES = new Backoff(500, 500);

    private final List<MetaClient> clients;
    private final String self;
    private final Retry retry;
    private final AtomicReferenceArray<ClusterState> states;

    public RunEnds(List<MetaClient> clients, String self, Scheduler scheduler, BooleanSupplier isOpen) {
        this.clients = clients;
        this.self = self;
        this.retry = new Retry(PAUSES, scheduler::after, isOpen);
        this.states = new AtomicReferenceArray<>(
                clients.stream().map(client -> ClusterState.UNKNOWN).toArray(ClusterState[]::new));
    }

    public void changed(int partition, ClusterState latest) {
        for (Node node : states.getAndSet(partition, latest).nodes()) {
            if (!node.name().equals(self) && !latest.lives(node.name(), node.incarnation())) {
                end(node);
            }
        }
    }

    private void end(Node node) {
        Command leave = new Command.LeaveNode(node.name(), node.incarnation());
        for (int partition = 0; partition < clients.size(); partition++) {
            MetaClient client = clients.get(partition);
            if (states.get(partition).lives(node.name(), node.incarnation())) {
                CompletionStage<Outcome> _ = retry.run(failures -> client.send(leave));
            }
        }
    }
}
