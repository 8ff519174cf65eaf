// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Answer;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.SpecialTopics;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.access.TopicLimits;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of one connection like those of a client, and acknowledges each when RocketMQ has it, if only as a
 * dead letter. After any other failure it takes no further message, so that the server sends the rest again in their
 * order. Event loop only.
 */
final class InboundMessages {
    private final BridgeServices services;
    private final Bridge bridge;
    private final ClientId session;
    private final Origin origin;
    private final Owner owner;
    private final PublishHistory history = new PublishHistory();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private int storing;
    private boolean isStopped;

    interface Owner extends SessionOwner {
        void stored();

        /** A message was given up, and the others go on. */
        void report(String failure);

        /** The connection must end. */
        void interrupt(String failure);
    }

    /** @param claim of the forward's session. With it, a gateway that has lost the bridge replaces no retained message */
    InboundMessages(BridgeServices services, Bridge bridge, SessionStore.Claim claim, Owner owner) {
        this.services = services;
        this.bridge = bridge;
        this.session = claim.client();
        this.origin = new Origin.Published(claim);
        this.owner = owner;
    }

    void received(Message remote, @Nullable String invalid, Runnable done) {
        Message message = bridge.toLocal(remote, session);
        if (isStopped) {
            services.counters().notStored().add(remote.qos() == Qos.AT_MOST_ONCE ? 1 : 0);
        } else if (message == null) {
            services.counters().unwanted().increment();
            done.run();
        } else if (invalid != null) {
            storing++;
            notStored(message, new GatewayException(Category.REFUSED, invalid), done);
        } else {
            storing++;
            PortCall.call(
                    owner,
                    () -> store(message),
                    stored -> {
                        services.counters().stored().increment();
                        owner.stored();
                        finish(done);
                    },
                    fault -> notStored(message, GatewayException.of(fault), done));
        }
    }

    /** For a dead letter that an operator sends again. */
    CompletionStage<Answer> storeAgain(Message message) {
        return PortCall.invoke(() -> store(message, new PublishHistory())).handle((stored, fault) -> {
            if (fault == null) {
                return Answer.ACCEPTED;
            }
            GatewayException cause = GatewayException.of(fault);
            return cause.category() == Category.REFUSED
                    ? Answer.refused(textOf(cause))
                    : Answer.unavailable(textOf(cause));
        });
    }

    private CompletionStage<Void> store(Message message) {
        return store(message, history).whenComplete((stored, fault) -> {
            if (fault != null
                    && message.qos() != Qos.AT_MOST_ONCE
                    && GatewayException.of(fault).category() != Category.REFUSED) {
                history.withdraw(); // later messages must not be stored before it comes again [MQTT-4.6.0-5]
            }
        });
    }

    /** Fails with REFUSED only if the message itself is the reason. */
    private CompletionStage<Void> store(Message message, PublishHistory earlier) {
        String fault = faultOf(message.topic());
        if (fault != null) {
            throw new GatewayException(Category.REFUSED, fault);
        }
        CompletionStage<Message> retained = services.store().retainAhead(message, origin, () -> false);
        return retained == null
                ? services.store().store(message, origin, null, earlier, null)
                : services.store()
                        .storeRetained(
                                message, retained.exceptionally(InboundMessages::notRetained), origin, earlier, null);
    }

    /** The metadata also refuses a message because another gateway has the bridge, and that one must get it. */
    private static Message notRetained(Throwable fault) {
        GatewayException cause = GatewayException.of(fault);
        throw cause.isTooLarge() || cause.quota() != null ? cause : new GatewayException(Category.RETRY, textOf(cause));
    }

    private @Nullable String faultOf(TopicName topic) {
        String name = topic.value();
        ClientId addressee = topic.addressee();
        if (addressee != null && Forward.isSession(addressee)) {
            return "the topic addresses a forward (expected: a client)";
        }
        if (SystemTopics.showsClients(name)
                || SystemTopics.hasFigures(name)
                || topic.isReply()
                || DelayedTopic.isOne(topic)) {
            return "the topic has a meaning for the gateways (expected: a localPrefix)";
        }
        String limits = TopicLimits.expectedFor(name, services.limits());
        return limits != null ? "the topic is too long (expected: " + limits + ")" : SpecialTopics.faultOf(topic);
    }

    private void notStored(Message message, GatewayException fault, Runnable done) {
        String failure = "topic=" + LogText.of(message.topic().value()) + " was not stored: " + textOf(fault);
        if (fault.category() != Category.REFUSED) {
            leave(message, failure, done);
            return;
        }
        PortCall.call(
                owner,
                () -> services.ports().retries().bury(session, message, "not stored: " + textOf(fault)),
                buried -> {
                    services.counters().deadLetters().increment();
                    owner.report(failure);
                    finish(done);
                },
                second -> {
                    if (GatewayException.of(second).isTooLarge()) {
                        drop(failure, done);
                    } else {
                        leave(message, failure, done);
                    }
                });
    }

    /** Leaves a message to the server, which sends one of QoS 1 again on the next connection. */
    private void leave(Message message, String failure, Runnable done) {
        if (message.qos() == Qos.AT_MOST_ONCE) {
            drop(failure, done);
        } else {
            history.withdraw();
            owner.interrupt(failure);
            finish(() -> {});
        }
    }

    private void drop(String failure, Runnable done) {
        services.counters().notStored().increment();
        owner.report(failure);
        finish(done);
    }

    private void finish(Runnable done) {
        done.run();
        if (--storing == 0 && isStopped) {
            finished.complete(null);
        }
    }

    private static String textOf(GatewayException fault) {
        return LogText.of(GatewayException.plainText(fault));
    }

    /** Takes no further message. Completes on the event loop when the store has finished the earlier ones. */
    CompletionStage<Void> stop() {
        isStopped = true;
        if (storing == 0) {
            finished.complete(null);
        }
        return finished;
    }
}
