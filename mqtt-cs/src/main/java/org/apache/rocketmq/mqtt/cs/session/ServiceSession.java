// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.channel.Channel;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.access.ThrottleReason;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.memory.OutputScheduler;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishRate;
import org.jspecify.annotations.Nullable;

/**
 * What the gateway offers to one connection of another protocol than MQTT: publishing and named queues, with the same
 * limits, events and metrics. Operators see it as a client without a stored session. Event loop only, and stages complete
 * there.
 */
public final class ServiceSession {

    private final ServiceClient client;
    private final EventLoopServices loop;
    private final NodeServices node;
    private final Channel channel;
    private final InboundFlow inbound;
    private final SessionOwnership ownership;
    private final PendingRequests requests;
    private final ServicePublisher publisher;
    private final @Nullable PublishRateLimiter rateLimiter;
    private final PublishRate rate;
    private int heartbeatSeconds;
    private int unacknowledged;
    private long sentMessages;
    private long sentPayloadBytes;

    /** @param ownership of an id that only this connection has */
    public ServiceSession(
            ServiceClient client,
            EventLoopServices loop,
            Channel channel,
            InboundFlow inbound,
            SessionOwnership ownership) {
        this.client = client;
        this.loop = loop;
        this.node = loop.node();
        this.channel = channel;
        this.inbound = inbound;
        this.ownership = ownership;
        this.requests = new PendingRequests(
                inbound,
                loop.pendingRequests(),
                node.settings(),
                false,
                () -> permissions()
                        .throttled(ThrottleReason.UNANSWERED, id(), "until half of its requests are answered"),
                () -> {});
        this.publisher = new ServicePublisher(node, client.person(), ownership, inbound, requests);
        this.rateLimiter = PublishRateLimiter.of(ownership.owner(), id(), inbound, node, 0, () -> {});
        this.rate = new PublishRate(loop.executor().ticker().nanoTime());
    }

    /** To be called once. {@link #end} must follow. */
    public void start(int agreedHeartbeatSeconds) {
        heartbeatSeconds = agreedHeartbeatSeconds;
        channel.attr(ClientView.OF_SERVICE).set(new View());
        node.meters().connections.up();
        report(new ClientEvent.Connected(describe()));
    }

    public ClientId id() {
        return ownership.slot().claim().client();
    }

    public ServiceClient client() {
        return client;
    }

    public ConnectSettings settings() {
        return node.settings();
    }

    /** Counts what this connection is about to create for the quota of its user. Completes on any thread. */
    public CompletionStage<Void> reserve(QuotaKind kind, String thing) {
        return node.devices().quotas().reserve(kind, thing, id());
    }

    public Permissions permissions() {
        return node.permissions();
    }

    public MemoryBudget memory() {
        return node.cache().budget();
    }

    public OutputScheduler outputs() {
        return loop.outputs();
    }

    public SessionOwner owner() {
        return ownership.owner();
    }

    public QueueMember join(String queue, QueueMember.Role role) {
        return new QueueMember(node.groups(), loop.forGroups(), queue, role);
    }

    /** Whether a gateway is this one, or is connected to it. Any thread. */
    public boolean reaches(String gateway) {
        return gateway.equals(node.ports().nodes().self())
                || node.ports().peers().isLinked(gateway);
    }

    /**
     * Stores a message that the {@link #permissions} allow. Stops reading from the client while that is necessary.
     *
     * @param isConfirmed whether the client is told of success, so that QoS 0 must be stored as safely as QoS 1
     */
    public void publish(Message message, boolean isConfirmed, Runnable onStored, Consumer<Throwable> onFailure) {
        int topicLength = message.topic().value().length();
        int payloadBytes = message.payload().size();
        rate.add(topicLength, payloadBytes, loop.executor().ticker().nanoTime());
        if (rateLimiter != null) {
            rateLimiter.published(topicLength + payloadBytes);
        }
        loop.throttle().published(inbound, 0);
        node.meters().publishes.published(message.qos());
        node.observer().published(message.topic(), id());
        trace(TraceStep.Kind.RECEIVED, message);
        publisher.publish(new ServicePublisher.Publication(message, isConfirmed, onStored, onFailure));
    }

    /** A request of the client waits in memory until {@link #requestTaken}, and counts like an unanswered message. */
    public void requestWaits(int bytes) {
        requests.add(bytes);
    }

    public void requestTaken(int bytes) {
        requests.answered(bytes);
    }

    /** Counts a message to the client. If it needs an answer, {@link #settled} must follow. */
    public void delivered(Message message, boolean needsAnswer) {
        publisher.followsDelivery = true;
        sentMessages++;
        sentPayloadBytes += message.payload().size();
        unacknowledged += needsAnswer ? 1 : 0;
        node.deliveryMeters()
                .delivered(needsAnswer ? Qos.AT_LEAST_ONCE : Qos.AT_MOST_ONCE)
                .increment();
        trace(TraceStep.Kind.SENT, message);
    }

    public void settled(boolean isAcknowledged) {
        unacknowledged--;
        node.meters().acks.add(isAcknowledged ? 1 : 0);
    }

    private void trace(TraceStep.Kind kind, Message message) {
        Tracer tracer = node.ports().tracer();
        if (tracer.isActive()) {
            tracer.add(TraceStep.ofPublish(kind, id(), message.topic(), message.qos(), 0));
        }
    }

    public void violated(Fault fault) {
        node.meters().violated(fault, id().value(), client.person().address());
    }

    public void end(DisconnectReason reason, String detail) {
        node.meters().ended(reason).increment();
        node.meters().connections.down();
        if (rateLimiter != null) {
            rateLimiter.close();
        }
        report(new ClientEvent.Disconnected(describe(), reason.tag(), detail, null));
        ownership.end(List.of(), reason, true, null);
    }

    private void report(ClientEvent.Change change) {
        ClientEvents events = node.ports().events();
        if (events.areUsed()) {
            events.add(node.events().event(ownership.slot(), change));
        }
    }

    private ClientEvent.Connection describe() {
        ConnectionSlot slot = ownership.slot();
        return new ClientEvent.Connection(
                client.person().user(),
                client.person().address(),
                slot.localPort(),
                client.protocol(),
                heartbeatSeconds,
                true,
                0,
                slot.connectedAtMillis);
    }

    private final class View implements ClientView {
        private final Person person = new Person(
                id(),
                client.person().user(),
                client.person().address(),
                client.person().rules(),
                client.person().stamp());

        @Override
        public Person person() {
            return person;
        }

        @Override
        public ConnectedClients.Connection connection() {
            ConnectionSlot slot = ownership.slot();
            return new ConnectedClients.Connection(
                    id(),
                    slot.claim().epoch(),
                    false,
                    slot.connectedAtMillis,
                    person.address(),
                    person.user(),
                    client.protocol(),
                    heartbeatSeconds,
                    unacknowledged,
                    0);
        }

        @Override
        public ConnectedClients.Details details() {
            return new ConnectedClients.Details(connection(), List.of(), List.of());
        }

        @Override
        public LocalSubscriptions.Traffic traffic() {
            return new LocalSubscriptions.Traffic(
                    rate.totalMessages(), rate.totalPayloadBytes(), sentMessages, sentPayloadBytes, false);
        }

        @Override
        public Person login() {
            return client.person();
        }

        @Override
        public PublishRate rate() {
            return rate;
        }
    }

    public Host host() {
        return node.host();
    }
}
