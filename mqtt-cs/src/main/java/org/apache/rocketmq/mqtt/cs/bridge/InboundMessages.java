// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore.Retaining;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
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
    /** As many as a client may have. More could pass their time limit while they wait for a slow store. */
    private static final int MOST_MESSAGES = 64;

    private static final int MOST_BYTES = 1 << 20;

    final BridgeSession owner;

    private final BridgeServices services;
    private final Bridge bridge;
    private final ClientId session;
    private final Origin origin;
    private final RetainedWrites writes;
    /** The connection limits their size. */
    private final Deque<Inbound> waiting = new ArrayDeque<>();

    private final PublishHistory history = new PublishHistory();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private int storing;
    private long storingBytes;
    private boolean isStopped;

    /** @param end completes when the message is stored or given up */
    private record Inbound(Message message, @Nullable String invalid, Runnable done, CompletableFuture<Void> end) {}

    interface BridgeSession extends SessionOwner {
        void stored();

        /** A message was given up, and the others go on. */
        void report(String failure);

        /** The connection must end. */
        void interrupt(String failure);
    }

    /** @param claim of the forward's session. With it, a gateway that has lost the bridge replaces no retained message */
    InboundMessages(
            BridgeServices services,
            Bridge bridge,
            SessionStore.Claim claim,
            RetainedWrites writes,
            BridgeSession owner) {
        this.writes = writes;
        this.services = services;
        this.bridge = bridge;
        this.session = claim.client();
        this.origin = new Origin.Published(claim);
        this.owner = owner;
    }

    void received(Message remote, @Nullable String invalid, Runnable done) {
        Message message = bridge.toLocal(remote, session);
        String fault =
                invalid != null ? invalid : Tenant.faultOfLocal(remote.topic().value());
        if (isStopped) {
            services.counters().notStored().add(remote.qos() == Qos.AT_MOST_ONCE ? 1 : 0);
        } else if (message == null && fault != null) {
            dropped("topic=" + LogText.of(remote.topic().value()) + " was not stored: " + fault);
            done.run();
        } else if (message == null) {
            services.counters().unwanted().increment();
            done.run();
        } else {
            CompletableFuture<Void> end = new CompletableFuture<>();
            boolean isRetained = message.retain() && invalid == null;
            waiting.add(new Inbound(isRetained ? writes.addInbound(message, end) : message, invalid, done, end));
            proceed();
        }
    }

    private void proceed() {
        while (!waiting.isEmpty()
                && (storing == 0
                        || (storing < MOST_MESSAGES
                                && storingBytes + waiting.element().message.weight() <= MOST_BYTES))) {
            Inbound next = waiting.remove();
            storing++;
            storingBytes += next.message.weight();
            if (next.invalid != null) {
                notStored(next, new GatewayException(Category.REFUSED, next.invalid));
            } else {
                PortCall.call(
                        owner,
                        () -> store(next.message),
                        stored -> stored(next),
                        fault -> notStored(next, GatewayException.of(fault)));
            }
        }
        if (storing == 0 && isStopped) {
            finished.complete(null);
        }
    }

    private void stored(Inbound inbound) {
        services.counters().stored().increment();
        owner.stored();
        if (inbound.message.retain()) {
            writes.remember(inbound.message);
        }
        finish(inbound, true);
    }

    /** For a dead letter that an operator sends again. */
    CompletionStage<Answer> storeAgain(Message message) {
        return Stages.invoke(() -> store(message, new PublishHistory())).handle((stored, fault) -> {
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
        Retaining retained = services.store().retainAhead(message, origin, () -> false);
        return retained == null
                ? services.store().store(message, origin, null, earlier, null)
                : services.store()
                        .storeRetained(
                                message,
                                new Retaining(
                                        retained.message().exceptionally(InboundMessages::notRetained),
                                        retained.write()),
                                origin,
                                earlier,
                                null);
    }

    /** The metadata also refuses a message because another gateway has the bridge, and that one must get it. */
    private static Message notRetained(Throwable fault) {
        GatewayException cause = GatewayException.of(fault);
        boolean isFinal = cause.isTooLarge() || (cause.quota() != null && !QuotaKind.FULL_DISK.equals(cause.quota()));
        throw isFinal ? cause : new GatewayException(Category.RETRY, textOf(cause));
    }

    @Nullable
    String faultOf(TopicName qualified) {
        TopicName topic = Tenant.local(qualified);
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

    private void notStored(Inbound inbound, GatewayException fault) {
        Message message = inbound.message;
        String failure =
                "topic=" + LogText.of(Tenant.local(message.topic().value())) + " was not stored: " + textOf(fault);
        if (fault.category() != Category.REFUSED) {
            leave(inbound, failure);
            return;
        }
        PortCall.call(
                owner,
                () -> services.ports().retries().bury(session, message, "not stored: " + textOf(fault)),
                buried -> {
                    services.counters().deadLetters().increment();
                    owner.report(failure);
                    finish(inbound, true);
                },
                second -> {
                    if (GatewayException.of(second).isTooLarge()) {
                        drop(inbound, failure);
                    } else {
                        leave(inbound, failure);
                    }
                });
    }

    /** Leaves a message to the server, which sends one of QoS 1 again on the next connection. */
    private void leave(Inbound inbound, String failure) {
        if (inbound.message.qos() == Qos.AT_MOST_ONCE) {
            drop(inbound, failure);
        } else {
            history.withdraw();
            owner.interrupt(failure);
            finish(inbound, false);
        }
        if (isStopped) {
            abandon(0);
        }
    }

    private void drop(Inbound inbound, String failure) {
        dropped(failure);
        finish(inbound, true);
    }

    void dropped(String failure) {
        services.counters().notStored().increment();
        owner.report(failure);
    }

    private void finish(Inbound inbound, boolean isDone) {
        if (isDone) {
            inbound.done.run();
        }
        storing--;
        storingBytes -= inbound.message.weight();
        inbound.end.complete(null);
        PortCall.execute(owner.executor(), () -> PortCall.run(this::proceed, owner)); // no recursion
    }

    private void abandon(long kept) {
        while (waiting.size() > kept) {
            Inbound left = waiting.removeLast();
            services.counters().notStored().add(left.message.qos() == Qos.AT_MOST_ONCE ? 1 : 0);
            left.end.complete(null);
        }
    }

    private static String textOf(GatewayException fault) {
        return LogText.of(GatewayException.plainText(fault));
    }

    /**
     * Takes no further message. Those of QoS 0 do not come again, so it goes on up to the first of QoS 1, or a failure.
     * Completes on the event loop when the store has finished.
     */
    CompletionStage<Void> stop() {
        isStopped = true;
        abandon(waiting.stream()
                .takeWhile(each -> each.message.qos() == Qos.AT_MOST_ONCE)
                .count());
        proceed();
        return finished;
    }
}
