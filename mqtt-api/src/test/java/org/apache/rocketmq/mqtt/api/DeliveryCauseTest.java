// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.junit.jupiter.api.Test;

/** Another gateway than the one that is asked remembers the client {@code car}. */
final class DeliveryCauseTest extends DeliveryQuestions {

    private static final ClientId CAR = new ClientId("car");

    private void store(Delivery... inflight) {
        TopicFilter overlapping = new TopicFilter("a/+");
        directory.store(
                "car",
                new SessionState(
                        Map.of(FILTER, Qos.AT_LEAST_ONCE, overlapping, Qos.AT_LEAST_ONCE),
                        Map.of(queue, at(6), asked.messages.queueOf(overlapping), at(6)),
                        List.of(inflight),
                        Map.of()));
    }

    private void refuse() {
        serving.traces.omitted(CAR, OmittedMessages.refused(new Delivery.Queued(queue, "b", 5, 5), 0x99));
    }

    @Test
    void namesTheCodeOfARefusal() throws Exception {
        store();
        assertThat(why("car")).startsWith("delivered");

        refuse();
        assertThat(why("car")).isEqualTo("skipped: The client refused the message (0x99).");
        directory.forget(CAR);
        assertThat(why("car")).as("without a session").isEqualTo("skipped: The client refused the message (0x99).");
    }

    @Test
    void aRefusedMessageMayComeAgainAfterAMove() throws Exception {
        refuse();
        asked.history.moves().add(CAR, Map.of(queue, at(6)), Map.of(queue, at(3)));

        store(new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(queue, "b", 5, 5)));
        assertThat(why("car")).startsWith("in_flight");
        store();
        assertThat(why("car")).startsWith("unknown: The client refused the message (0x99). An operator has moved");
    }

    @Test
    void theEvidenceHasAllThatRelease220Reads() {
        refuse();
        Payload question = Payload.ofUtf8("history.evidence\n{'client':'car','isStored':true,'topic':'a/1',"
                + "'qos':'AT_LEAST_ONCE','broker':'b','position':5,'storedAtMillis':1}");

        String answer = member.ask("two", Peers.Service.OPERATIONS, question)
                .toCompletableFuture()
                .join()
                .utf8();

        assertThat(JsonParser.parseString(answer)
                        .getAsJsonObject()
                        .getAsJsonObject("omissions")
                        .get(queue.value())
                        .getAsString())
                .isEqualTo("REFUSED");
        assertThat(answer).contains("\"isComplete\":true");
    }

    @Test
    void aLaterSubscriberMayHaveGotTheRetainedMessage() throws Exception {
        directory.store(
                "car", new SessionState(Map.of(FILTER, Qos.AT_LEAST_ONCE), Map.of(queue, at(6)), List.of(), Map.of()));
        events.subscriptionStarted(CAR, true, FILTER, at(6));

        assertThat(why(message(1, "retained"), "car"))
                .startsWith("unknown: The client may have received the message as the retained");
        for (String kind : List.of("plain", "deleting", "expired")) {
            assertThat(why(message(1, kind), "car")).as(kind).startsWith("subscribed_later");
        }
    }

    @Test
    void onlyASubscriberGetsTheRetainedMessage() throws Exception {
        String retained = message(1, "retained");
        assertThat(why(retained, "car")).startsWith("was_away");
        directory.store("car", SessionState.EMPTY);
        assertThat(why(retained, "car")).startsWith("no_subscription");

        events.subscriptionStarted(CAR, false, FILTER, at(6));
        assertThat(why(retained, "car")).as("it has unsubscribed").startsWith("unknown");
        directory.forget(CAR);
        assertThat(why(retained, "car")).as("it has left").startsWith("unknown");
    }

    @Test
    void namesADeniedSubscription() throws Exception {
        directory.store("car", SessionState.EMPTY);
        Authorizer.Person car = new Authorizer.Person(CAR, "ann", "192.0.2.1");
        events.denied(car, "subscribe", "b/#", Qos.AT_LEAST_ONCE);
        events.denied(car, "publish", "a/1", Qos.AT_LEAST_ONCE);
        assertThat(why("car")).isEqualTo("no_subscription: No subscription of the client matches the topic.");

        events.denied(car, "subscribe", "a/#", Qos.AT_LEAST_ONCE);
        assertThat(why("car"))
                .startsWith("no_subscription")
                .contains("The subscription of the client to a/# was denied at");
    }

    private void report(boolean isStart, long atMillis, boolean cleanStart, long expirySeconds) {
        ClientEvent.Connection connection = new ClientEvent.Connection(
                "", "192.0.2.1", 1883, "5.0", 60, cleanStart, expirySeconds, isStart ? atMillis : atMillis - 1);
        events.add(new ClientEvent(
                CAR,
                1,
                1,
                atMillis,
                isStart
                        ? new ClientEvent.Connected(connection)
                        : new ClientEvent.Disconnected(connection, "disconnect", "", null)));
    }

    @Test
    void suspectsATypoIfNoGatewayKnowsTheClient() throws Exception {
        report(false, storedAt - 1, true, 0);

        assertThat(why("cra")).startsWith("was_away: No gateway knows this client ID");
        assertThat(why("car")).startsWith("was_away: The client was not connected");
        cluster.cut("one", "two");
        assertThat(why("cra")).startsWith("unknown").doesNotContain("spelling");
    }

    @Test
    void namesTheCleanStartThatDiscardedTheSession() throws Exception {
        report(false, storedAt - 1, false, 60);
        report(true, storedAt + 70_000, true, 0);
        assertThat(why("car")).as("the session had expired").doesNotContain("clean start");

        report(true, storedAt + 2, true, 0);
        directory.store("car", SessionState.EMPTY);
        assertThat(why("car"))
                .startsWith("was_away")
                .endsWith("clean start at " + Instant.ofEpochMilli(storedAt + 2) + ", which discarded its session.");

        report(true, storedAt + 1, false, 60);
        assertThat(why("car")).as("it had continued its session before").doesNotContain("clean start");
    }

    @Test
    void aCleanStartEndsEarlierSubscriptions() throws Exception {
        events.subscriptionStarted(CAR, true, FILTER, at(0));
        directory.store("car", SessionState.EMPTY);
        assertThat(why("a.new", "car")).startsWith("unknown");

        report(true, FakeArchive.NEW - 1, true, 60);
        assertThat(why("a.new", "car")).startsWith("no_subscription").contains("clean start");
    }

    @Test
    void tellsThatAnOperatorDeletedTheSession() throws Exception {
        store();
        assertThat(asked.send("DELETE", "/clients/car", "").statusCode()).isEqualTo(200);

        assertThat(why("car")).startsWith("was_away").contains("An operator deleted the session of the client at");
        assertThat(why("a.new", "car"))
                .as("before the message")
                .startsWith("was_away")
                .contains("An operator deleted the session of the client at");
    }
}
