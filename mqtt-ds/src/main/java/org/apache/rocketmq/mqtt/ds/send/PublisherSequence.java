// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.apache.rocketmq.mqtt.ds.send.SharedBursts.Destination;
import org.apache.rocketmq.mqtt.ds.send.SharedBursts.Share;
import org.jspecify.annotations.Nullable;

/**
 * Adds the messages of one publisher to light queues in its order, across topics. A message waits until the earlier ones
 * are stored, and one of another topic also until the other gateways know of those that are not in their feeds: their
 * subscribers must not read it first. Messages that have gathered meanwhile are stored as one burst, perhaps a {@linkplain SharedBursts shared} one.
 * If the broker keeps the order of its requests, messages of one topic do not wait, but follow each other to their
 * {@link OrderedSender}.
 *
 * <p>Lives while it has messages, or other gateways do not know of them. Its loop owns it.
 */
final class PublisherSequence extends LoopWorkers.Worker<Publication> {

    /** A burst takes two requests after each other. */
    static final int SMALLEST_BURST = 3;

    /** More messages leave little room for those of others. */
    private static final int LARGEST_SHARE = Reference.MOST / 2;

    /** A publisher that pauses so long does not wait for each acknowledgement, so a late one costs it nothing. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(5 * SharedBursts.DEFERRED_WAIT_MILLIS);

    private final ClientId publisher;
    private final Senders senders;
    private final BurstWriter bursts;
    private final SharedBursts shared;
    private final LoopWorkers<ClientId, Publication> workers;
    private final ArrayDeque<Publication> waiting = new ArrayDeque<>(2);

    /** Messages and bursts that are being stored. */
    private int storing;

    /** When the last step began. */
    private long stepAtNanos;

    /** Null until a step has had several messages, or others have waited for it. */
    private @Nullable WindowRefill refill;

    /** The sender of the messages that are being stored, if further ones may follow them. */
    private @Nullable SenderKey openSender;

    /** Null if the other gateways know of all stored messages. */
    private @Nullable CompletionStage<Void> knownToPeers;

    /** The light queues of the messages that they do not know of; null if these differ. */
    private @Nullable List<QueueName> lastQueues;

    /** Whether a step is being started. Messages that fail at once call back meanwhile. */
    private boolean running;
    /** Whether the first message may wait for those of other publishers, because its subscribers have it. */
    private boolean isDeferred;

    PublisherSequence(
            ClientId publisher,
            Senders senders,
            BurstWriter bursts,
            SharedBursts shared,
            LoopWorkers<ClientId, Publication> workers) {
        super(senders.context().loops().ofCaller());
        this.publisher = publisher;
        this.senders = senders;
        this.bursts = bursts;
        this.shared = shared;
        this.workers = workers;
    }

    @Override
    void add(Publication publication) {
        if (publication.failIfWithdrawn()) {
            run();
            return;
        }
        waiting.addLast(publication);
        boolean mayBeDeferred = offerToSubscribers(publication);
        if (refill != null && refill.isCompleteWith(waiting.size())) {
            refill.end();
            shared.runAfterInput(this);
        } else if (isAtFirstItem() && loop == senders.context().loops().main) {
            run(); // no packets come with it
        } else if (mayBeDeferred) {
            isDeferred = true;
            shared.defer(this);
        } else if (isDeferred) {
            endDeferral();
        } else if (waiting.size() == 1) { // otherwise the step that takes the first one goes on
            shared.runAfterInput(this); // the packets that came with it can join its burst
        }
    }

    /** Offers the message of a quiet publisher to the subscribers. True if its entry may be stored later. */
    private boolean offerToSubscribers(Publication publication) {
        PublishHistory history = publication.history();
        if (history == null) {
            return false;
        }
        Message message = publication.message();
        long now = senders.cluster().host().nanos();
        // The connection's first message to a topic must be read: see PublishHistory.stored.
        String lastBroker = history.brokerIfQuiet(message.topic(), now - QUIET_NANOS, now);
        Destination destination = lastBroker != null && isAtFirstItem() ? shared.destinationOf(publication) : null;
        if (destination == null
                || !destination.broker().name().equals(lastBroker)
                || !senders.offers().suits(message, destination.broker())) {
            return false;
        }
        Runnable hurry = () -> loop.post(this::endDeferral);
        history.offered(hurry); // first, so that the publisher's session knows of it before any answer
        return senders.offers()
                        .offer(message, publication.queues(), destination.broker(), now, hurry, publication.done())
                == Awaited.BY_NOBODY;
    }

    /** A message that no subscriber has waited for goes on like any other. */
    void endDeferral() {
        if (isDeferred && !waiting.isEmpty()) {
            shared.runAfterInput(this);
        }
        isDeferred = false;
    }

    int waiting() {
        return waiting.size();
    }

    /** The waiting messages, if they may be stored now in a burst with those of other publishers; otherwise null. */
    @Nullable
    Share waitingShare() {
        if (waiting.isEmpty() || waiting.size() > LARGEST_SHARE) {
            return null;
        }
        List<Publication> messages = List.copyOf(waiting);
        Destination destination = mayStore(messages) ? shared.destinationOf(messages.get(0)) : null;
        for (int i = 1; i < messages.size() && destination != null; i++) {
            destination = destination.equals(shared.destinationOf(messages.get(i))) ? destination : null;
        }
        return destination == null ? null : new Share(this, destination, messages);
    }

    private boolean mayStore(List<Publication> share) {
        return storing == 0 && !awaitsRefill() && (knownToPeers == null || haveLastQueues(share));
    }

    /** Removes the messages of a share, which must then be {@linkplain #stored(Share) stored}. */
    void take(Share share) {
        beginBurst(share.messages());
    }

