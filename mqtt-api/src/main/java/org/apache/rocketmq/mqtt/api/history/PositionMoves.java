// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/** Remembers the latest positions that operators moved through this gateway. Safe for any thread. */
public final class PositionMoves {

    private static final int MAX_MOVES = 10_000;

    private final Latest<Change> moves = new Latest<>(MAX_MOVES);
    private final LongSupplier clock;
    private final long createdAtMillis;

    private sealed interface Change {

        ClientId client();

        QueueName queue();

        long atMillis();

        boolean changesWhetherItGets(String broker, long position);

        boolean skips(String broker, long position);
    }

    /** The client did not get the messages of a queue from one point to another, or gets some of them again. */
    private record Move(ClientId client, QueueName queue, StartPoint from, StartPoint to, long atMillis)
            implements Change {

        @Override
        public boolean changesWhetherItGets(String broker, long position) {
            return Math.min(from.at(broker), to.at(broker)) <= position;
        }

        @Override
        public boolean skips(String broker, long position) {
            return to.at(broker) > position;
        }
    }

    /** A message before the old position, which the client had not acknowledged. */
    private record SkippedInFlight(ClientId client, Delivery.Queued message, long atMillis) implements Change {

        @Override
        public QueueName queue() {
            return message.queue();
        }

        @Override
        public boolean changesWhetherItGets(String broker, long position) {
            return message.place() == position && message.broker().equals(broker);
        }

        @Override
        public boolean skips(String broker, long position) {
            return true;
        }
    }

    /** @param isSkipped whether the client does not get the message; otherwise it gets it again */
    public record Moved(long atMillis, boolean isSkipped) {}

    /** @param clock milliseconds since 1970 */
    PositionMoves(LongSupplier clock) {
        this.clock = clock;
        this.createdAtMillis = clock.getAsLong();
    }

    public void add(ClientId client, Map<QueueName, StartPoint> from, Map<QueueName, StartPoint> to) {
        long now = clock.getAsLong();
        to.forEach((queue, point) ->
                moves.add(new Move(client, queue, from.getOrDefault(queue, StartPoint.EARLIEST), point, now)));
    }

    /** Also remembers the messages in flight that the move has skipped. */
    public void add(ClientId client, SessionState before, Map<QueueName, StartPoint> to) {
        add(client, before.positions(), to);
        long now = clock.getAsLong();
        for (Delivery each : before.inflight()) {
            if (each.isSkippedBy(to) && each.source() instanceof Delivery.Queued message) {
                moves.add(new SkippedInFlight(client, message, now));
            }
        }
    }

    /**
     * The latest moves that changed whether a client gets a message, by queue.
     *
     * @param position log position of the message at the broker
     */
    public Map<QueueName, Moved> find(ClientId client, String broker, long position) {
        Map<QueueName, Moved> found = new HashMap<>();
        moves.stream()
                .filter(each -> each.client().equals(client) && each.changesWhetherItGets(broker, position))
                .forEach(each -> found.put(each.queue(), new Moved(each.atMillis(), each.skips(broker, position))));
        return found;
    }

    /** Since when no move is missing. */
    public long sinceMillis() {
        return moves.since(createdAtMillis, Change::atMillis);
    }
}
