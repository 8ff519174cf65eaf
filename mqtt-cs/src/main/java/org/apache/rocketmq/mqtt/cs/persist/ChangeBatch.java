// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionChange.Subscribed;
import org.apache.rocketmq.mqtt.common.model.SessionChange.Unsubscribed;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;

/**
 * Changes of one session that are written together. Only the last change of each packet id and of each queue position
 * is kept, so the size is limited by the session's subscriptions and messages in flight, however long the store is
 * unavailable. A message that is sent and acknowledged in between is not written. Event loop only.
 * See {@code ChangeBatchTest#omitsAMessageThatIsAcknowledgedBeforeTheWrite}.
 */
final class ChangeBatch {

    private final List<SessionChange> subscriptions = new ArrayList<>(0);
    private final ProgressSet progress = new ProgressSet();
    private final Map<Integer, SessionChange> sent = new LinkedHashMap<>(4);
    /** Packet ids in {@link #sent} that are certainly free in the store. */
    private final Set<Integer> unknownToStore = new HashSet<>(0);

    private final Map<Integer, SessionChange> received = new LinkedHashMap<>(0);
    private Map<QueueName, RetainedChange> retained = Map.of();
    private final Queue<CompletableFuture<Void>> waiters = new ArrayDeque<>(1);

    private record RetainedChange(List<SessionChange> changes, boolean isUnknownToStore) {}

    void add(SessionChange change) {
        switch (change) {
            case SessionChange.Sent message -> {
                int packetId = message.delivery().packetId();
                // If this batch has the end of an earlier message with the same packet id, the store still has that
                // message. The packet id must then be written, or the client would get the earlier message again.
                // (ChangeBatchTest#writesTheEndOfAMessageThatTheStoreHas)
                if (!sent.containsKey(packetId)) {
                    unknownToStore.add(packetId);
                }
                addSent(packetId, change);
            }
            case SessionChange.Taken message -> addSent(message.delivery().packetId(), change);
            case SessionChange.Released message -> addSent(message.packetId(), change);
            case SessionChange.Completed message -> {
                if (unknownToStore.remove(message.packetId())) {
                    sent.remove(message.packetId());
                } else {
                    addSent(message.packetId(), change);
                }
            }
            case SessionChange.Received message -> received.put(message.packetId(), change);
            case SessionChange.Forgotten message -> received.put(message.packetId(), change);
            case Subscribed _,
                    Unsubscribed _,
                    SessionChange.Moved _,
                    SessionChange.SentAhead _,
                    SessionChange.ReachedOffset _,
                    SessionChange.SawEntry _,
                    SessionChange.ExpiresAfter _ -> addQueue(change);
        }
    }

    /**
     * Adds a change of an earlier connection. Its last write may have reached the store, so the end of its messages
     * must be written. See {@code ChangeBatchTest#writesTheEndOfAnInheritedMessage}.
     */
    void addInherited(SessionChange change) {
        add(change);
        unknownToStore.clear();
    }

    /** The order of these changes is the order in which the messages were sent to the client. */
    private void addSent(int packetId, SessionChange change) {
        SessionChange before = sent.remove(packetId);
        // The store may not have the message yet, and would ignore its release.
        // (ChangeBatchTest#keepsAMessageThatIsReleasedWhileItsWriteFails)
        sent.put(
                packetId,
                change instanceof SessionChange.Released && before instanceof SessionChange.Sent unwritten
                        ? new SessionChange.Sent(unwritten.delivery().release())
                        : change);
    }

    private void addQueue(SessionChange change) {
        if (change instanceof Unsubscribed unsubscribed) {
            // Positions are written after subscriptions, so the queue would get a position again, which nothing
            // removes. (ChangeBatchTest#anEndedSubscriptionGetsNoPositionAgain)
            progress.remove(unsubscribed.queue());
        }
        // A client may repeat a SUBSCRIBE while the store is away. Only the last QoS and options are kept, but with the
        // first start, or the client would miss the messages in between.
        // (ChangeBatchTest#aRepeatedSubscriptionKeepsItsFirstStart)
        int last = subscriptions.size() - 1;
        if (change instanceof Subscribed subscribed
                && last >= 0
                && subscriptions.get(last) instanceof Subscribed before
                && before.filter().equals(subscribed.filter())) {
            subscriptions.set(
                    last,
                    new Subscribed(
                            before.filter(), subscribed.qos(), before.queue(), before.from(), subscribed.options()));
        } else {
            subscriptions.add(change);
        }
    }