    /** All messages of the share are finished. */
    void stored(Share share) {
        Throwable first = null;
        for (int i = 0; i < share.messages().size() && first == null; i++) {
            first = share.messages().get(i).faultToRepeat();
        }
        stored(share.messages(), first);
    }

    void run() {
        if (running || awaitsRefill()) {
            return;
        }
        running = true;
        boolean hasStarted = true;
        while (hasStarted && !waiting.isEmpty()) {
            hasStarted = start(waiting.getFirst());
        }
        running = false;
        if (waiting.isEmpty() && storing == 0 && knownToPeers == null) {
            workers.release(publisher, this);
        }
    }

    /** Starts to store the first message, alone or in a burst. False if it has to wait. */
    private boolean start(Publication next) {
        if (!next.hasSubscribers()) {
            waiting.removeFirst();
            senders.store(next).whenComplete((stored, fault) -> next.finish(fault));
            return true;
        }
        if (mustWait(next)) {
            return false;
        }
        List<Publication> burst = storing == 0 ? burst() : List.of();
        if (burst.isEmpty()) {
            store(waiting.removeFirst());
            return true;
        }
        if (knownToPeers != null && !haveLastQueues(burst)) {
            return false;
        }
        beginBurst(burst);
        bursts.store(burst).whenCompleteAsync((done, fault) -> stored(burst, fault), loop);
        return true;
    }

    private void beginStep() {
        storing++;
        stepAtNanos = senders.cluster().host().nanos();
    }

    private void beginBurst(List<Publication> burst) {
        beginStep();
        burst.forEach(each -> waiting.removeFirst());
        openSender = null;
        if (knownToPeers == null) {
            lastQueues = burst.get(0).queues();
            lastQueues = haveLastQueues(burst) ? lastQueues : null;
        }
    }

    /** Such messages need not wait for other gateways: the light queues themselves keep their order. */
    private boolean haveLastQueues(List<Publication> burst) {
        for (Publication each : burst) {
            if (!each.queues().equals(lastQueues)) {
                return false;
            }
        }
        return true;
    }

    private boolean mustWait(Publication next) {
        return storing > 0
                ? !next.original().sender().equals(openSender) || senders.prefersBurst(next)
                : knownToPeers != null && !next.queues().equals(lastQueues);
    }

    /** The first messages, if they are many enough and would need several round trips; otherwise none. */
    private List<Publication> burst() {
        if (waiting.size() < SMALLEST_BURST) {
            return List.of();
        }
        List<Publication> burst = new ArrayList<>();
        Set<TopicName> topics = new HashSet<>();
        BurstSize size = new BurstSize();
        for (Publication each : waiting) {
            if (!size.add(each)
                    || each.fitsNoBurst()
                    || each.original().outgoing().mayBeStored()) {
                break;
            }
            burst.add(each);
            if (each.hasSubscribers()) {
                topics.add(each.message().topic());
            }
        }
        boolean isFaster = burst.size() >= SMALLEST_BURST && (topics.size() > 1 || senders.prefersBurst(burst.get(0)));
        return isFaster ? burst : List.of();
    }

    private static Collection<QueueName> queuesOf(List<Publication> burst) {
        return burst.size() == 1
                ? burst.get(0).queues()
                : burst.stream().flatMap(each -> each.queues().stream()).collect(Collectors.toSet());
    }

    private void store(Publication next) {
        // The search for a repeated message may end with a copy, which later messages must not overtake.
        openSender = next.original().outgoing().mayBeStored()
                ? null
                : next.original().sender();
        lastQueues = (knownToPeers == null && storing == 0) || next.queues().equals(lastQueues) ? next.queues() : null;
        beginStep();
        senders.store(next)
                .thenCompose(stored -> bursts.addToQueuesIfMissing(next, stored))
                .whenCompleteAsync(
                        (done, fault) -> {
                            next.finish(fault);
                            stored(List.of(next), next.comesAgainAfter(fault) ? fault : null);
                        },
                        loop);
    }

    /**
     * @param fault of a message that the client sends again on its next connection. The waiting ones must not overtake it,
     *     and those of QoS 0 must not follow the messages of that connection [MQTT-4.6.0-5]
     */
    private void stored(List<Publication> step, @Nullable Throwable fault) {
        CompletionStage<Void> known = senders.arrivals().whenKnownToPeers(queuesOf(step));
        storing--;
        knownToPeers = known == null ? knownToPeers : known;
        if (fault != null) {
            List<Publication> dropped = List.copyOf(waiting);
            waiting.clear();
            dropped.forEach(each -> each.finish(fault));
        } else if (storing == 0 && step.size() + waiting.size() >= SMALLEST_BURST) {
            awaitRefill(step);
        }
        if (known != null) {
            known.thenRunAsync(() -> peersAnswered(known), loop);
        }
        if (waiting() == 0) {
            run();
        } else {
            shared.runAfterInput(this);
        }
    }

    private void awaitRefill(List<Publication> step) {
        refill = refill == null ? new WindowRefill() : refill;
        int acknowledged =
                (int) step.stream().filter(each -> !each.isAtMostOnce()).count();
        long millis = refill.begin(
                acknowledged, waiting.size(), senders.cluster().host().nanos() - stepAtNanos);
        if (millis > 0) {
            loop.postAfter(millis, refill.timeOut(this::run));
        }
    }

    private boolean awaitsRefill() {
        return refill != null && refill.isAwaited();
    }

    private void peersAnswered(CompletionStage<Void> known) {
        knownToPeers = knownToPeers == known ? null : knownToPeers;
        run();
    }
}
