// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;

/**
 * Ends the delivery to a connection at one gateway, and continues it at the next. Messages stay in flight, so a move does
 * not wait for the client. No state; event loop only.
 */
public record DeliveryMove(SessionDelivery delivery) {
    /** Shared groups give the client no further messages, and none is recorded ahead, until {@link #stay}. */
    public void prepare() {
        delivery.window.recordsAhead = false;
        delivery.shared.pause();
    }

    public void stay() {
        delivery.window.recordsAhead = true;
        delivery.shared.proceed();
    }

    /**
     * Whether groups would give messages of this client to other members, or the next gateway would send some for the
     * first time with DUP. See {@code RecordedAheadTest#aMoveWaitsUntilTheyAreSent}.
     */
    public boolean awaitsClient() {
        return delivery.shared.wouldGiveBack() || delivery.window.hasRecordedAhead();
    }

    /** Whether the client has messages of groups that cannot move with it. */
    public boolean holdsGroupMessages() {
        return !delivery.shared.isSettled();
    }

    /** Starts no further message. Those that wait for the session store are still sent. */
    public void pause() {
        delivery.sources.pause();
        delivery.offered.hurry();
        if (delivery.window.hasRecordedAhead()) {
            delivery.window.ahead().sendAtMostOnce();
        }
    }

    public void resume() {
        delivery.sources.resume();
    }

    /**
     * Whether no message waits for the session store or for its place, or is on its way to the retry queue, and no
     * PUBREL waits. A message that waits for its record counts as in flight, so the next gateway would take it for
     * sent. See {@code DeliveryMoveTest#isNotQuietWhileAMessageWaitsForItsRecord}.
     */
    public boolean isQuiet() {
        return !delivery.context.output.isWaiting()
                && !delivery.awaitsPlaces()
                && !delivery.window.isSettingAside()
                && !delivery.window.holdsReleases()
                && !(delivery.window.hasRecordedAhead()
                        && delivery.window.ahead().hasAtMostOnce());
    }

    /** Ends all output, and returns what the session store lacks of the positions and of the messages in flight. */
    public List<SessionChange> stop() {
        delivery.context.output.close();
        StartPoint firstPoint = delivery.context.loop.queues.firstPoint();
        List<SessionChange> changes = new ArrayList<>();
        for (QueueSubscription each : delivery.subscriptions) {
            if (each.filter != null && each.isAtStart(firstPoint)) {
                continue;
            }
            QueuePosition position = each.position();
            Map<String, Long> next = new HashMap<>(position.next().marks());
            // The next gateway would read all of a broker that has come since the SUBSCRIBE
            // (MoveTest#skipsTheOldMessagesOfABrokerThatHasComeSinceItsSubscription).
            if (!each.isResumed()) {
                firstPoint.marks().forEach((broker, first) -> {
                    if (each.from.at(broker) == 0) {
                        next.merge(broker, first, Math::max);
                    }
                });
            }
            if (each.filter != null) { // the store has where it began
                next.entrySet().removeAll(each.from.marks().entrySet());
            }
            next.forEach((broker, place) -> changes.add(new SessionChange.Moved(each.queue, broker, place)));
            position.early()
                    .forEach((broker, places) -> changes.add(new SessionChange.SentAhead(each.queue, broker, places)));
        }
        // A clean session has never written its messages in flight. The next gateway needs them to match the
        // acknowledgements (DeliveryMoveTest#aCleanSessionTakesItsMessagesInFlightAlong).
        if (!delivery.context.writer.isStored()) {
            Set<Integer> ofGroups = delivery.shared.unacknowledged();
            delivery.window.inflight().all().stream()
                    .filter(each -> !ofGroups.contains(each.packetId()))
                    .forEach(each -> changes.add(new SessionChange.Sent(each)));
        }
        return delivery.withOffsets(changes);
    }

    /** To be called after {@link #stop}. */
    public DeliveryMemory memory() {
        DeliveryMemory.AbsenceEnd absence = DeliveryMemory.AbsenceEnd.NONE;
        Map<String, DeliveryMemory.RetainedLists> lists = new HashMap<>();
        boolean hasShortNames = delivery.subscriptions.size() > Slices.SIZE;
        for (QueueSubscription each : delivery.subscriptions) {
            absence = each.absence == null ? absence : each.absence.memory(); // they share one
            List<DeliveryMemory.RestOfList> unfinished = delivery.retained().unfinished(each);
            DeliveryMemory.RetainedLists own = each.deduplicator == null
                    ? new DeliveryMemory.RetainedLists(each.prefetchedUpTo, unfinished, List.of(), List.of())
                    : each.deduplicator.memory(each.prefetchedUpTo, unfinished);
            if (!own.equals(DeliveryMemory.RetainedLists.NONE)) {
                lists.put(hasShortNames ? shortName(each) : each.queue.value(), own);
            }
        }
        return new DeliveryMemory(
                absence,
                delivery.window.memoryOfIds(delivery.shared.unacknowledged()),
                delivery.window.memoryOfRetries(),
                lists,
                delivery.shared.departures(),
                delivery.context.receipts.memory());
    }

    /** The names of 100,000 queues do not fit into a ticket, but 72 bits of their digests do. */
    private static String shortName(QueueSubscription subscription) {
        byte[] digest = Sha256.digest().digest(subscription.queue.value().getBytes(StandardCharsets.US_ASCII));
        return Base64.getEncoder().encodeToString(Arrays.copyOf(digest, 9));
    }

    /** The session is parked, and will be closed. */
    public void leave(Duration patience) {
        delivery.context.receipts.forgetAll();
        delivery.shared.moves(patience);
    }

    /** To be called before the subscriptions are resumed. */
    public void rejoinGroups(DeliveryMemory memory) {
        delivery.shared.arrived(memory.groups());
    }

    /** To be called when the subscriptions are resumed. */
    public void arrive(List<Delivery> inflight, DeliveryMemory memory, RetainedStore store) {
        delivery.sources.pause();
        for (QueueSubscription each : delivery.subscriptions) {
            DeliveryMemory.RetainedLists lists = memory.lists().get(each.queue.value());
            if (lists == null) {
                lists = memory.lists().getOrDefault(shortName(each), DeliveryMemory.RetainedLists.NONE);
            }
            // The queue may still have messages that the client has got as retained messages. They would come a second
            // time (DeliveryMoveTest#skipsALiveMessageThatTheLastGatewayHasSentAsRetained).
            each.prefetchedUpTo = lists.prefetchedUpTo();
            if (!lists.unfinished().isEmpty() || !lists.awaited().isEmpty()) {
                delivery.retained().restore(each, lists, store);
            }
        }
        delivery.context.receipts.restore(memory.receipts());
        delivery.window.restore(inflight, memory, delivery.resentOptions(), delivery.sources::resume);
    }
}
