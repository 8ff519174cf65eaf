// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Clients and their wills write and remove the same retained topics. Subscribers must end on the retained values. */
final class WritersRace {

    private static final int ROUNDS = 3;

    /** With a full window, mosquitto lets messages of QoS 0 overtake. */
    private static final int WINDOW = 1_000;

    private record Write(String topic, String value) {}

    private WritersRace() {}

    static void run(RaceRun run) throws IOException {
        int topics = run.choose("topics", 1, 6);
        int writers = run.choose("writers", 2, 4);
        int leastQos = run.choose("leastQos", 0, 2);
        int mostQos = run.choose("mostQos", leastQos, 2);
        boolean hasWills = run.choose("wills");
        List<String> names =
                IntStream.range(0, topics).mapToObj(i -> run.topic + "/" + i).toList();
        ScriptClient subscriber = run.client("subscriber5")
                .receiveMaximum(WINDOW)
                .connect()
                .subscribe(
                        run.choose("wildcard") ? List.of(run.topic + "/+") : names, run.choose("subscriberQos", 0, 2));
        TopicValues seen = new TopicValues();
        for (int round = 0; round < ROUNDS; round++) {
            List<RaceRun.Task> tasks = new ArrayList<>();
            int messages = 0;
            for (int i = 0; i < writers; i++) {
                int qos = run.between(leastQos, mostQos);
                String name = run.name("qos" + qos + "writer");
                ScriptClient writer = run.client(name);
                if (hasWills && run.between(0, 1) == 0) {
                    writer.retainedWill(names.get(run.between(0, topics - 1)), name + ":will", qos);
                    messages++;
                }
                List<Write> burst = IntStream.range(0, run.between(1, qos == 2 ? 5 : 20))
                        .mapToObj(n -> new Write(
                                names.get(run.between(0, topics - 1)), run.between(0, 4) == 0 ? "" : name + ":" + n))
                        .toList();
                messages += burst.size();
                writer.connect();
                tasks.add(() -> writeAndDrop(writer, burst, qos));
            }
            int count = messages;
            tasks.add(() -> seen.take(subscriber, count));
            RaceRun.together(tasks);
            seen.check("the subscriber", TopicValues.retained(run));
        }
        seen.removeFromServer(run);
    }

    private static void writeAndDrop(ScriptClient writer, List<Write> burst, int qos) throws IOException {
        for (Write write : burst) {
            writer.sendPublish(write.topic(), write.value(), qos, true, 0);
            if (qos == 2) {
                writer.finishPublish(qos);
            }
        }
        writer.drop();
    }
}
