// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages of one publisher to one topic in order [MQTT-4.6.0-5], or its messages to
 * {@linkplain SenderKey#orderKey all topics}. It repeats the oldest message until that is stored or past its deadline.
 * A late message is dropped together with the messages queued after it.
 *
 * <p>Several messages form one <i>flight</i> if that cannot change their order: see {@link SendAttempts#canLead}. The
 * next flight begins when all messages of the last flight are answered. The sender lives while it has messages. Its
 * loop owns it and its messages, and completes their futures in the order of the messages.
 */
final class OrderedSender extends LoopWorkers.Worker<List<Outgoing>> {

    private static final Logger LOG = LoggerFactory.getLogger(OrderedSender.class);
    private static final Backoff RETRIES = new Backoff(20, 1_000);

    /**
     * Pauses while the gateways agree on buckets. That takes about a second, and an attempt meanwhile costs no request.
     */
    private static final Backoff WHILE_AGREEING = new Backoff(20, 80);

    private static final int MOST_IN_FLIGHT = 64;
    private static final long MOST_BYTES_IN_FLIGHT = 1 << 16;

    private final SenderKey key;
    private final SendContext context;
    private final SendAttempts attempts;
    private final ArrayDeque<Outgoing> waiting = new ArrayDeque<>(2); // includes those in flight
    private final LoopWorkers<SenderKey, List<Outgoing>> workers;
    private int failures;

    OrderedSender(SenderKey key, SendContext context, LoopWorkers<SenderKey, List<Outgoing>> workers) {
        super(context.loops().ofCaller());
        this.workers = workers;
        this.key = key;
        this.context = context;
        this.attempts = new SendAttempts(key, context);
    }

    static LoopWorkers<SenderKey, List<Outgoing>> workers(SendContext context) {
        return new LoopWorkers<>((key, all) -> new OrderedSender(key, context, all));
    }

    /** Queues messages, and starts the search for those that may be stored already. */
    @Override
    void add(List<Outgoing> messages) {
        for (Outgoing each : messages) {
            // A client that reconnects repeats its whole window. The searches run side by side, not one after another.
            // (RepeatedMessagesTest#searchesForARepeatedMessageWhileItWaitsForAnEarlierOne)
            if (each.needsSearch()) {
                attempts.of(each).searchEarly(each);
            }
            // This sender has several topics. Their RocketMQ topics are looked up side by side too.
            if (each.ownKey() != null) {
                attempts.of(each).lookUpEarly();
            }
        }
        waiting.addAll(messages);
        // The sender was idle. Otherwise the end of the present flight sends these messages.
        if (waiting.size() == messages.size()) {
            sendFrom(messages.get(0));
        }
    }

    /** Sends the oldest message, and others with it if possible. */
    private void sendFrom(Outgoing oldest) {
        oldest.beginTurn();
        oldest.endIfWithdrawn(isHopeless(oldest));
        SendAttempts own = attempts.of(oldest);
        if (oldest.isLate()) {
            drop(oldest, true, own.late());
            return;
        }
        own.queuesFor(oldest)
                .thenApplyAsync(found -> start(oldest, own, found), loop)
                .whenCompleteAsync(
                        (flight, fault) -> {
                            if (fault == null) {
                                awaitResult(flight, 0);
                            } else {
                                onFailure(oldest, GatewayException.of(fault));
                            }
                        },
                        loop);
    }

    private Flight start(Outgoing oldest, SendAttempts own, TopicQueues queues) {
        QueueAddress home = own.home(queues, oldest);
        oldest.notePauses(context.pauses(), context.nodes());
        if (waiting.size() > 1 && home != null && own.canLead(oldest, home)) {
            List<Outgoing> messages = new ArrayList<>();
            List<QueueAddress> homes = new ArrayList<>();
            gather(oldest, home, messages, homes);
            if (messages.size() > 1) {
                return new Flight(messages, homes, attempts.sendTogether(messages, homes));
            }
        }
        return new Flight(List.of(oldest), List.of(), List.of(own.start(oldest, queues, home)));
    }

    /** Lists the oldest message and the ones behind it that may be in flight with it, and the queue of each. */
    private void gather(Outgoing oldest, QueueAddress first, List<Outgoing> messages, List<QueueAddress> homes) {
        long bytes = 0;
        for (Outgoing each : waiting) {
            each.notePauses(context.pauses(), context.nodes());
            bytes += each.weight();
            boolean fits = messages.size() < MOST_IN_FLIGHT && bytes <= MOST_BYTES_IN_FLIGHT;
            QueueAddress home = each == oldest ? first : fits ? attempts.homeBehind(oldest, first, each) : null;
            if (home == null) {
                return;
            }
            messages.add(each);
            homes.add(home);
        }
    }

    /** Messages that are in flight together. */
    private static final class Flight {
        private final List<Outgoing> messages;
        private final List<QueueAddress> homes; // empty for a single message
        private final List<CompletionStage<Stored>> results;
        private @Nullable Stored last;
        private int done; // messages from the first one on that are stored or refused for good
        private @Nullable GatewayException failure; // of the message after them
        private final BitSet failed = new BitSet(0); // that message, and later ones

        Flight(List<Outgoing> messages, List<QueueAddress> homes, List<CompletionStage<Stored>> results) {
            this.messages = messages;
            this.homes = homes;
            this.results = results;
        }

        /**
         * Whether an earlier message of this flight has failed that was for the same consume queue as the given
         * message.
         */
        boolean hasOvertaken(int index) {
            return failed.stream().anyMatch(earlier -> homes.get(earlier).equals(homes.get(index)));
        }
    }

    /** Handles the results in the order of the messages, so that they are acknowledged in this order. */
    private void awaitResult(Flight flight, int index) {
        Outgoing message = flight.messages.get(index);
        flight.results
                .get(index)
                .whenCompleteAsync(
                        (stored, fault) -> {
                            if (flight.failure != null) {
                                onResultAfterFailure(flight, index, stored);
                            } else if (fault == null) {
                                checkOrder(flight, stored);
                                flight.done++;
                                message.stored.complete(stored);
                            } else if (flight.messages.size() > 1 && isFinal(message, GatewayException.of(fault))) {
                                // This message is never sent again, so the messages behind it have overtaken nothing.
                                // (MessagesInFlightTest#doesNotRepeatTheMessagesBehindOneThatIsRefusedForGood)
                                flight.done++;
                                message.stored.completeExceptionally(fault);
                            } else {
                                flight.failure = GatewayException.of(fault);
                                flight.failed.set(index);
                            }
                            if (index + 1 < flight.messages.size()) {
                                awaitResult(flight, index + 1);
                            } else {
                                onResults(flight);
                            }
                        },
                        loop);
    }

    /** Whether the message is not sent again. */
    private static boolean isFinal(Outgoing message, GatewayException fault) {
        return fault.category() != Category.RETRY || (message.isAtMostOnce && message.isUnanswered()); // [MQTT-4.3.1-1]
    }

    /**
     * Messages 1 and 2 were in flight together. The broker has refused 1, which will be sent again, and this is the
     * result of 2. If 2 is stored, the queue would end with the older message 1. So 2 is sent again behind 1, and the
     * queue gets 2, 1, 2. See {@code MessagesInFlightTest#sendsTheMessagesBehindARefusedOneAgain_MQTT_4_6_0_5}.
     */
    private static void onResultAfterFailure(Flight flight, int index, @Nullable Stored stored) {
        Outgoing message = flight.messages.get(index);
        if (stored == null) {
            flight.failed.set(index);
        } else if (message.isAtMostOnce || message.key != null || !flight.hasOvertaken(index)) {
            // Subscribers must not get QoS 0 or 2 twice [MQTT-4.3.1-1, MQTT-4.3.3-2], even if the order suffers.
            // (MessagesInFlightTest#doesNotRepeatStoredMessagesOfQos0_MQTT_4_3_1_1)
            // (MessagesInFlightTest#doesNotRepeatStoredMessagesOfQos2_MQTT_4_3_3_2) A message for another consume queue
            // has overtaken nothing. (MessagesInFlightTest#sendsToSeveralQueuesAtOnceAndRepeatsOnlyWhatOneHasRefused)
            message.markStoredEarly(stored);
        } else {
            message.sentAgain();
        }
    }

    /**
     * The broker's settings said that it keeps the order of requests, but they may have changed since its start. If it
     * has stored a message before an earlier message of the same flight, it gets no parallel sends from now on.
     * See {@code MessagesInFlightTest#stopsParallelSendsToABrokerThatHasChangedTheirOrder_MQTT_4_6_0_5}.
     */
    private static void checkOrder(Flight flight, Stored stored) {
        Stored last = flight.last;
        if (last != null
                && Objects.equals(last.queue(), stored.queue())
                && stored.position() >= 0
                && stored.position() < last.position()) {
            stored.broker().changedOrder();
        }
        flight.last = stored;
    }

    private void onResults(Flight flight) {
        if (flight.done > 0) {
            failures = 0;
        }
        Outgoing next = removeAndPeek(flight.messages.subList(0, flight.done));
        if (next != null && flight.failure != null) {
            onFailure(next, flight.failure);
        } else if (next != null) {
            sendFrom(next);
        }
    }

    private void onFailure(Outgoing message, GatewayException fault) {
        boolean retry = fault.category() == Category.RETRY;
        if (retry) {
            SenderKey own = attempts.of(message).key();
            LOG.debug("topic={} publisher={} not stored yet: {}", own.topic(), own.publisher(), fault.toString());
            context.log().retries.increment();
            context.topics().recheck(own.parent());
            message.endIfWithdrawn(isHopeless(message));
        }
        // The broker may have stored this message of QoS 0, and it has no key to search for. A second send could
        // deliver it twice, so only this message is dropped.
        // (SendAnswersTest#doesNotRepeatAQos0MessageThatMayBeStored_MQTT_4_3_1_1)
        if (retry && message.isAtMostOnce && message.isUnanswered()) {
            drop(message, false, fault); // [MQTT-4.3.1-1]
        } else {
            new Retry(
                            message.awaitsBuckets ? WHILE_AGREEING : RETRIES,
                            (millis, task) -> context.scheduler().after(millis, () -> loop.execute(task)),
                            () -> !message.isLate())
                    .after(fault, failures, () -> sendAgain(message), () -> drop(message, retry, fault));
        }
    }

    /**
     * Whether the gateway steps back, and the message cannot be stored from here.
     *
     * <p>A send gets no answer, and the gateway then steps back because it does not reach that broker. Another broker
     * answers, but the message needs a search at the first one. If we tried until the deadline, the message would keep
     * its duty here, and the groups, queues and wills would wait with it for the end of the lease.
     * See {@code StepBackStoriesTest#anUnansweredSendDoesNotProlongAStepBack}.
     */
    private boolean isHopeless(Outgoing message) {
        return context.calls().givesUpMessages()
                && (message.awaitsSilentBroker()
                        || context.possible().get().stream().noneMatch(Broker::answers));
    }

    private void sendAgain(Outgoing message) {
        failures++;
        message.awaitsBuckets = false;
        sendFrom(message);
    }

    private void drop(Outgoing message, boolean withFollowers, GatewayException fault) {
        List<Outgoing> dropped = withFollowers ? withFollowers() : List.of(message);
        Outgoing next = removeAndPeek(dropped);
        dropped.forEach(each -> each.stored.completeExceptionally(fault));
        if (next != null && fault.category() == Category.UNWANTED) {
            // Posted to limit the stack: the next message may be unwanted too, and fail at once.
            loop.post(() -> sendFrom(next));
        } else if (next != null) {
            sendFrom(next);
        }
    }

    /**
     * The messages to drop when the oldest is late. The client sends a dropped message of QoS 1 or 2 again, so later
     * messages of these levels are dropped too: they would overtake it [MQTT-4.6.0-5]. Messages of QoS 0 stay until
     * they are late themselves, because the client never repeats them.
     * See {@code OrderedSenderTest#dropsTheMessagesQueuedAfterALateOne_MQTT_4_6_0_5}.
     */
    private List<Outgoing> withFollowers() {
        List<Outgoing> dropped = new ArrayList<>();
        boolean comesAgain = false;
        for (Outgoing each : waiting) {
            if (each.isLate() || (comesAgain && !each.isAtMostOnce)) {
                dropped.add(each);
                comesAgain |= !each.isAtMostOnce;
            }
        }
        return dropped;
    }

    /** Removes messages and returns the next one to send; null if there is none. */
    private @Nullable Outgoing removeAndPeek(List<Outgoing> done) {
        done.forEach(waiting::removeFirstOccurrence);
        if (waiting.isEmpty()) {
            workers.release(key, this);
        }
        return waiting.peekFirst();
    }
}
