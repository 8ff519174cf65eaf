// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.impl.AMQImpl;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;
import org.jspecify.annotations.Nullable;

/** One consumer, with the messages that its queue has given it and the client has not answered. Event loop only. */
final class QueueConsumer {

    final String tag;
    final String queue;
    final QueueSettings settings;
    final boolean acknowledges;
    private final boolean isExclusive;
    private final int priority;
    private final ServiceSession session;
    private final Runnable changed;
    private Prefetch prefetch;
    private QueueMember member;

    /** Not sent yet; at most one window. */
    private final ArrayDeque<GroupMessage> waiting = new ArrayDeque<>();

    /** The waiting and the unacknowledged messages. */
    private final Set<Delivery.Queued> held = new HashSet<>();

    /** The message that the queue is giving at this moment. */
    private Delivery.@Nullable Queued arriving;

    /** Whether the client knows the tag. */
    boolean isStarted;

    boolean isDismissed;

    /** The filters of the queue when the rules last allowed them. */
    List<TopicFilter> allowed = List.of();

    /** Whether the next message waits for the rules, or for its payload. */
    boolean isDelayed;

    /** @param onChange called when the consumer has a new message, or is dismissed */
    QueueConsumer(
            AMQImpl.Basic.Consume method,
            String queue,
            QueueSettings settings,
            Prefetch prefetch,
            ServiceSession session,
            Consumer<QueueConsumer> onChange) {
        this.tag = method.getConsumerTag().isEmpty()
                ? Queues.generatedName(session.host(), "amq.ctag-")
                : method.getConsumerTag();
        this.queue = queue;
        this.settings = settings;
        this.acknowledges = !method.getNoAck();
        this.isExclusive = method.getExclusive();
        this.priority = Arguments.priorityOf(method);
        this.session = session;
        this.prefetch = acknowledges ? prefetch : Prefetch.NONE;
        this.changed = () -> onChange.accept(this);
        this.member = join();
    }

    QueueMember member() {
        return member;
    }

    /** Returns whether the consumer needs another window, which only {@link #rejoin} gives it. */
    boolean limitChannel(int count) {
        prefetch = acknowledges ? prefetch.forChannel(count) : prefetch;
        return prefetch.window() != member.window();
    }

    /** To be called after {@link #stop}. The former member stays until the client has answered its messages. */
    void rejoin() {
        member = join();
    }

    private QueueMember join() {
        return session.join(
                Tenant.of(session.id()).qualify(queue),
                new QueueMember.Role(
                        session.id(),
                        prefetch.window(),
                        isExclusive,
                        priority,
                        message -> {
                            add(message);
                            arriving = message.source();
                            PortCall.run(changed, session.owner());
                            arriving = null;
                        },
                        () -> {
                            isDismissed = true;
                            PortCall.run(changed, session.owner());
                        }));
    }

    /** When another gateway takes the queue over, it gives all unacknowledged messages again. */
    private void add(GroupMessage message) {
        if (held.add(message.source())) {
            waiting.add(message);
        } else {
            member.ignoreCopy();
        }
    }

    /** The next message; null if there is none, or the client has its prefetch count. */
    @Nullable
    GroupMessage next() {
        return isStarted && !isDelayed && held.size() - waiting.size() < member.window() ? waiting.peek() : null;
    }

    /** A message that has not waited for room at the client gets more time, so that a lifetime of 0 reaches it. */
    boolean hasExpired(GroupMessage message) {
        return message.hasExpired(session.host())
                && (!message.source().equals(arriving) || message.isTooLate(session.host()));
    }

    void removeNext() {
        waiting.remove();
    }

    /** Returns whether the message was still waiting. The caller then answers it. */
    boolean takeBack(GroupMessage message) {
        return waiting.remove(message) && held.remove(message.source());
    }

    void settled(GroupMessage message) {
        held.remove(message.source());
    }

    /** Messages that the client has stay with it until it answers them. */
    void stop() {
        member.leave();
    }

    void giveBackWaiting() {
        while (!waiting.isEmpty()) {
            GroupMessage next = waiting.remove();
            settled(next);
            member.giveBack(next);
        }
    }
}
