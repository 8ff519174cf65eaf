// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of one {@link ServiceSession}. A client without confirms never sends a message again, so its
 * messages wait here while the store is unavailable, and {@link PendingRequests} stops the client. Event loop only.
 */
final class ServicePublisher {
    private static final Backoff PAUSES = new Backoff(500, 500);

    private final NodeServices node;
    private final Person author;
    private final SessionOwner owner;
    private final InboundFlow inbound;
    private final PendingRequests requests;
    private final RetainedStore.Origin origin;
    private PublishHistory history = new PublishHistory();

    /** Messages to be repeated, and later ones that must not overtake them. */
    private final NavigableMap<Long, Publication> waiting = new TreeMap<>();

    private long published;
    private int storing;
    /** Whether the client has got a message since its last own one. */
    boolean followsDelivery;

    /** Why messages wait; null if none does, or their repetition is scheduled. */
    private @Nullable Throwable failure;

    record Publication(Message message, boolean isConfirmed, Runnable onStored, Consumer<Throwable> onFailure) {}

    ServicePublisher(
            NodeServices node,
            Person author,
            SessionOwnership ownership,
            InboundFlow inbound,
            PendingRequests requests) {
        this.node = node;
        this.author = author;
        this.owner = ownership.owner();
        this.inbound = inbound;
        this.requests = requests;
        this.origin = new RetainedStore.Origin.Published(ownership.slot().claim());
    }

    void publish(Publication publication) {
        requests.add(publication.message.weight());
        if (waiting.isEmpty()) {
            store(published++, publication);
        } else {
            waiting.put(published++, publication);
        }
    }

    private void store(long number, Publication publication) {
        Message message = publication.message.withUser(author.user());
        if (followsDelivery) {
            followsDelivery = false;
            history = history.afterDelivery(true);
        }
        // With a key, the store repeats a message of QoS 0, waits for a slave, and omits no light queue.
        PublishStore.Attempt attempt = publication.isConfirmed && message.qos() == Qos.AT_MOST_ONCE
                ? new PublishPermit()
                        .attempt(
                                node.host().newUuid().toString(),
                                false,
                                node.ports().pauses().now())
                : null;
        storing++;
        PortCall.call(
                owner,
                () -> node.store().store(message, origin, attempt, history, author),
                stored -> ended(number, publication, null),
                fault -> ended(number, publication, fault));
    }

    private void ended(long number, Publication publication, @Nullable Throwable fault) {
        storing--;
        if (fault == null) {
            requests.answered(publication.message.weight());
            publication.onStored.run();
        } else if (mustRepeat(publication, fault)) {
            waiting.put(number, publication);
            failure = fault;
        } else {
            fail(publication, fault);
        }
        if (storing == 0 && failure != null) {
            Throwable cause = failure;
            failure = null;
            Retry.on(owner.executor(), PAUSES)
                    .after(cause, 0, () -> PortCall.run(this::repeat, owner), () -> abandon(cause));
        }
    }

    private void fail(Publication publication, Throwable fault) {
        requests.answered(publication.message.weight());
        node.meters().publishes.notStored(publication.message, fault);
        publication.onFailure.accept(fault);
    }

    /** The event loop has stopped. */
    private void abandon(Throwable fault) {
        while (!waiting.isEmpty()) {
            fail(waiting.pollFirstEntry().getValue(), fault);
        }
    }

    private boolean mustRepeat(Publication publication, Throwable fault) {
        return !publication.isConfirmed
                && GatewayException.of(fault).category() == GatewayException.Category.RETRY
                && !inbound.isHeldFor(InboundFlow.HoldReason.CLOSING);
    }

    /** Stops at a message that fails at once. */
    private void repeat() {

        long last = -1;
        while (!waiting.isEmpty() && waiting.firstKey() > last) {
            Map.Entry<Long, Publication> next = waiting.pollFirstEntry();
            last = next.getKey();
            store(last, next.getValue());
        }
    }
}
