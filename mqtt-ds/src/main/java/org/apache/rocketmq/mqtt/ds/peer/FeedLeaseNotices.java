// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseNotices;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.read.SubscribedQueues;

/** Stores the end of a gateway's lease as a notice in its feeds. No state; any thread. */
public record FeedLeaseNotices(Cluster cluster, NoticeStore store, ArrivalExchange arrivals, SubscribedQueues own)
        implements LeaseNotices {

    /** The gateway may reach only some of the brokers. */
    @Override
    public CompletionStage<Void> send(String node, long run) {
        Collection<Broker> masters = cluster.masters();
        if (masters.isEmpty()) {
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no broker takes messages"));
        }
        return Stages.all(masters.stream()
                .map(broker -> store.store(
                        node,
                        broker.name(),
                        new MessageNotices(0, List.of(ArrivalNotice.ofEndedRun(run, broker.name()))).encode()))
                .toList());
    }

    @Override
    public void listen(LongConsumer onEnded) {
        arrivals.onEndedRun(onEnded);
    }

    @Override
    public void startReading() {
        cluster.answering().forEach(broker -> own.readFeedAt(broker, this::receiveEndedRuns));
    }

    /**
     * The end of a lease must not wait for its place in the feed. A gateway loses the metadata, its lease ends, and the
     * others then agree on the boundary of a broker. The feed now hands over nothing until the gateway has read that
     * boundary from the metadata, so the gateway would keep its clients for as long as it is cut off.
     */
    private void receiveEndedRuns(Payload stored) {
        arrivals.receive(
                "feed",
                () -> new MessageNotices(
                        0,
                        MessageNotices.decodeStored(stored).notices().stream()
                                .filter(notice -> notice.endedRun() != null)
                                .toList()));
    }

    @Override
    public boolean canArrive() {
        return !cluster.answering().isEmpty();
    }
}
