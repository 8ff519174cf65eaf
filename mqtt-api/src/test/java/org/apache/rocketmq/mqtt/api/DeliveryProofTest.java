// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client {@code car} is connected to another gateway than the one that is asked. The message is at position 5. */
final class DeliveryProofTest {

    private static final ClientId CAR = new ClientId("car");
    private static final TopicFilter FILTER = new TopicFilter("a/#");

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final InMemoryCluster.Member member = cluster.join("one");
    private TestGateway asked;
    private TestGateway serving;
    private ClientEvents events;
    private QueueName queue;
    private QueueName retries;

    @BeforeEach
    void start(@TempDir Path folder) {
        FakeDirectory directory = new FakeDirectory();
        directory.backlogs = new BacklogLimits(
                FilterLimits.ofAges(List.of("a/#:1h")),
                FilterLimits.ofCounts(List.of("a/#:10")),
                FilterLimits.NONE,
                FilterLimits.NONE);
        InMemoryCluster.Member other = cluster.join("two");
        asked = new TestGateway(member, directory, folder);
        serving = new TestGateway(other, directory, folder);
        events = serving.history.before(ClientEvents.UNUSED);
        queue = asked.messages.queueOf(FILTER);
        retries = asked.messages.retryQueueOf(CAR);
        serving.clients.connect("car", "ann");
        place(QueuePosition.at(at(6)));
    }

    @AfterEach
    void stop() {
        asked.close();
        serving.close();
    }

    private static StartPoint at(long position) {
        return new StartPoint(Map.of("b", position));
    }

    private void place(QueuePosition position) {
        serving.clients.positions.put(queue, position);
    }

    private JsonObject get(String path, String schema) throws Exception {
        JsonObject answer =
                JsonParser.parseString(asked.send("GET", path, "").body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    private String why(String message, String property) throws Exception {
        return get("/messages/" + message + "/deliveries?client=car", "Delivery")
                .get(property)
                .getAsString();
    }

    private String verdict() throws Exception {
        return why("a.new", "verdict");
    }

    @Test
    void comparesPositionsAtTheBrokerOfTheMessage() throws Exception {
        asked.storedQueues.atOtherBroker = 100;
        place(QueuePosition.at(at(3).with("other", 90)));

        assertThat(verdict()).isEqualTo("waiting");
        assertThat(why("a.new", "ahead")).isEqualTo("2");

        place(QueuePosition.at(at(6).with("other", 0)));
        assertThat(verdict()).isEqualTo("delivered");
    }

    @Test
    void needsAPosition() throws Exception {
        serving.clients.positions.clear();
        assertThat(verdict()).isEqualTo("unknown");
        place(QueuePosition.at(at(StartPoint.UNKNOWN)));
        assertThat(verdict()).isEqualTo("unknown");
        place(new QueuePosition(at(6), at(6), Map.of()));
        assertThat(verdict()).as("the start is not reported yet").isEqualTo("unknown");
        place(QueuePosition.at(at(6)));
        serving.clients.disconnect(CAR, false);
        assertThat(verdict()).as("the session is not stored yet").isEqualTo("unknown");
    }

    @Test
    void knowsWhatACleanSessionGotFromMemory() throws Exception {
        serving.clients.connect("car", "ann", false, 1_000);
        place(new QueuePosition(at(3), at(3), Map.of("b", List.of(4L, 6L))));
        assertThat(why("a.new", "ahead")).isEqualTo("1");
        place(new QueuePosition(at(3), at(3), Map.of("b", List.of(5L))));
        assertThat(verdict()).isEqualTo("delivered");
    }

    @Test
    void tellsSinceWhenAMessageIsInFlight() throws Exception {
        serving.clients.inflight =
                List.of(new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(queue, "b", 0, 5)));

        assertThat(verdict()).isEqualTo("in_flight");
        assertThat(why("a.new", "sentAt")).isEqualTo("1970-01-01T00:00:07Z");

        serving.clients.inflight =
                List.of(new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Held(FakeArchive.MESSAGE)));
        assertThat(get("/clients/car/inflight", "InflightPage").toString()).contains("1970-01-01T00:00:07Z");
    }

    private void passARetry() throws Exception {
        asked.storedQueues.store(retries, FakeArchive.MESSAGE, FakeArchive.NEW + 2);
        assertThat(verdict()).as("without a position in the retry queue").isEqualTo("unknown");
        serving.clients.positions.put(retries, QueuePosition.at(at(10)));
        assertThat(verdict()).isEqualTo("delivered");
    }

