// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.compare.ScriptClient.Received;

/** A client subscribes to many retained topics while a sensor publishes. The whole list must precede live messages. */
final class RetainedListRace {

    private static final int LIVE_AFTER_SUBACK = 10;

    private RetainedListRace() {}

    static void run(RaceRun run) throws IOException {
        int topics = run.choose("topics", 100, 800); // mosquitto queues 1,000 messages
        int qos = run.choose("qos", 0, 1);
        boolean updatesList = run.choose("updatesList");
        int stride = run.between(1, topics);
        List<String> filters = List.of(run.topic + (run.choose("multiLevel") ? "/#" : "/+"));
        TopicValues written = new TopicValues();
        ScriptClient sensor = run.connect("sensor");
        for (int i = 0; i < topics; i++) {
            sensor.sendPublish(run.topic + "/" + i, "first", 1, true, 0);
            written.put(run.topic + "/" + i, "first");
        }
        for (int i = 0; i < topics; i++) {
            sensor.finishPublish(1);
        }
        AtomicBoolean isSubscribed = new AtomicBoolean();
        RaceRun.Task publishing = () -> {
            int left = LIVE_AFTER_SUBACK;
            for (long i = 0; left > 0; i++) {
                left -= isSubscribed.get() ? 1 : 0;
                String topic = run.topic + "/" + (updatesList ? i * stride % topics : topics);
                sensor.publish(topic, "live" + i, 1, updatesList, 0);
                written.put(topic, "live" + i);
            }
            sensor.publish(run.topic + "/end", ScriptClient.END, 1);
        };
        ScriptClient subscriber = run.connect("subscriber");
        TopicValues seen = new TopicValues();
        Set<String> listed = new HashSet<>();
        RaceRun.together(List.of(publishing, () -> {
            subscriber.subscribe(filters, qos);
            isSubscribed.set(true);
            read(subscriber, listed, seen);
            subscriber.disconnect();
        }));
        seen.check("the subscriber", written);
        written.removeFromServer(run);
        if (listed.size() != topics) {
            throw new IOException((topics - listed.size()) + " topics came live, but are not in the list");
        }
    }

    private static void read(ScriptClient subscriber, Set<String> listed, TopicValues seen) throws IOException {
        boolean isLive = false;
        for (Received message = subscriber.take();
                !message.label().equals(ScriptClient.END);
                message = subscriber.take()) {
            if (message.retain() && isLive) {
                throw new IOException("a live message came after only " + listed.size() + " retained ones");
            }
            if (message.retain() && !listed.add(message.topic())) {
                throw new IOException("the list has " + message.topic() + " twice");
            }
            isLive = !message.retain();
            seen.put(message.topic(), message.label());
        }
    }
}
