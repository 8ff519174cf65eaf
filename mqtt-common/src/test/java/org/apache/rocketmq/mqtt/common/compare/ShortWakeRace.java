// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A stored session sends one packet, and leaves at the answer. It must have got its waiting commands by then. */
final class ShortWakeRace {

    private static final int WAKES = 6;

    /** After this time, the gateway answers a ping before the waiting messages. */
    private static final Duration LONGEST_PING_WAIT = Duration.ofMillis(250);

    private enum Answer {
        PUBACK,
        PUBREC,
        SUBACK,
        PINGRESP
    }

    private ShortWakeRace() {}

    static void run(RaceRun run) throws IOException {
        int qos = run.choose("qos", 1, 2);
        List<String> topics = List.of(run.topic + "/a", run.topic + "/b", run.otherTopic + "/a");
        List<String> filters = run.choose("wildcards") ? List.of(run.topic + "/+", run.otherTopic + "/#") : topics;
        List<String> laterFilters = run.choose("sameFilters") ? filters : List.of(run.topic + "-other");
        String name = run.name("sensor");
        run.client(name).persistent().connect().subscribe(filters, qos).disconnect();
        ScriptClient commander = run.connect("commander");
        for (int wake = 0; wake < WAKES; wake++) {
            List<String> commands = new ArrayList<>();
            for (int i = 0, count = run.between(1, 5); i < count; i++) {
                commands.add(wake + "." + i);
                commander.publish(topics.get(run.between(0, topics.size() - 1)), commands.get(i), qos);
            }
            Answer answer = Answer.values()[run.between(0, Answer.values().length - 1)];
            ScriptClient sensor = run.client(name).persistent().connect();
            switch (answer) {
                case PUBACK -> sensor.publish(run.topic, "value", 1);
                case PUBREC -> {
                    sensor.sendPublish(run.topic, "value", 2, false, 0);
                    sensor.release();
                }
                case SUBACK -> sensor.subscribe(laterFilters, qos);
                case PINGRESP -> ping(sensor, commands.size());
            }
            List<String> got = sensor.take(sensor.arrived()).stream()
                    .map(label -> label.replace(" DUP", ""))
                    .toList();
            if (!got.equals(commands)) {
                throw new IOException(name + " got " + got + " before " + answer + " (expected: " + commands + ")");
            }
            sensor.disconnect();
        }
    }

    private static void ping(ScriptClient sensor, int commands) throws IOException {
        long start = System.nanoTime();
        sensor.ping();
        if (System.nanoTime() - start >= LONGEST_PING_WAIT.toNanos()) {
            sensor.awaitMessages(commands);
        }
    }
}
