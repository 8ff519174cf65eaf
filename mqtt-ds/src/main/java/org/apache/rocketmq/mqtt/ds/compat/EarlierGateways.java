// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.compat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalExchange;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalNotice;
import org.apache.rocketmq.mqtt.ds.peer.MessageNotices;
import org.apache.rocketmq.mqtt.ds.peer.NoticeProtocol;
import org.apache.rocketmq.mqtt.ds.read.MissedMessageSweep;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges notices as release 9dc8cae3 and earlier ones do, until all gateways support {@link Feature#FLEETS}. No
 * message names a feed then, and notices have no messages. Thread-safe.
 */
public final class EarlierGateways implements NoticeProtocol, AutoCloseable {

    private static final long REMINDER_MILLIS = 1_000;

    private final NoticeProtocol present;
    private final Nodes nodes;
    private final Peers peers;

    private volatile @Nullable RepeatingTask reminder;

    /** @param present is used after the upgrade */
    public EarlierGateways(NoticeProtocol present, Nodes nodes, Peers peers) {
        this.present = present;
        this.nodes = nodes;
        this.peers = peers;
    }

    public void start(ArrivalExchange arrivals, MissedMessageSweep sweep, Scheduler scheduler) {
        peers.serve(Service.ARRIVALS, (node, request) -> {
            arrivals.receive(node, () -> new MessageNotices(0, EarlierNotices.decode(request)));
            return CompletableFuture.completedStage(Payload.EMPTY);
        });
        // Earlier releases do not use a new link for notices that they could not store.
        peers.onLink(node -> {
            if (!hasFeeds()) {
                sweep.checkAll();
            }
        });
        // They do not tell that they leave feeds out.
        Runnable remind = () -> {
            if (!hasFeeds()) {
                sweep.onFeedLeftOut();
            }
        };
        remind.run();
        reminder = scheduler.every(REMINDER_MILLIS, remind);
    }

    @Override
    public boolean hasFeeds() {
        return nodes.allSupport(Feature.FLEETS);
    }

    @Override
    public CompletionStage<Payload> send(String node, MessageNotices notices) {
        if (nodes.allSupport(Feature.FORMAT_5)) {
            return present.send(node, notices);
        }
        List<ArrivalNotice> known =
                notices.notices().stream().map(ArrivalNotice::withoutRun).toList();
        return hasFeeds()
                ? present.send(node, new MessageNotices(notices.stream(), known))
                : peers.ask(node, Service.ARRIVALS, EarlierNotices.encode(known));
    }

    /** Earlier releases ask with an empty request whether the service is known, and call its format version 1. */
    @Override
    public MessageNotices fromLink(Payload request) {
        if (request.isEmpty()) {
            return new MessageNotices(0, List.of());
        }
        if (request.bytes()[0] != EarlierNotices.VERSION) {
            return present.fromLink(request);
        }
        byte[] renumbered = request.bytes().clone();
        renumbered[0] = MessageNotices.VERSION;
        return present.fromLink(Payload.of(renumbered));
    }

    @Override
    public Payload toStored(MessageNotices notices) {
        return hasFeeds() ? present.toStored(notices) : EarlierNotices.encode(notices.notices());
    }

    /** Such notices can still be in a feed when the upgrade has ended. */
    @Override
    public MessageNotices fromStored(Payload body) {
        return !body.isEmpty() && body.bytes()[0] == EarlierNotices.VERSION
                ? new MessageNotices(0, EarlierNotices.decode(body))
                : present.fromStored(body);
    }

    @Override
    public void close() {
        RepeatingTask running = reminder;
        if (running != null) {
            running.stop();
        }
    }
}
