// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;

/** Passes each call to the wills of the partition that has the claim. Safe for any thread. */
public record WillsOfPartitions(Partitions partitions) implements WillStore {

    @Override
    public void listen(Consumer<DueWill> listener) {
        Object oneAtATime = new Object();
        partitions
                .all()
                .forEach(partition -> partition.wills().listen(will -> {
                    synchronized (oneAtATime) {
                        listener.accept(will);
                    }
                }));
    }

    @Override
    public CompletionStage<Void> published(DueWill will) {
        return partitions.of(will.claim()).wills().published(will);
    }

    @Override
    public boolean takeFirstAttempt(DueWill will) {
        return partitions.of(will.claim()).wills().takeFirstAttempt(will);
    }

    @Override
    public CompletionStage<Void> discard(Claim claim) {
        return partitions.of(claim).wills().discard(claim);
    }

    @Override
    public CompletionStage<Boolean> isDueHere(Claim claim) {
        return partitions.of(claim).wills().isDueHere(claim);
    }

    @Override
    public CompletionStage<Void> offerToClientsNode(Claim ended) {
        return partitions.of(ended).wills().offerToClientsNode(ended);
    }

    @Override
    public CompletionStage<Void> whenNotDue(Claim ended) {
        return partitions.of(ended).wills().whenNotDue(ended);
    }
}
