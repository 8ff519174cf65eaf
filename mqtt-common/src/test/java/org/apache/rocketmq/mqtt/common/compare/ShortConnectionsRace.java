// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;

/** One client ID connects for each retained message, like {@code mosquitto_pub -r}. The last values must remain. */
final class ShortConnectionsRace {

    private ShortConnectionsRace() {}

    static void run(RaceRun run) throws IOException {
        int connections = run.choose("connections", 20, 60);
        int topics = connections / run.choose("writesPerTopic", 1, 3);
        int mostQos = run.choose("mostQos", 0, 2);
        boolean isPersistent = run.choose("persistent");
        String name = run.name("publisher");
        ScriptClient subscriber = run.connect("subscriber").subscribe(run.topic + "/+", 0);
        TopicValues written = new TopicValues();
        for (int i = 0; i < connections; i++) {
            ScriptClient publisher = isPersistent ? run.client(name).persistent() : run.client(name);
            int qos = run.between(0, mostQos);
            String topic = run.topic + "/" + (i * topics / connections);
            String value = i + ":qos" + qos;
            if (publisher.connect().answer().startsWith("refused")) {
                throw new IOException("connection " + i + " was " + publisher.answer());
            }
            publisher.publish(topic, value, qos, true, 0).disconnectAndClose();
            written.put(topic, value);
        }
        TopicValues seen = new TopicValues();
        seen.take(subscriber, connections);
        TopicValues.retained(run).check("a new subscriber", written);
        seen.check("the subscriber", written);
        written.removeFromServer(run);
    }
}