    @Test
    void anOperatorMaySkipARetry() throws Exception {
        passARetry();
        asked.history.moves().add(CAR, Map.of(retries, at(9)), Map.of(retries, at(10)));
        assertThat(verdict()).isEqualTo("unknown");
    }

    @Test
    void aNewSessionDoesNotGetARetry() throws Exception {
        passARetry();
        events.sessionStarted(CAR, at(10));
        assertThat(verdict()).isEqualTo("unknown");
    }

    @Test
    void aRetryAfterADeadLetterBelongsToAnEqualMessage() throws Exception {
        passARetry();
        asked.storedQueues.store(asked.storedQueues.deadLetterQueueOf(CAR), FakeArchive.MESSAGE, FakeArchive.NEW + 1);
        assertThat(verdict()).isEqualTo("unknown");
    }

    @Test
    void laterDeadLettersMayHideThatOfTheMessage() throws Exception {
        Message other = new Message(new TopicName("a/2"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        QueueName dead = asked.storedQueues.deadLetterQueueOf(CAR);
        asked.storedQueues.store(dead, other, FakeArchive.NEW - 1, 200);
        assertThat(verdict()).isEqualTo("delivered");
        asked.storedQueues.store(dead, other, FakeArchive.NEW + 1, 200);
        assertThat(verdict()).isEqualTo("unknown");
    }

    @Test
    void aMoveMayBeForgotten() throws Exception {
        String message = "own." + System.currentTimeMillis();
        assertThat(why(message, "verdict")).isEqualTo("delivered");
        asked.history.moves().add(CAR, Map.of(queue, at(3)), Map.of(queue, at(6)));
        for (int i = 0; i < 10_000; i++) {
            asked.history.moves().add(new ClientId("other"), Map.of(), Map.of(queue, at(6)));
        }
        assertThat(why(message, "verdict")).isEqualTo("unknown");
    }

    @Test
    void usesTheQosThatTheSubscriptionHad() throws Exception {
        serving.traces.omitted(CAR, new OmittedMessages(queue, "b", 0, 6, Omission.STORED_WHILE_AWAY));
        assertThat(verdict()).as("the message has QoS 1").isEqualTo("delivered");
        serving.traces.omitted(CAR, new OmittedMessages(queue, "b", 0, 6, Omission.AWAY_AT_QOS_0));
        assertThat(verdict()).isEqualTo("was_away");
    }

    @ParameterizedTest
    @CsvSource({"TOO_OLD, expired", "TOO_MANY, skipped", "SUPERSEDED, skipped"})
    void namesTheLimitThatHasDiscardedAMessage(Omission limit, String verdict) throws Exception {
        serving.traces.omitted(CAR, OmittedMessages.counted(queue, "b", 0, 4, limit, 4));
        serving.traces.omitted(CAR, OmittedMessages.single(queue, "b", 5, limit));

        assertThat(verdict()).isEqualTo(verdict);
        assertThat(why("a.new", "text")).contains(limit.limit());
        assertThat(get("/clients/car/events", "ClientEventPage").get("items").toString())
                .contains("messagesDiscarded", limit.limit(), "\"count\":5");
        assertThat(asked.send("GET", "/clients/car/diagnosis", "").body())
                .contains("discarded 5 messages", limit.limit());
    }

    @Test
    void tellsWhatTheLimitsMeanForAMessageThatWaits() throws Exception {
        place(QueuePosition.at(at(3)));

        assertThat(why("a.new", "text")).contains("backlogMaxAge discards it at", "the newest 10 of a/#");
        assertThat(why("own.1000", "verdict")).isEqualTo("expired");
    }

    @Test
    void derivesNoLocalFromThePublisher() throws Exception {
        String message = "own." + System.currentTimeMillis();
        serving.clients.options = new SubscriptionOptions(true, false, 0);
        assertThat(why(message, "verdict")).isEqualTo("skipped");
        assertThat(verdict()).as("of another publisher").isEqualTo("delivered");

        serving.clients.options = SubscriptionOptions.NONE;
        events.subscriptionChanged(CAR, true, FILTER);
        assertThat(why(message, "verdict")).isEqualTo("unknown");
    }
}
