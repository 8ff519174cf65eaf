// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One way in which a connection to the gateway differs from the same connection to mosquitto.
 *
 * @param kind such as "missing PUBLISH"; a smaller program has to show the same kind
 */
record Difference(String kind, String connection, String text) {

    /** All differences between two runs of a program; none if they are equal. */
    static List<Difference> between(Trace expected, Trace actual) {
        List<Difference> found = new ArrayList<>();
        Trace.Timeout timeout = actual.timeout;
        actual.connections.forEach((connection, events) -> {
            List<Event> reference = expected.events(connection);
            int due = timeout == null ? reference.size() : timeout.connection().equals(connection) ? timeout.due() : 0;
            compare(connection, reference, due, events, found);
        });
        if (timeout != null && (found.isEmpty() || !timeout.awaited().isEmpty())) {
            found.add(new Difference("no answer", timeout.connection(), timeout.awaited()));
        }
        return found;
    }

    /** @param due how many of the expected events must be there */
    private static void compare(
            String connection, List<Event> expected, int due, List<Event> actual, List<Difference> found) {
        List<String> unmatched =
                new ArrayList<>(actual.stream().map(Event::text).toList());
        List<Event> missing = new ArrayList<>();
        int[] positions = new int[expected.size()];
        for (int i = 0; i < expected.size(); i++) {
            positions[i] = unmatched.indexOf(expected.get(i).text());
            if (positions[i] >= 0) {
                unmatched.set(positions[i], "");
            } else if (i < due) {
                missing.add(expected.get(i));
            }
        }
        for (int i = 0; i < actual.size(); i++) {
            if (!unmatched.get(i).isEmpty()) {
                found.add(unexpected(connection, actual.get(i), missing));
            }
        }
        missing.forEach(event -> found.add(new Difference("missing " + event.packet(), connection, event.text())));
        reversed(connection, expected, positions).ifPresent(found::add);
    }

    /** Removes from the missing events the one that has arrived in another form. */
    private static Difference unexpected(String connection, Event event, List<Event> missing) {
        for (Event other : missing) {
            if (other.packet().equals(event.packet()) && other.subject().equals(event.subject())) {
                missing.remove(other);
                String text = event.text() + " (mosquitto: " + other.details() + ")";
                return new Difference("changed " + event.packet(), connection, text);
            }
        }
        return new Difference("extra " + event.packet(), connection, event.text());
    }

    /** The first pair that mosquitto delivers in the order in which it was sent, and the gateway does not. */
    private static Optional<Difference> reversed(String connection, List<Event> expected, int[] positions) {
        for (int second = 0; second < expected.size(); second++) {
            for (int first = 0; first < second; first++) {
                Event earlier = expected.get(first);
                Event later = expected.get(second);
                if (positions[second] >= 0
                        && positions[second] < positions[first]
                        && earlier.number() < later.number()
                        && !Collections.disjoint(earlier.sequences(), later.sequences())) {
                    String text = later.text() + " came before " + earlier.text();
                    return Optional.of(new Difference("reordered " + later.packet(), connection, text));
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return connection + ": " + kind + ": " + text;
    }
}
