// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that a client has received, without what a server may choose, such as packet IDs.
 *
 * @param subject the message or request that it concerns
 * @param number when the subject was sent
 * @param sequences events that share a sequence are expected in the order of their numbers
 */
record Event(String packet, String subject, String details, int number, List<String> sequences) {

    static Event unordered(String packet, String subject, String details) {
        return new Event(packet, subject, details, 0, List.of());
    }

    /** Whether the server sends it without a request of the same connection. */
    boolean isDelivery() {
        return packet.equals("PUBLISH") || packet.equals("PUBREL");
    }

    String text() {
        return Stream.of(packet, subject, details)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
