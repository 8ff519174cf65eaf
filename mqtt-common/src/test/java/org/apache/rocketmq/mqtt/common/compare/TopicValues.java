// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.ScriptClient.Received;

/** The last value of each topic, as one client knows it. One thread uses it at a time. */
final class TopicValues {

    private static final int MOST_REPORTED = 3;

    private final Map<String, String> values = new HashMap<>();

    /** The values that a new subscriber gets before its own message. */
    static TopicValues retained(RaceRun run) throws IOException {
        ScriptClient client = run.connect("newcomer").subscribe(List.of(run.topic + "/+", run.topic), 1);
        client.publish(run.topic, ScriptClient.END, 1);
        TopicValues retained = new TopicValues();
        for (Received message = client.take(); !message.label().equals(ScriptClient.END); message = client.take()) {
            retained.put(message.topic(), message.label());
        }
        client.disconnect();
        return retained;
    }

    /** An empty value removes the topic. */
    void put(String topic, String value) {
        if (value.isEmpty()) {
            values.remove(topic);
        } else {
            values.put(topic, value);
        }
    }

    void take(ScriptClient subscriber, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            try {
                Received message = subscriber.take();
                put(message.topic(), message.label());
            } catch (IOException e) {
                throw new IOException("a subscriber got " + i + " of " + count + " messages: " + e.getMessage(), e);
            }
        }
    }

    void check(String owner, TopicValues expected) throws IOException {
        List<String> wrong = Stream.concat(values.keySet().stream(), expected.values.keySet().stream())
                .distinct()
                .filter(topic -> !get(topic).equals(expected.get(topic)))
                .limit(MOST_REPORTED)
                .map(topic -> topic + "=" + get(topic) + " (expected: " + expected.get(topic) + ")")
                .toList();
        if (!wrong.isEmpty()) {
            throw new IOException(owner + " ends on " + wrong);
        }
    }

    /** Removes the retained messages, which a later subscriber with wildcards would get. */
    void removeFromServer(RaceRun run) throws IOException {
        ScriptClient client = run.connect("remover");
        for (String topic : values.keySet()) {
            client.sendPublish(topic, "", 0, true, 0);
        }
        client.publish(run.topic, ScriptClient.END, 1);
    }

    private String get(String topic) {
        return values.getOrDefault(topic, "none");
    }
}
