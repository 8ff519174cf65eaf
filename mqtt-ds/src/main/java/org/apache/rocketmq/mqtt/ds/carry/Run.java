// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.send.CarriedWriter;

/**
 * The copies that were stored together for one session. They count only when the session names them, and until then its
 * originals do. Has no payloads. Immutable.
 *
 * @param number random, so that no copy of another attempt or gateway can pass for one of these
 * @param since a log position before the first copy
 * @param inflight the messages in flight of which the first copies are
 */
record Run(
        AbsentClient client,
        Broker broker,
        long number,
        long since,
        int copies,
        List<Delivery> inflight,
        List<SessionChange> moves,
        Map<Discard, Long> discards) {
    private static final int PAGE = 32;

    /** A send has a time limit, which begins when it is queued. */
    private static final int WRITTEN_AT_ONCE = 16;

    static CompletionStage<Run> write(QueueWalk.Reading reading, Selection selection, Broker broker) {
        CarryContext context = reading.context();
        List<CarriedWriter.Copy> copies = selection.copies();
        Run run = new Run(
                reading.client(),
                broker,
                context.host().secrets().nextLong(Long.MAX_VALUE),
                Math.max(0, broker.mark()),
                copies.size(),
                selection.inflight,
                selection.moves,
                selection.discards);
        return context.inTurn(
                        copies.stream()
                                .gather(Gatherers.windowFixed(WRITTEN_AT_ONCE))
                                .toList(),
                        some -> reading.pace()
                                .write(
                                        some.size(),
                                        some.stream()
                                                .mapToLong(
                                                        each -> each.original().weight())
                                                .sum(),
                                        () -> context.writer().write(run.client.id, broker, run.number, some)))
                .thenApply(done -> run);
    }

    /**
     * Reads the copies back, and lets the session use them. A broker may have confirmed a copy, and then lost it or left it out
     * of its light queue. The copies must be safe and indexed by now.
     *
     * @return false if the session has changed since it was read, for example because its client has returned
     */
    CompletionStage<Boolean> commit(CarryContext context, Pace pace) {
        QueueName queue = LmqNames.ofCarriedQueue(client.id);
        QueueReader reader = context.readers().apply(queue, broker);
        List<Delivery.Queued> places = new ArrayList<>();
        return pace.read(() -> reader.locate(since))
                .thenCompose(first -> find(reader, pace, first.offset(), places))
                .thenCompose(done -> {
                    if (places.size() != copies) {
                        throw new GatewayException(
                                GatewayException.Category.RETRY,
                                "copies in " + queue + " at " + broker + ": " + places.size() + " (expected: " + copies
                                        + ")");
                    }
                    List<SessionChange> changes =
                            changes(places, !reader.queue().mayHaveEntriesOfOthers());
                    return pace.read(() -> context.sessions().change(client.found, SessionField.CARRIED, changes));
                });
    }

    private CompletionStage<Void> find(QueueReader reader, Pace pace, long offset, List<Delivery.Queued> places) {
        return pace.read(() -> reader.read(offset, PAGE)).thenCompose(page -> {
            for (StoredMessage entry : page.messages()) {
                Carried carried = entry.carried();
                if (carried != null && carried.run() == number) {
                    places.add(new Delivery.Queued(
                            LmqNames.ofCarriedQueue(client.id),
                            broker.name(),
                            entry.offset(),
                            entry.commitLogOffset()));
                }
            }
            return page.messages().isEmpty() || page.isAtEnd()
                    ? CompletableFuture.completedStage(null)
                    : find(reader, pace, page.first() + page.messages().size(), places);
        });
    }

    private List<SessionChange> changes(List<Delivery.Queued> places, boolean countsOffsets) {
        Delivery.Queued first = places.getFirst();
        CarriedRange range = new CarriedRange(
                first.queue(),
                broker.name(),
                number,
                first.place(),
                places.getLast().place() + 1);
        List<SessionChange> changes = new ArrayList<>(moves);
        if (inflight.size() == copies) {
            changes.addAll(range.changes(range.to()));
        } else {
            Delivery.Queued unsent = places.get(inflight.size());
            changes.addAll(range.changes(unsent.place()));
            if (countsOffsets) {
                changes.add(new SessionChange.ReachedOffset(range.queue(), broker.name(), unsent.offset()));
            }
        }
        // A change moves its message to the end, so all are stored again to keep their order [MQTT-4.6.0-1].
        for (Delivery each : inflight.isEmpty() ? inflight : client.state.inflight()) {
            int index = inflight.indexOf(each);
            changes.add(new SessionChange.Sent(
                    index < 0 ? each : new Delivery(each.packetId(), each.qos(), false, places.get(index))));
        }
        return changes;
    }
}