    void addProgress(QueueProgress changed) {
        progress.add(changed);
    }

    void addRetained(QueueName name, RetainedPosition position, boolean isFirst) {
        RetainedChange before = retained.get(name);
        putRetained(name, position.changes(name), before == null ? isFirst : before.isUnknownToStore);
    }

    /**
     * Usually the retained messages of a SUBSCRIBE are all sent before the next write, and their position is never
     * written. After a failed write the store may have the position, and the next connection would send them again.
     * See {@code ChangeBatchTest#removesThePositionOfRetainedMessagesOnlyIfTheStoreMayHaveIt}.
     */
    void endRetained(QueueName name) {
        RetainedChange before = retained.get(name);
        if (before != null && before.isUnknownToStore) {
            retained.remove(name);
        } else {
            putRetained(name, List.of(new SessionField(name).removal()), false);
        }
    }

    private void putRetained(QueueName name, List<SessionChange> changes, boolean isUnknownToStore) {
        retained = retained.isEmpty() ? new LinkedHashMap<>() : retained;
        retained.put(name, new RetainedChange(changes, isUnknownToStore));
    }

    /** Completes when the batch is written. */
    CompletionStage<Void> whenWritten() {
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        waiters.add(waiter);
        return waiter;
    }

    /**
     * Adds all changes and waiters of a later batch of the same session. The store may have this batch nevertheless,
     * although it was not acknowledged, so none of its packet ids is certainly free there.
     * See {@code ChangeBatchTest#theStoreAlwaysReachesTheSameState}.
     */
    void append(ChangeBatch later) {
        subscriptions.removeIf(
                SessionChange.SawEntry.class::isInstance); // only hints, which would pile up while writes fail
        later.subscriptions.forEach(this::addQueue);
        later.progress.all().forEach(progress::add);
        unknownToStore.clear();
        later.unknownToStore.stream()
                .filter(packetId -> !sent.containsKey(packetId))
                .forEach(unknownToStore::add);
        later.sent.forEach(this::addSent);
        received.putAll(later.received);
        for (ChangeBatch batch : List.of(this, later)) {
            new LinkedHashMap<>(batch.retained).forEach((name, change) -> putRetained(name, change.changes, false));
        }
        waiters.addAll(later.waiters);
    }

    int movedQueues() {
        return progress.queues();
    }

    /** How many messages of QoS 2 may be sent when the batch is written. */
    int sentExactlyOnce() {
        int count = 0;
        for (SessionChange change : sent.values()) {
            if (change instanceof SessionChange.Taken
                    || (change instanceof SessionChange.Sent message
                            && message.delivery().qos() == Qos.EXACTLY_ONCE
                            && !message.delivery().released())) {
                count++;
            }
        }
        return count;
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    boolean isEmpty() {
        return subscriptions.isEmpty()
                && progress.queues() == 0
                && sent.isEmpty()
                && received.isEmpty()
                && retained.isEmpty();
    }

    /**
     * The changes to write now, with the present position in each queue. Each write also has the messages that were sent
     * beyond a position, or one of QoS 2 would come again after a crash as soon as it is no longer in flight
     * [MQTT-4.3.3-1]. See {@code SessionWriterTest#eachCommitWritesWhatWasSentAhead}
     */
    List<SessionChange> changes() {
        List<SessionChange> changes = new ArrayList<>(subscriptions);
        for (QueueProgress one : progress.all()) {
            if (one.sentUpTo() >= 0) {
                changes.add(new SessionChange.Moved(one.queue(), one.broker(), one.sentUpTo()));
            }
            List<Long> ahead = one.sentAhead();
            if (!ahead.isEmpty()) {
                changes.add(new SessionChange.SentAhead(one.queue(), one.broker(), ahead));
            }
        }
        retained.values().forEach(each -> changes.addAll(each.changes));
        changes.addAll(sent.values());
        changes.addAll(received.values());
        return changes;
    }

    void written() {
        CompletableFuture<Void> waiter;
        while ((waiter = waiters.poll()) != null) {
            waiter.complete(null);
        }
    }

    void abandon(GatewayException reason) {
        CompletableFuture<Void> waiter;
        while ((waiter = waiters.poll()) != null) {
            waiter.completeExceptionally(reason);
        }
    }
}
