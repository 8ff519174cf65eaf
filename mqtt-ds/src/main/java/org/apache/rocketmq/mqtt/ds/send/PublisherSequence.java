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
 * Adds the messages of one publisher to light queues in the order of publishing, across all topics [MQTT-4.6.0-5].
 *
 * <p>A pump publishes A to one topic and then B to another. A broker may reorder parallel requests, so B waits until A
 * is stored. If another gateway has subscribers for A, and A is not in that gateway's feed, B also waits until that
 * gateway has confirmed the notice of A. Otherwise a subscriber of both topics could get B first.
 *
 * <p>Messages that gather during such a wait are stored as one burst, which may be {@linkplain SharedBursts shared}
 * with other publishers. If the broker keeps the order of its requests, messages of one topic do not wait, but follow
 * each other to their {@link OrderedSender}. A <i>step</i> is one message or one burst that is being stored.
 *
 * <p>The sequence lives while it has messages, or other gateways do not know of them. Its loop owns it.
 */
final class PublisherSequence extends LoopWorkers.Worker<Publication> {

    /** A burst takes two requests after each other. */
    static final int SMALLEST_BURST = 3;

    /** A publisher with more waiting messages gets its own burst: it would leave little room in a shared burst. */
    private static final int LARGEST_SHARE = Reference.MOST / 2;

    /**
     * A publisher that pauses so long does not wait for each PUBACK before it goes on, so a deferred write does not
     * slow it.
     */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(5 * SharedBursts.DEFERRED_WAIT_MILLIS);

    private final ClientId publisher;
    private final Senders senders;
    private final BurstWriter bursts;
    private final SharedBursts shared;
    private final LoopWorkers<ClientId, Publication> workers;
    private final ArrayDeque<Publication> waiting = new ArrayDeque<>(2);

    /** The number of steps that are being stored. */
    private int storing;

    /** When the last step began. */
    private long stepAtNanos;

    /** Null until this publisher has had enough messages at once for a burst. */
    private @Nullable WindowRefill refill;

    /** The last message that is being stored, if further messages may follow it without a wait. */
    private @Nullable Publication open;

    /** Null if the other gateways know of all stored messages. */
    private @Nullable CompletionStage<Void> knownToPeers;

    /**
     * The light queues of the messages that other gateways may not know of yet; null if the messages have different
     * queues.
     */
    private @Nullable List<QueueName> lastQueues;

