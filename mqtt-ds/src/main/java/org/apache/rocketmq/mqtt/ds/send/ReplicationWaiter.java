// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin.CommitLogEnds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the acknowledgement of messages that only a master has, until a slave has them, too. There is no timeout: the
 * publisher would send the message again, and it would be stored twice. {@code pendingMemory} limits the waiting
 * messages. Any thread; guarded by this.
 */
final class ReplicationWaiter {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWaiter.class);
    private static final long PAUSE_MILLIS = 200;

    private final Function<Broker, CompletionStage<CommitLogEnds>> ends;
    private final Scheduler scheduler;
    private final Map<Broker, List<Waiting>> waiting = new HashMap<>();

    private static final class Waiting {
        final CompletableFuture<Void> copied = new CompletableFuture<>();
        long end = -1; // a position of the master's commit log behind the message; -1: not known yet
    }

    /** @param ends asks a broker for the ends of the commit logs of its master and slaves */
    ReplicationWaiter(Function<Broker, CompletionStage<CommitLogEnds>> ends, Scheduler scheduler) {
        this.ends = ends;
        this.scheduler = scheduler;
    }

    /** Completes when a slave has everything that the master has stored by now. */
    CompletionStage<Void> await(Broker broker) {
        Waiting message = new Waiting();
        boolean first;
        synchronized (this) {
            List<Waiting> others = waiting.computeIfAbsent(broker, fresh -> new ArrayList<>());
            first = others.isEmpty();
            others.add(message);
        }
        if (first) {
            poll(broker);
        }
        return message.copied;
    }

    private void poll(Broker broker) {
        List<Waiting> polled;
        synchronized (this) {
            polled = List.copyOf(waiting.getOrDefault(broker, List.of()));
        }
        ends.apply(broker).whenComplete((now, fault) -> {
            if (fault != null) {
                LOG.debug("broker={} does not report its replication: {}", broker, fault.toString());
            }
            List<Waiting> copied = fault == null ? removeCopied(broker, polled, now) : List.of();
            copied.forEach(each -> each.copied.complete(null));
            if (fault != null && !broker.hasMaster()) {
                fail(broker);
            }
            if (isAnyWaiting(broker)) {
                scheduler.after(PAUSE_MILLIS, () -> poll(broker));
            }
        });
    }

    private synchronized List<Waiting> removeCopied(Broker broker, List<Waiting> polled, CommitLogEnds now) {
        List<Waiting> copied = new ArrayList<>();
        polled.forEach(each -> each.end = each.end < 0 ? now.master() : each.end);
        Iterator<Waiting> all = waiting.getOrDefault(broker, List.of()).iterator();
        while (all.hasNext()) {
            Waiting each = all.next();
            if (each.end >= 0 && each.end <= now.slave()) {
                all.remove();
                copied.add(each);
            }
        }
        return copied;
    }

    /** The master is gone, perhaps with the messages: their publishers must send them again. */
    private void fail(Broker broker) {
        List<Waiting> left;
        synchronized (this) {
            left = waiting.remove(broker);
        }
        if (left != null) {
            GatewayException gone = new GatewayException(
                    Category.RETRY, broker + " is away, and its slaves may lack the latest messages");
            left.forEach(each -> each.copied.completeExceptionally(gone));
        }
    }

    private synchronized boolean isAnyWaiting(Broker broker) {
        return !waiting.getOrDefault(broker, List.of()).isEmpty();
    }
}
