// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Asks one gateway about a message that another has served. The message is at position 5. */
abstract class DeliveryQuestions {

    static final TopicFilter FILTER = new TopicFilter("a/#");

    final InMemoryCluster cluster = new InMemoryCluster();
    final InMemoryCluster.Member member = cluster.join("one");
    final FakeDirectory directory = new FakeDirectory();
    TestGateway asked;
    TestGateway serving;
    ClientEvents events;
    QueueName queue;
    long storedAt;

    @BeforeEach
    void start(@TempDir Path folder) {
        InMemoryCluster.Member other = cluster.join("two");
        asked = new TestGateway(member, directory, folder);
        serving = new TestGateway(other, directory, folder);
        events = serving.history.before(ClientEvents.UNUSED);
        queue = asked.messages.queueOf(FILTER);
        storedAt = System.currentTimeMillis();
    }

    @AfterEach
    void stop() {
        asked.close();
        serving.close();
    }

    static StartPoint at(long position) {
        return new StartPoint(Map.of("b", position));
    }

    String message(int qos, String kind) {
        return "at." + storedAt + "." + qos + "." + kind;
    }

    String why(String client) throws Exception {
        return why(message(1, "plain"), client);
    }

    /** The verdict, a colon and the text. */
    String why(String message, String client) throws Exception {
        String path =
                "/messages/" + message + "/deliveries?client=" + URLEncoder.encode(client, StandardCharsets.UTF_8);
        JsonObject answer =
                JsonParser.parseString(asked.send("GET", path, "").body()).getAsJsonObject();
        Schema.check("Delivery", answer);
        assertThat(answer.get("client").getAsString()).isEqualTo(client);
        return answer.get("verdict").getAsString() + ": " + answer.get("text").getAsString();
    }
}
