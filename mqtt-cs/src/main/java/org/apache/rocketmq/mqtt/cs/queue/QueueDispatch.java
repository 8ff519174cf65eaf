// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.dispatch.DispatchRules;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;
import org.apache.rocketmq.mqtt.cs.group.dispatch.MemberState;
import org.apache.rocketmq.mqtt.cs.group.dispatch.WaitingMessages;
import org.jspecify.annotations.Nullable;

/**
 * Applies the arguments of a named queue to the messages that wait for its consumers. A queue that
 * {@linkplain QueuePolicy#readsAhead reads ahead} has the next message of each broker, and lets it expire on time.
 * Event loop only; ends with the session.
 */
final class QueueDispatch implements DispatchRules {
    /** Priorities apply among so many of the oldest waiting messages. */
    static final int PRIORITY_WINDOW = 1_000;

    private static final long PRIORITY_BYTES = 4 << 20;

    private final QueueSession session;
    private final GroupDispatcher dispatcher;
    private final WaitingMessages waiting;

    /** The single active consumer, or the last one while it has messages. */
    private @Nullable MemberState active;

    private @Nullable Future<?> timer;
    private long timerAtMillis = Long.MAX_VALUE;

    QueueDispatch(QueueSession session, GroupDispatcher dispatcher) {
        this.session = session;
        this.dispatcher = dispatcher;
        this.waiting = dispatcher.waiting;
        dispatcher.follow(this);
        session.readAheadFor(this::needsMessageOf, dispatcher::dispatchWaiting);
    }

    @Override
    public int priorityOf(GroupMessage message) {
        int most = session.policy().maxPriority();
        return most == 0 ? 0 : Math.min(most, session.loop.ofQueues().protocol().priorityOf(message.head()));
    }

    /** The next active consumer waits until the last one has answered its messages, which keeps their order. */
    @Override
    public List<MemberState> eligible(List<MemberState> open) {
        if (!session.policy().isSingleActive()) {
            return open;
        }
        MemberState first = open.stream()
                .filter(state -> state.member.window() > 0)
                .reduce((one, later) -> later.member.priority() > one.member.priority() ? later : one)
                .orElse(null);
        if (active == null || active.held.isEmpty()) {
            active = first;
        }
        return open.stream()
                .filter(state -> state.member.window() == 0 || (state == first && state == active))
                .toList();
    }

    @Override
    public boolean isStillInTime(GroupMessage message) {
        return !message.isTooLate(session.loop.host());
    }

    @Override
    public @Nullable GroupMessage returned(GroupMessage message) {
        long limit = session.policy().deliveryLimit();
        if (limit == QueuePolicy.UNLIMITED) {
            return message.redelivered(0);
        } else if (message.returns() >= limit) {
            return null;
        }
        GroupMessage again = message.redelivered(message.returns() + 1);
        session.returned(again);
        return again;
    }

    @Override
    public boolean review() {
        QueuePolicy policy = session.policy();
        if (waiting.earliestExpiry() != Long.MAX_VALUE) {
            waiting.expired(session.loop.host().millis())
                    .forEach(each -> dispatcher.giveUp(each, GroupDispatcher.Cause.EXPIRED));
        }
        if (policy.limitsLength() && session.isOpen()) {
            trim(policy, session.length());
        }
        awaitExpiry();
        return policy.readsAhead();
    }

    /** Waits for the next message of each broker, since any of them may be the oldest. */
    private void trim(QueuePolicy policy, QueueLength unread) {
        while (!waiting.isEmpty()
                && isTooLong(policy, unread)
                && unread.brokers(session::hasPassed).stream().allMatch(waiting::hasAnyOf)
                && isTooLong(policy, unread)) { // the session may have omitted messages
            dispatcher.giveUp(waiting.oldest(), GroupDispatcher.Cause.MAXLEN);
        }
    }

    private boolean isTooLong(QueuePolicy policy, QueueLength unread) {
        return waiting.size() + unread.messages() > policy.maxLength()
                || waiting.payloadBytes() + unread.bytes() > policy.maxBytes();
    }

    private void awaitExpiry() {
        long next = waiting.earliestExpiry();
        if (next < timerAtMillis && session.isOpen()) {
            close();
            timerAtMillis = next;
            timer = session.executor()
                    .schedule(this::onTimer, next - session.loop.host().millis(), TimeUnit.MILLISECONDS);
        }
    }

    private void onTimer() {
        timerAtMillis = Long.MAX_VALUE;
        PortCall.run(dispatcher::dispatchWaiting, session);
    }

    private boolean needsMessageOf(String broker) {
        return !waiting.hasAnyOf(broker) || (session.policy().maxPriority() > 0 && hasRoomToSort());
    }

    /** Half of the memory of groups stays free for the messages that consumers can take. */
    private boolean hasRoomToSort() {
        MemoryBudget budget = session.loop.delivery().cache().budget();
        return waiting.size() < PRIORITY_WINDOW
                && waiting.payloadBytes() < PRIORITY_BYTES
                && budget.room(Use.GROUPS) > budget.used(Use.GROUPS);
    }

    /** Stops the timer. */
    void close() {
        Timers.cancel(timer);
    }
}
