// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * One thing that a client does, such as {@code publish one/a qos=1 retain}.
 *
 * @param topic a topic or filter without the level of its lane; empty if the verb has none
 * @param options an absent option has the value 0
 */
record Action(Verb verb, String topic, Map<Option, Integer> options) {

    enum Verb {
        /** The will of the CONNECT that follows. */
        WILL,
        /** Opens a connection. If the client has one, it stays open and is taken over. */
        CONNECT,
        SUBSCRIBE,
        UNSUBSCRIBE,
        PUBLISH,
        /** The client sends no PUBACK, PUBREC or PUBCOMP from here on, also in later connections. */
        WITHHOLD,
        /** Sends the withheld acknowledgements of this connection, and later ones at once. */
        ACKNOWLEDGE,
        /** Lets timers of the server run. */
        PAUSE,
        /** The client stops reading, as if its link were dead. */
        STALL,
        DISCONNECT,
        /** Closes the socket without DISCONNECT. */
        CLOSE,
        /** Resets the socket. The program continues before the server has noticed. */
        RESET;

        boolean hasTopic() {
            return this == WILL || this == SUBSCRIBE || this == UNSUBSCRIBE || this == PUBLISH;
        }

        boolean endsConnection() {
            return this == DISCONNECT || this == CLOSE || this == RESET;
        }
    }

    enum Option {
        QOS(false),
        RETAIN(false),
        EMPTY(false),
        LARGE(false),
        /** The filter is in the same packet as the one before. */
        JOINED(false),
        /** Clean Session 0 in MQTT 3.1.1; a Session Expiry Interval of an hour in 5.0. */
        PERSISTENT(false),
        /** The client connects to the second gateway, if there is one. */
        ELSEWHERE(false),
        /** Only PUBCOMP is withheld. */
        PUBCOMP(false),
        MILLIS(false),
        /** Clean Start 0. */
        RESUME(true),
        RECEIVE_MAXIMUM(true),
        /** The connection uses topic aliases in both directions. */
        ALIASES(true),
        NO_LOCAL(true),
        RETAIN_AS_PUBLISHED(true),
        RETAIN_HANDLING(true),
        /** Subscription Identifier. */
        ID(true),
        /** Payload Format Indicator 1 and a Content Type. */
        TEXT(true),
        /** Payload Format Indicator 0. */
        BINARY(true),
        /** Response Topic and Correlation Data. */
        REQUEST(true),
        USER_PROPERTIES(true),
        /** A Message Expiry Interval of an hour. */
        EXPIRY(true),
        /** DISCONNECT with the reason code 0x04. */
        WITH_WILL(true),
        /** DISCONNECT with a Session Expiry Interval of 0. */
        END_SESSION(true);

        final boolean needsMqtt5;

        Option(boolean needsMqtt5) {
            this.needsMqtt5 = needsMqtt5;
        }
    }

    Action {
        options = Map.copyOf(options);
    }

    static Action of(Verb verb) {
        return of(verb, "");
    }

    static Action of(Verb verb, String topic) {
        return new Action(verb, topic, Map.of());
    }

    /** Reads what {@link #toString} writes. */
    static Action parse(String text) {
        Deque<String> words = new ArrayDeque<>(Arrays.asList(text.strip().split(" +", -1)));
        Verb verb = constant(Verb.values(), words.remove());
        if (verb.hasTopic() && words.isEmpty()) {
            throw new IllegalArgumentException(text.strip() + " (expected: a topic)");
        }
        Action action = of(verb, verb.hasTopic() ? words.remove() : "");
        for (String word : words) {
            String[] parts = word.split("=", 2);
            action = action.with(
                    constant(Option.values(), parts[0]), parts.length == 1 ? 1 : Integer.parseInt(parts[1]));
        }
        return action;
    }

    int get(Option option) {
        return options.getOrDefault(option, 0);
    }

    boolean has(Option option) {
        return options.containsKey(option);
    }

    int qos() {
        return get(Option.QOS);
    }

    Action with(Option option, int value) {
        Map<Option, Integer> changed = new HashMap<>(options);
        changed.put(option, value);
        changed.remove(option, 0);
        return new Action(verb, topic, changed);
    }

    Action with(Option option, boolean on) {
        return with(option, on ? 1 : 0);
    }

    /** Whether the filter of this action matches a topic. */
    boolean matches(String name) {
        return new TopicFilter(topic).matches(new TopicName(name));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(word(verb)).append(topic.isEmpty() ? "" : " " + topic);
        Set<Option> numbers = Set.of(Option.QOS, Option.RECEIVE_MAXIMUM, Option.RETAIN_HANDLING, Option.ID);
        new TreeMap<>(options)
                .forEach((option, value) -> text.append(' ')
                        .append(word(option))
                        .append(value > 1 || numbers.contains(option) ? "=" + value : ""));
        return text.toString();
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static <E extends Enum<E>> E constant(E[] all, String word) {
        return Stream.of(all)
                .filter(constant -> word(constant).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(word + " (expected: one of "
                        + Stream.of(all).map(Action::word).toList() + ")"));
    }
}
