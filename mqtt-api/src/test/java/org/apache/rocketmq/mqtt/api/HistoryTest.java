// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.junit.jupiter.api.Test;

final class HistoryTest extends TwoGateways {

    private static final ClientId PUMP = new ClientId("pump");

    private static Connection from(String address) {
        return new Connection("pumps", address, 1883, "5.0", 60, true, 0, 1_000);
    }

    private static void report(TestGateway gateway, long epoch, Change change) {
        gateway.history
                .before(ClientEvents.UNUSED)
                .add(new ClientEvent(PUMP, epoch, epoch, System.currentTimeMillis(), change));
    }

    private JsonObject get(String path, String schema) throws Exception {
        JsonObject answer =
                JsonParser.parseString(one.send("GET", path, "").body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    /** Two devices with the same client id, connected to different gateways. */
    private void takeOver() {
        report(one, 1, new Connected(from("192.0.2.1")));
        report(one, 1, new Disconnected(from("192.0.2.1"), "taken_over", "", new Successor("two", "192.0.2.2")));
        report(two, 2, new Connected(from("192.0.2.2")));
        report(two, 2, new Disconnected(from("192.0.2.2"), "taken_over", "", new Successor("one", "192.0.2.1")));
        report(one, 3, new Connected(from("192.0.2.1")));
    }

    @Test
    void showsTheEventsOfAllGatewaysByEpoch() throws Exception {
        takeOver();

        JsonObject page = get("/clients/pump/events?limit=2", "ClientEventPage");

        assertThat(page.getAsJsonArray("items")).hasSize(2);
        assertThat(page.getAsJsonArray("items")
                        .get(0)
                        .getAsJsonObject()
                        .get("epoch")
                        .getAsLong())
                .isEqualTo(3);
        assertThat(page.getAsJsonArray("items")
                        .get(1)
                        .getAsJsonObject()
                        .get("gateway")
                        .getAsString())
                .isEqualTo("two");
    }

    @Test
    void countsReconnectsAndTheirAddresses() throws Exception {
        report(two, 7, new Connected(from("192.0.2.2")));
        takeOver();

        JsonObject pump = get("/top/reconnects", "ReconnectingPage")
                .getAsJsonArray("items")
                .get(0)
                .getAsJsonObject();

        assertThat(pump.get("value").getAsInt()).isEqualTo(4);
        assertThat(pump.get("takeovers").getAsInt()).isEqualTo(2);
        assertThat(pump.getAsJsonArray("addresses")).hasSize(2);
        assertThat(pump.get("reason").getAsString()).isEqualTo("taken_over");
    }

    @Test
    void tellsLostConnectionsFromThoseThatTheDeviceClosed() throws Exception {
        one.reportConnections("sensor", 6, "disconnect");
        one.reportConnections("lost", 2, "keep_alive");
        two.reportConnections("lost", 3, "connection_lost");

        JsonObject all = get("/top/reconnects", "ReconnectingPage");
        JsonObject lost = get("/top/reconnects?by=withoutDisconnect&limit=1", "ReconnectingPage");

        assertThat(all.getAsJsonArray("items"))
                .extracting(each -> each.getAsJsonObject().get("client").getAsString() + " "
                        + each.getAsJsonObject().get("value") + " "
                        + each.getAsJsonObject().get("withoutDisconnect"))
                .containsExactly("sensor 6 0", "lost 5 5");
        assertThat(lost.getAsJsonArray("items"))
                .singleElement()
                .extracting(each -> each.getAsJsonObject().get("client").getAsString())
                .isEqualTo("lost");
        assertThat(one.send("GET", "/top/reconnects?by=time", "").body())
                .contains("by: time (expected: connects or withoutDisconnect)");
    }

    @Test
    void showsSubscriptionsThatFailed() throws Exception {
        two.history
                .before(ClientEvents.UNUSED)
                .notSubscribed(new ClientEvent(
                        PUMP, 1, 1, System.currentTimeMillis(), new NotSubscribed(new TopicFilter("a/#"))));

        JsonObject event = get("/clients/pump/events", "ClientEventPage")
                .getAsJsonArray("items")
                .get(0)
                .getAsJsonObject();

        assertThat(event.get("kind").getAsString()).isEqualTo("notSubscribed");
        assertThat(event.get("detail").getAsString()).isEqualTo("a/#");
    }

    @Test
    void showsMessagesThatExpiredWhileTheClientWasAway() throws Exception {
        two.history
                .before(ClientEvents.UNUSED)
                .messagesExpired(new ClientEvent(
                        PUMP, 1, 1, System.currentTimeMillis(), new MessagesExpired(new TopicFilter("a/#"), "b", 17)));

        JsonObject event = get("/clients/pump/events", "ClientEventPage")
                .getAsJsonArray("items")
                .get(0)
                .getAsJsonObject();

        assertThat(event.get("kind").getAsString()).isEqualTo("messagesExpired");
        assertThat(event.get("detail").getAsString()).isEqualTo("a/#");
        assertThat(event.get("count").getAsLong()).isEqualTo(17);
    }

    @Test
    void countsDeniedRequests() throws Exception {
        Person pump = new Person(PUMP, "pumps", "192.0.2.1");
        for (int i = 0; i < 3; i++) {
            two.history.before(ClientEvents.UNUSED).denied(pump, "publish", "plant/1", Qos.AT_LEAST_ONCE);
        }

        JsonObject denied =
                get("/top/denied", "DeniedPage").getAsJsonArray("items").get(0).getAsJsonObject();

        assertThat(denied.get("value").getAsInt()).isEqualTo(3);
        assertThat(denied.getAsJsonObject("last").get("topic").getAsString()).isEqualTo("plant/1");
        assertThat(get("/clients/pump/events", "ClientEventPage").getAsJsonArray("denials"))
                .hasSize(1);
    }

    @Test
    void tellsWhyEventsOfClientsAreDeniedWithoutARuleAgainstThem() throws Exception {
        Person pump = new Person(PUMP, "pumps", "192.0.2.1");
        ClientEvents events = one.history.before(ClientEvents.UNUSED);
        events.denied(pump, "subscribe", "$SYS/brokers/+/clients/#", Qos.AT_LEAST_ONCE);
        events.denied(pump, "publish", "$SYS/brokers/one/clients/x/connected", Qos.AT_LEAST_ONCE);

        assertThat(get("/clients/pump/events", "ClientEventPage").getAsJsonArray("denials"))
                .extracting(denial -> denial.getAsJsonObject().get("rule").getAsString())
                .containsExactlyInAnyOrder(
                        "only a rule with topic=$SYS/brokers/... allows it", "only gateways publish to this topic");
    }
}
