// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin.CommitLogEnds;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts.Server;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays acknowledgements, and deliveries of QoS 2, until a slave has the message. There is no timeout: the
 * publisher would send the message again, and it would be stored twice. {@code pendingMemory} limits the waiting
 * messages. Each broker has one open request at most. Any thread; one loop owns the backlogs.
 */
final class ReplicationWaiter {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWaiter.class);
    private static final Backoff PAUSES = new Backoff(2, 500);

    /** Requests in a row that end no wait, after which the operator is told. Their pauses add up to three seconds. */
    static final int STALLED_AFTER = 14;

    private final Executor owner;
    private final Function<Broker, CompletionStage<CommitLogEnds>> ends;
    private final Scheduler scheduler;
    private final BooleanSupplier givesUpMessages;

    /** A broker is polled as long as it has an entry. */
    private final Map<Broker, Backlog> backlogs = new HashMap<>();

    /** For other threads: the brokers with too many fruitless polls. */
    private final Set<Broker> stalled = ConcurrentHashMap.newKeySet();

    /** For other threads: a slave has all messages before this log position, unless a later log generation lacks it. */
    private final Map<Broker, Long> copiedTo = new ConcurrentHashMap<>();

    private static final class Backlog {
        List<Waiting> messages = new ArrayList<>();
        int fruitlessPolls;
    }

    private static final class Waiting {
        final CompletableFuture<Void> copied = new CompletableFuture<>();
        final long position; // negative if the broker did not tell it
        final boolean needsSlave;
        final String master;
        final long logGeneration;
        long end = -1; // an offset of the master's commit log behind the message; -1: not known yet
        boolean hadAnswer;
        boolean isRead;

        Waiting(Broker broker, long position, boolean needsSlave) {
            this.needsSlave = needsSlave;
            this.position = position;
            this.master = broker.address();
            this.logGeneration = broker.logGeneration();
        }

        /** The log of another master can have other messages at the same offsets. */
        boolean mayBeLost(Broker broker) {
            return !broker.hasMaster()
                    || (isRead && !broker.answers()) // the reader goes on at a slave
                    || !broker.address().equals(master)
                    || broker.logGeneration() != logGeneration
                    || broker.isOfEarlierGeneration(position);
        }

        boolean isCopied(Broker broker, CommitLogEnds now) {
            // A master may show a message late, and the first answer may be older than the message. That end of the log
            // is before the message, so a slave that has reached it may still lack the message.
            // (ReplicationWaiterTest#waitsUntilTheMasterShowsTheMessage)
            // (ReplicationWaiterTest#theFirstAnswerDoesNotCountForAMessageWithoutAPosition)
            boolean isShown = position < 0 ? hadAnswer : broker.positionOf(now.master()) > position;
            hadAnswer = true;
            if (end < 0 && isShown) {
                end = now.master();
            }
            return end >= 0 && end <= now.slave();
        }
    }

    /**
     * @param ends asks a broker for the ends of the commit logs of its master and slaves
     * @param givesUpMessages whether the gateway steps back
     */
    ReplicationWaiter(
            Function<Broker, CompletionStage<CommitLogEnds>> ends,
            BooleanSupplier givesUpMessages,
            Scheduler scheduler,
            Executor owner) {
        this.owner = owner;
        this.ends = ends;
        this.givesUpMessages = givesUpMessages;
        this.scheduler = scheduler;
    }

    /**
     * Completes when a slave has the message at a log position. Fails with RETRY if the master goes before that, or if
     * the gateway steps back and does not reach the master.
     *
     * @param needsSlave false if the wait also ends when the master has no slave, as after a failover
     */
    CompletionStage<Void> await(Broker broker, long position, boolean needsSlave) {
        if (!needsSlave && broker.hasMaster() && !broker.hasSlave()) {
            return CompletableFuture.completedStage(null);
        }
        return isHopeless(broker)
                ? CompletableFuture.failedStage(masterAway(broker))
                : add(broker, new Waiting(broker, position, needsSlave));
    }

    /**
     * The master is still listed, so the wait would last until this gateway reaches it again. The publisher's later
     * messages would stay here as long. If one has RETAIN, the writers of its topic at all gateways would wait for it.
     * See {@code ReplicationWaiterTest#givesUpAtASilentMasterOnlyWhileTheGatewayStepsBack}.
     */
    private boolean isHopeless(Broker broker) {
        return givesUpMessages.getAsBoolean() && !broker.answers();
    }

    private static GatewayException masterAway(Broker broker) {
        return new GatewayException(
                Category.RETRY, broker + ": its master is away, and its slaves may lack the latest messages");
    }

    /**
     * Completes when subscribers may get a message of QoS 2 that was just read. If only the master had it, the next master would
     * store and deliver it again [MQTT-4.3.3-2]. Fails with RETRY.
     */
    CompletionStage<Void> awaitRead(Broker broker, long position) {
        long copied = copiedTo.getOrDefault(broker, -1L);
        if (position < copied && !broker.isOfEarlierGeneration(copied - 1)) {
            return CompletableFuture.completedStage(null);
        }
        Waiting message = new Waiting(broker, position, false);
        message.isRead = true;
        return add(broker, message);
    }

    private CompletionStage<Void> add(Broker broker, Waiting message) {
        owner.execute(() -> {
            boolean isFirst = !backlogs.containsKey(broker);
            backlogs.computeIfAbsent(broker, fresh -> new Backlog()).messages.add(message);
            if (isFirst) {
                poll(broker);
            }
        });
        return message.copied;
    }

    private void poll(Broker broker) {
        ends.apply(broker)
                .whenCompleteAsync(
                        (now, fault) -> {
                            if (fault != null) {
                                LOG.debug("broker={} does not report its replication: {}", broker, fault.toString());
                            }
                            removeFinished(broker, now).forEach(Runnable::run);
                        },
                        owner);
    }

    /** Returns the calls that end their waits, and plans the next request if other messages are left. */
    private List<Runnable> removeFinished(Broker broker, @Nullable CommitLogEnds now) {
        Backlog backlog = backlogs.getOrDefault(broker, new Backlog());
        List<Runnable> finished = new ArrayList<>();
        List<Waiting> left = new ArrayList<>();
        for (Waiting each : backlog.messages) {
            if (each.mayBeLost(broker) || isHopeless(broker)) {
                finished.add(() -> each.copied.completeExceptionally(masterAway(broker)));
            } else if (now != null && each.isCopied(broker, now)) {
                copiedTo.put(broker, broker.positionOf(each.end));
                finished.add(() -> each.copied.complete(null));
            } else if (!each.needsSlave && !broker.hasSlave()) {
                finished.add(() -> each.copied.complete(null));
            } else {
                left.add(each);
            }
        }
        backlog.messages = left;
        backlog.fruitlessPolls = finished.isEmpty() ? backlog.fruitlessPolls + 1 : 0;
        if (backlog.fruitlessPolls == STALLED_AFTER) {
            stalled.add(broker);
            LOG.error("{}", noSlave(broker));
        } else if (backlog.fruitlessPolls == 0) {
            stalled.remove(broker);
        }
        if (left.isEmpty()) {
            backlogs.remove(broker);
        } else {
            scheduler.after(PAUSES.pauseMillis(Math.max(0, backlog.fruitlessPolls - 1)), () -> poll(broker));
        }
        return finished;
    }

    /** Names the masters that have no slave, or none that follows them. */
    List<Finding> findings(Collection<Broker> masters) {
        return masters.stream()
                .filter(broker -> !broker.hasSlave() || stalled.contains(broker))
                .map(ReplicationWaiter::noSlave)
                .toList();
    }

    private static Finding noSlave(Broker broker) {
        return Finding.noSlave(new Server("", broker.name(), MixAll.MASTER_ID, broker.address()));
    }
}
