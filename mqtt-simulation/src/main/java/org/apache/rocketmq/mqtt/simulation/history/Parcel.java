// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * An AMQP message that is published while bindings change. It has one destination: {@link #MAIN} if all bindings exist,
 * and otherwise {@link #SPARE} behind an alternate exchange, or its publisher.
 */
public final class Parcel {
    public static final String MAIN = "parcels.main";
    public static final String SPARE = "parcels.spare";
    public static final String LATE = "parcels.late";
    public static final String RETURNED = "a return";

    public final int number;
    public final Way way;
    public final Connection connection;
    public final List<Arrival> arrivals = new ArrayList<>();

    /** In a transaction, the time of the commit; never after a rollback. */
    public long sent = NEVER;

    public long confirmed = NEVER;

    /** Whether a broker has lost it, its dead letter, or an entry of a light queue. */
    public boolean destroyed;

    /** What services add and remove. */
    public enum Part {
        /** From an exchange with an alternate to the queue. */
        BINDING,
        /** From that exchange to an inner one, which has an alternate too. */
        LINK,
        /** From the inner exchange to the queue. */
        INNER_BINDING,
        /** An exchange between the first one and the queue, with its two bindings. */
        EXCHANGE,
        /** From an exchange without an alternate to the queue. */
        PLAIN_BINDING,
        /** The queue {@link #LATE}, which is never removed. */
        QUEUE
    }

    public enum Way {
        DIRECT(Part.BINDING),
        LINKED(Part.LINK, Part.INNER_BINDING),
        CHAINED(Part.EXCHANGE),
        /** It first leaves a queue without consumers, by its lifetime or by the maximum length. */
        DEAD_LETTER(Part.BINDING),
        MANDATORY(Part.PLAIN_BINDING),
        /** It is mandatory too, in the default exchange. */
        NEW_QUEUE(Part.QUEUE);

        @SuppressWarnings("ImmutableEnumChecker")
        public final List<Part> needs;

        Way(Part... needs) {
            this.needs = List.of(needs);
        }
    }

    /** @param request the last method that makes the change */
    public record Change(Part part, boolean adds, Request request) {}

    /** @param destination a queue, or {@link #RETURNED} */
    public record Arrival(String destination, boolean isRedelivered, Connection connection, long at) {
        public boolean isBound() {
            return destination.equals(MAIN) || destination.equals(LATE);
        }

        @Override
        public String toString() {
            return "reached " + connection + " through " + destination + " at " + Times.text(at);
        }
    }

    Parcel(int number, Way way, Connection connection) {
        this.number = number;
        this.way = way;
        this.connection = connection;
    }

    public byte[] payload() {
        return ("p" + number + ";").getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return "p" + number + " (" + way + ", " + (sent == NEVER ? "not committed" : "sent at " + Times.text(sent))
                + ")";
    }
}
