// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.Method;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.DeathHeaders;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.jspecify.annotations.Nullable;

/** Sends the messages of one channel, and keeps them by delivery tag until the client answers. Event loop only. */
final class Deliveries {
    private final ConnectionContext connection;
    private final ChannelOutput output;

    /** In the order of their tags. The queues limit their number. */
    private final Map<Long, Sent> unanswered = new LinkedHashMap<>();

    /** The answers of the open transaction, by tag. Their messages still count for the prefetch. */
    private final NavigableMap<Long, Answer> uncommitted = new TreeMap<>();

    private boolean isTransactional;
    private long lastTag;
    private int ofConsumers;

    enum Outcome {
        ACKNOWLEDGED,
        REQUEUED,
        REJECTED,
        EXPIRED,
        TOO_LARGE
    }

    /** @param consumer null for a message of {@code basic.get} */
    private record Sent(
            GroupMessage message,
            QueueMember member,
            @Nullable QueueConsumer consumer,
            long atNanos) {}

    private record Answer(Sent sent, Outcome outcome) {}

    Deliveries(ConnectionContext connection, ChannelOutput output) {
        this.connection = connection;
        this.output = output;
    }

    /** @param whole null if the broker has deleted the message */
    void deliver(QueueConsumer consumer, GroupMessage message, @Nullable Message whole) {
        Sent sent = new Sent(message, consumer.member(), consumer, connection.nanoTime());
        if (whole == null) {
            connection.services().meters().expired.increment();
            finish(sent, Outcome.ACKNOWLEDGED);
            return;
        } else if (consumer.hasExpired(message)) {
            finish(sent, Outcome.EXPIRED);
            return;
        }
        AmqpMessage content = contentOf(message, whole);
        Method method = new Basic.Deliver(
                consumer.tag, lastTag + 1, message.isRedelivered(), content.exchange(), content.routingKey());
        var _ = send(method, content, whole, sent, consumer.acknowledges);
    }

    /** Returns false if the message cannot be sent, and has become a dead letter. */
    boolean answerGet(QueueMember member, GroupMessage message, Message whole, boolean needsAnswer, int waiting) {
        AmqpMessage content = contentOf(message, whole);
        Method method = new Basic.GetOk(
                lastTag + 1, message.isRedelivered(), content.exchange(), content.routingKey(), waiting);
        return send(method, content, whole, new Sent(message, member, null, connection.nanoTime()), needsAnswer);
    }

    private AmqpMessage contentOf(GroupMessage message, Message whole) {
        AmqpMessage content = connection
                .host()
                .toSend(
                        message,
                        TenantMessages.local(DeniedReplies.redirect(whole, connection.queues().access)),
                        connection.session().host().millis());
        return DeathHeaders.withDeliveryCount(content, message.returns());
    }

    private boolean send(Method method, AmqpMessage content, Message whole, Sent sent, boolean needsAnswer) {
        if (!output.deliver(method, content.properties(), whole, sent.message.source())) {
            finish(sent, Outcome.TOO_LARGE);
            return false;
        }
        lastTag++;
        connection.session().delivered(whole, needsAnswer);
        if (needsAnswer) {
            unanswered.put(lastTag, sent);
            ofConsumers += sent.consumer == null ? 0 : 1;
        } else {
            finish(sent, Outcome.ACKNOWLEDGED);
        }
        return true;
    }

    /** @param isMultiple whether all earlier messages are meant too; with the tag 0, all messages */
    void settle(long tag, boolean isMultiple, Outcome outcome) {
        boolean isAll = isMultiple && tag == 0;
        if (!isAll && !unanswered.containsKey(tag)) {
            throw ReplyCode.PRECONDITION_FAILED.because("unknown delivery tag " + tag);
        } else if (!isMultiple) {
            answered(tag, Objects.requireNonNull(unanswered.remove(tag)), outcome);
            return;
        }
        for (Iterator<Map.Entry<Long, Sent>> all = unanswered.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, Sent> next = all.next();
            if (!isAll && next.getKey() > tag) {
                break;
            }
            answered(next.getKey(), next.getValue(), outcome);
            all.remove();
        }
    }

    private void answered(long tag, Sent sent, Outcome outcome) {
        if (isTransactional) {
            uncommitted.put(tag, new Answer(sent, outcome));
        } else {
            settle(sent, outcome);
        }
    }

    /** From now on, answers take effect with {@link #commit}. */
    void selectTransactions() {
        isTransactional = true;
    }

    void commit() {
        while (!uncommitted.isEmpty()) {
            Answer next = uncommitted.pollFirstEntry().getValue();
            settle(next.sent, next.outcome);
        }
    }

    /** The messages stay with the client, which can answer them again. */
    void rollBack() {
        if (!uncommitted.isEmpty()) {
            Map<Long, Sent> all = new TreeMap<>(unanswered);
            uncommitted.forEach((tag, answer) -> all.put(tag, answer.sent));
            uncommitted.clear();
            unanswered.clear();
            unanswered.putAll(all);
        }
    }

    /** Takes effect at once, also in a transaction. */
    void requeueUnanswered() {
        List<Sent> all = List.copyOf(unanswered.values());
        unanswered.clear();
        all.forEach(sent -> settle(sent, Outcome.REQUEUED));
    }

    void requeueAll() {
        rollBack();
        requeueUnanswered();
    }

    private void settle(Sent sent, Outcome outcome) {
        ofConsumers -= sent.consumer == null ? 0 : 1;
        connection.session().settled(outcome == Outcome.ACKNOWLEDGED);
        if (outcome != Outcome.ACKNOWLEDGED) {
            connection.queues().returned(sent.member);
        }
        finish(sent, outcome);
    }

    private static void finish(Sent sent, Outcome outcome) {
        if (sent.consumer != null) {
            sent.consumer.settled(sent.message);
        }
        switch (outcome) {
            case ACKNOWLEDGED -> sent.member.acknowledge(sent.message);
            case REQUEUED -> sent.member.requeue(sent.message);
            case REJECTED -> sent.member.reject(sent.message);
            case EXPIRED -> sent.member.expire(sent.message);
            case TOO_LARGE -> sent.member.bury(sent.message, "its properties exceed frame_max of an AMQP consumer");
        }
    }

    /** Without the messages of {@code basic.get}, to which no prefetch count applies. */
    int ofConsumers() {
        return ofConsumers;
    }

    int size() {
        return unanswered.size() + uncommitted.size();
    }

    /** Whether the client has kept a message for longer than it may. */
    boolean isOverdue() {
        return (!unanswered.isEmpty()
                        && isOverdue(unanswered.values().iterator().next()))
                || (!uncommitted.isEmpty() && isOverdue(uncommitted.firstEntry().getValue().sent));
    }

    private boolean isOverdue(Sent sent) {
        return connection.nanoTime() - sent.atNanos
                > connection.services().consumerTimeout().toNanos();
    }
}
