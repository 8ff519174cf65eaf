// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;

/** The messages that a run has published so far, in their order. A will counts from the end of its connection. */
final class Messages {

    private final Namespace names;
    private final List<Message> published = new ArrayList<>();
    private final Consumer<Message> listener;

    Messages(Namespace names, Consumer<Message> listener) {
        this.names = names;
        this.listener = listener;
    }

    void add(Message message) {
        published.add(message);
        listener.accept(message);
    }

    int size() {
        return published.size();
    }

    /** The position in the order of publication. */
    int number(Message message) {
        return published.indexOf(message);
    }

    /** The messages that are retained at present. */
    List<Message> retained() {
        Map<String, Message> last = new HashMap<>();
        published.stream()
                .filter(message -> message.action().has(Option.RETAIN))
                .forEach(message -> last.put(message.action().topic(), message));
        return last.values().stream()
                .filter(message -> !message.action().has(Option.EMPTY))
                .toList();
    }

    Optional<Message> find(String topic, byte[] payload) {
        return published.stream()
                .filter(message ->
                        message.action().topic().equals(topic) && Arrays.equals(message.payload(names), payload))
                .findFirst();
    }
}
