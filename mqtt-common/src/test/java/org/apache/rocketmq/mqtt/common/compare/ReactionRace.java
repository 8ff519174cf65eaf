// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.compare.ScriptClient.Received;

/** A chain of clients passes each command on at once. Recorders must get each message before the reaction to it. */
final class ReactionRace {

    private ReactionRace() {}

    static void run(RaceRun run) throws IOException {
        int qos = run.choose("qos", 0, 2);
        int commands = run.choose("commands", 10, 50);
        boolean isBurst = run.choose("burst");
        List<String> roots = run.choose("twoRoots") ? List.of(run.topic, run.otherTopic) : List.of(run.topic);
        List<String> chain = IntStream.rangeClosed(0, run.choose("devices", 1, 3))
                .mapToObj(step -> roots.get(step % roots.size()) + "/" + step)
                .toList();
        List<String> wildcards = roots.stream().map(root -> root + "/#").toList();
        // Only the sole subscriber of a filter gets a message before it is stored.
        String suffix = run.choose("sharesFilters") ? "" : "/#";
        List<String> steps = chain.stream().map(topic -> topic + suffix).toList();
        List<RaceRun.Task> live = new ArrayList<>();
        List<RaceRun.Task> later = new ArrayList<>();
        for (List<String> filters : List.of(wildcards, steps)) {
            String title = "recorder with " + filters.size() + (filters.equals(steps) ? " steps" : " roots");
            ScriptClient recorder = run.connect("recorder").subscribe(filters, qos);
            live.add(() -> check("live " + title, recorder, chain, commands));
            if (qos > 0) {
                String name = run.name("absent");
                run.client(name).persistent().connect().subscribe(filters, qos).disconnect();
                ScriptClient returned = run.client(name).persistent();
                later.add(() -> check("returned " + title, returned.connect(), chain, commands));
            }
        }
        for (int step = 1; step < chain.size(); step++) {
            ScriptClient device = run.connect("device").subscribe(chain.get(step - 1), qos);
            String next = chain.get(step);
            live.add(() -> {
                for (int i = 0; i < commands; i++) {
                    device.publish(next, device.take().label(), qos);
                }
            });
        }
        ScriptClient commander = run.connect("commander");
        if (isBurst) {
            live.add(() -> commander.publishNumbers(chain.get(0), commands, qos, 0));
        } else {
            commander.subscribe(chain.get(chain.size() - 1), qos);
            // Only the message of a quiet client is delivered before it is stored.
            List<ScriptClient> senders = new ArrayList<>();
            for (int i = 0; i < commands; i++) {
                senders.add(run.connect("sender"));
            }
            live.add(() -> {
                for (int i = 0; i < commands; i++) {
                    senders.get(i).publish(chain.get(0), Integer.toString(i + 1), qos);
                    commander.take();
                }
            });
        }
        RaceRun.together(live);
        RaceRun.together(later);
    }

    private static void check(String title, ScriptClient recorder, List<String> chain, int commands)
            throws IOException {
        int[] counts = new int[chain.size()];
        for (int i = 0; i < commands * chain.size(); i++) {
            Received message = recorder.take();
            int step = chain.indexOf(message.topic());
            int number = ++counts[step];
            String seen = title + " got message " + message.label() + " of step " + step;
            if (!message.label().equals(Integer.toString(number))) {
                throw new IOException(seen + " (expected: " + number + ")");
            }
            if (step > 0 && counts[step - 1] < number) {
                throw new IOException(seen + " before its cause");
            }
        }
    }
}
