// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.DeathHeaders;
import org.apache.rocketmq.mqtt.amqp.mapping.MessageMapping;
import org.apache.rocketmq.mqtt.amqp.topology.Routed;
import org.apache.rocketmq.mqtt.amqp.topology.TenantExchanges;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutingNote;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.group.QueueProtocol;

/** Gives queues the priorities of their messages, routes their dead letters, and waits for their publishers. Any thread. */
record DeadLetterRouting(TenantExchanges exchanges, Host host) implements QueueProtocol {
    @Override
    public int priorityOf(Message message) {
        return MessageMapping.priorityOf(message);
    }

    @Override
    public CompletionStage<List<Message>> route(DeadLetter letter) {
        return Stages.invoke(() -> routed(letter, host.millis())).handle((routed, fault) -> {
            if (fault == null && routed.exchange() != null) {
                var _ = letter.ended().thenRun(routed.onFinished());
                for (TopicName each : routed.passedTo()) {
                    if (!letter.mayPublish().test(each)) {
                        throw refused("the user who declared the queue may not publish to " + Tenant.local(each));
                    }
                }
                return routed.messages();
            } else if (fault == null) {
                throw refused("no exchange '" + letter.target().exchange() + "'");
            }
            Throwable cause = Stages.causeOf(fault);
            throw cause instanceof IllegalArgumentException || cause instanceof AmqpException
                    ? refused(String.valueOf(cause.getMessage()))
                    : GatewayException.of(fault);
        });
    }

    /** The queue is the publisher, so that a dead letter does not pass for a message of a device. */
    private CompletionStage<Routed> routed(DeadLetter letter, long nowMillis) {
        AmqpMessage dead = MessageMapping.toAmqp(TenantMessages.local(letter.message()), letter.source(), nowMillis);
        String reason = letter.death().name().toLowerCase(Locale.ROOT);
        return exchanges
                .of(Tenant.of(letter.queue()))
                .route(
                        DeathHeaders.deadLetterOf(
                                dead,
                                RoutingNote.of(letter.message()).keys(),
                                Tenant.local(letter.queue()),
                                reason,
                                letter.target(),
                                nowMillis),
                        QueueIds.sessionOf(letter.queue()),
                        nowMillis,
                        false);
    }

    @Override
    public CompletionStage<Void> awaitPublishers(Tenant tenant) {
        return exchanges.of(tenant).awaitPublishers();
    }

    private static GatewayException refused(String why) {
        return new GatewayException(GatewayException.Category.REFUSED, why);
    }
}