    /**
     * Whether {@link #run} is on the stack. A message that fails at once can call it again, in the middle of a step.
     */
    private boolean running;
    /**
     * Whether the write of the first message waits for other publishers. No subscriber needs that write: it was
     * offered.
     */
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
        // This message has waited elsewhere, for example for routes, and an earlier message has failed meanwhile. The
        // client will send both again. If we stored this message now, it would overtake the failed message.
        // (StaleRoutesTest#messageThatWaitsForRoutesDoesNotOvertakeOneThatFailsMeanwhile_MQTT_4_6_0_5)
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
            // The caller is no client's loop, so no further packets can join this message.
            run();
        } else if (mayBeDeferred) {
            isDeferred = true;
            shared.defer(this);
        } else if (isDeferred) {
            // This message was not offered, and must not wait behind the deferred message.
            endDeferral();
        } else if (waiting.size() == 1) {
            // Packets that the loop has read together with this message can join its burst. Later messages need no
            // call: the run that takes the first message takes them too.
            shared.runAfterInput(this);
        }
    }

    /**
     * Gives the message of a quiet publisher to idle subscribers before it is stored. Returns true if no connected
     * subscriber is left waiting, so that the write may be deferred.
     * See {@code OffersTest#quietPublishersShareRequestsWhileTheirSubscribersDoNotWait}.
     */
    private boolean offerToSubscribers(Publication publication) {
        PublishHistory history = publication.history();
        if (history == null) {
            return false;
        }
        Message message = publication.message();
        long now = senders.cluster().host().nanos();
        // Null for the connection's first message to a topic. The client may have sent an earlier message through
        // another gateway, which has not announced it yet. Subscribers find that message only by reading the queue.
        // (PublisherSequenceTest#theFirstMessageOfAConnectionIsNotOffered_MQTT_4_6_0_5)
        String lastBroker = history.brokerIfQuiet(message.topic(), now - QUIET_NANOS, now);
        // A sequence that has had an earlier message may not have announced it yet, and the offer would overtake it.
        // (PublisherSequenceTest#noMessageIsOfferedWhileOtherGatewaysMayLackAnEarlierOne_MQTT_4_6_0_5) If the topic has
        // moved to another broker, this message counts as a first message again.
        // (PublisherSequenceTest#theFirstMessageAtAnotherBrokerIsNotOffered_MQTT_4_6_0_5)
        Destination destination = lastBroker != null && isAtFirstItem() ? shared.destinationOf(publication) : null;
        if (destination == null
                || !destination.broker().name().equals(lastBroker)
                || !senders.offers().suits(message, destination.broker())) {
            return false;
        }
        Runnable hurry = () -> loop.post(this::endDeferral);
        // Before the offer: a subscriber may answer at once, and the publisher's session must then know that it holds
        // the answer back until the PUBACK, and how to hurry the write.
        // (PublisherSequenceTest#thePublisherKnowsOfAnOfferBeforeASubscriberCanAnswer)
        history.offered(hurry);
        return senders.offers()
                        .offer(message, publication.queues(), destination.broker(), now, hurry, publication.done())
                == Awaited.BY_NOBODY;
    }

    /** Lets a deferred message go on like any other: a session waits for it, or no shared burst has come about. */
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
            // A share is taken as a whole, so all its messages need the same parent topic and broker. Otherwise a topic
            // that cannot store would hold back the other publishers.
            // (PublisherSequenceTest#aSharedBurstDoesNotWaitForAMessageOfAnotherParentTopic)
            destination = destination.equals(shared.destinationOf(messages.get(i))) ? destination : null;
        }
        return destination == null ? null : new Share(this, destination, messages);
    }

    /**
     * The same waits as in {@link #start}: a shared burst must not overtake this publisher's earlier messages either.
     * See {@code PublisherSequenceTest#aSharedBurstDoesNotOvertakeAMessageThatIsBeingStored_MQTT_4_6_0_5}.
     * See {@code PublisherSequenceTest#aSharedBurstWaitsUntilOtherGatewaysKnowTheEarlierMessage_MQTT_4_6_0_5}.
     */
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
        // The sequence outlives its last message until the other gateways have confirmed their notices. A new sequence
        // would know nothing of these notices, and would store the next message at once.
        // (PublisherSequenceTest#aMessageForOtherQueuesWaitsUntilOtherGatewaysKnowTheEarlierOne_MQTT_4_6_0_5)
        if (waiting.isEmpty() && storing == 0 && knownToPeers == null) {
            workers.release(publisher, this);
        }
    }

    /** Starts to store the first message, alone or in a burst. False if it has to wait. */
    private boolean start(Publication next) {
        // The message enters no light queue, so no subscriber can see it out of order. Its OrderedSender keeps the
        // order of its topic for RocketMQ's consumers.
        // (PublisherSequenceTest#aMessageWithoutSubscribersDoesNotWaitForOtherGateways)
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
        // mustWait() has looked only at the first message. Later messages of the burst may be for other queues.
        // (PublisherSequenceTest#aBurstWaitsForOtherGatewaysIfALaterMessageIsForOtherQueues_MQTT_4_6_0_5)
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
        open = null;
        if (knownToPeers == null) {
            lastQueues = burst.get(0).queues();
            // A burst has A for one queue and then B for another. A later message for the queue of A could overtake B
            // at another gateway, so after such a burst every message waits for the notices.
            // (PublisherSequenceTest#everyMessageWaitsForOtherGatewaysAfterABurstForSeveralQueues_MQTT_4_6_0_5)
            lastQueues = haveLastQueues(burst) ? lastQueues : null;
        }
    }

    /**
     * Whether messages go to the same light queues as the messages whose notices are not confirmed. They need not wait
     * for that confirmation: a gateway that reads them finds the earlier messages before them in the same queue.
     * See {@code PublisherSequenceTest#aBurstForTheSameQueuesDoesNotWaitForOtherGateways}.
     */
    private boolean haveLastQueues(List<Publication> burst) {
        for (Publication each : burst) {
            if (!each.queues().equals(lastQueues)) {
                return false;
            }
        }
        return true;
    }

    /**
     * While a step is being stored, only a message for the same {@link OrderedSender} may follow, because only that
     * sender keeps the order. See {@code PublisherOrderTest#keepsTheOrderAcrossTopicsAtEveryGateway_MQTT_4_6_0_5}.
     *
     * <p>If the broker may reorder requests, that sender would need one round trip for each message. The messages then
     * wait here too, and become a burst.
     * See {@code PublisherOrderTest#storesTheMessagesOfOneTopicInBurstsIfTheBrokerMayChangeTheirOrder_MQTT_4_6_0_5}.
     *
     * <p>After the step, a message for other queues waits for the other gateways, as the class comment explains.
     * See {@code PublisherSequenceTest#aMessageForOtherQueuesWaitsUntilOtherGatewaysKnowTheEarlierOne_MQTT_4_6_0_5}.
     */
    private boolean mustWait(Publication next) {
        return storing > 0
                ? open == null || !next.hasSendersOf(open) || senders.prefersBurst(next)
                : knownToPeers != null && !next.queues().equals(lastQueues);
    }

    /** The first waiting messages, if a burst stores them in fewer round trips than single sends; otherwise none. */
    private List<Publication> burst() {
        if (waiting.size() < SMALLEST_BURST) {
            return List.of();
        }
        List<Publication> burst = new ArrayList<>();
        Set<TopicName> topics = new HashSet<>();
        BurstSize size = new BurstSize();
        for (Publication each : waiting) {
            // A message that an earlier attempt may have stored ends the burst. It goes alone, because only the search
            // shows whether its light queues still lack it.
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
        // A repeated message may be found without its light queues, which then get a copy from another sender. A later
        // message that followed it into this sender would be stored before that copy.
        // (DroppedEntriesTest#theNextMessageWaitsForTheCopyOfOneWhoseBurstHasNoReference_MQTT_4_6_0_5)
        open = next.original().outgoing().mayBeStored() ? null : next;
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
     * A step has ended.
     *
     * @param fault not null if the client will send a message of this step again on its next connection. All waiting
     *     messages then fail too [MQTT-4.6.0-5]: at QoS 1 and 2 they would overtake the repeated message, and at QoS 0
     *     they could be stored after newer messages of the next connection.
     *     See {@code PublisherSequenceTest#theWaitingMessagesFailWithAMessageThatItsClientSendsAgain_MQTT_4_6_0_5}.
     */
    private void stored(List<Publication> step, @Nullable Throwable fault) {
        CompletionStage<Void> known = senders.arrivals().whenKnownToPeers(queuesOf(step));
        storing--;
        open = storing == 0 ? null : open;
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

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private void peersAnswered(CompletionStage<Void> known) {
        // A later step may have sent further notices meanwhile. The answer to the earlier notices must not end that
        // wait. (PublisherSequenceTest#theConfirmationOfAnEarlierMessageDoesNotEndTheWaitForALaterOne_MQTT_4_6_0_5)
        knownToPeers = knownToPeers == known ? null : knownToPeers;
        run();
    }
}
