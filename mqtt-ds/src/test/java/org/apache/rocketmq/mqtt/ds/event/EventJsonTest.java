// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

/** The format is part of the interface: backend services read it. */
final class EventJsonTest {

    private static final String BEGIN =
            "'client':'c','epoch':7,'sequence':1,'time':'2023-11-14T22:13:20Z','gateway':'g'";
    private static final String CONNECTION =
            "'user':'user','address':'192.0.2.1','port':1883,'protocol':'5.0','keepAliveSeconds':60,"
                    + "'cleanStart':true,'sessionExpirySeconds':300,'connectedAt':'2023-11-14T22:13:20Z'";

    private static void assertWritten(ClientEvent event, String expected) {
        assertThat(JsonParser.parseString(EventJson.write(event, "g")))
                .isEqualTo(JsonParser.parseString("{'id':'7-1'," + BEGIN + "," + expected + "}"));
    }

    @Test
    void writesConnections() {
        assertWritten(Events.connected("c", 1), "'type':'connected'," + CONNECTION);
        assertWritten(
                Events.takenOver("c", 1),
                "'type':'disconnected','reason':'taken_over','takenOverBy':{'gateway':'other','address':'192.0.2.2'},"
                        + CONNECTION);
    }

    @Test
    void writesSubscriptionsAndDeadLetters() {
        TopicFilter filter = new TopicFilter("a/+");
        assertWritten(
                Events.of(
                        "c",
                        1,
                        new Subscribed(List.of(new Granted(filter, Qos.AT_LEAST_ONCE, SubscriptionOptions.NONE)), "")),
                "'type':'subscribed','subscriptions':[{'filter':'a/+','qos':1}]");
        assertWritten(
                Events.of("c", 1, new Unsubscribed(List.of(filter), "")), "'type':'unsubscribed','filters':['a/+']");
        assertWritten(
                Events.of("c", 1, new DeadLetter(new TopicName("a/b"), Qos.AT_LEAST_ONCE, "why")),
                "'type':'deadLetter','topic':'a/b','qos':1,'reason':'why'");
    }

    @Test
    void writesLocalNamesAndTheTenant() {
        Tenant acme = new Tenant("acme");
        String client = acme.qualify("c");
        TopicFilter filter = acme.qualify(new TopicFilter("$share/g/a"));
        assertWritten(
                Events.of(
                        client,
                        1,
                        new Subscribed(List.of(new Granted(filter, Qos.AT_LEAST_ONCE, SubscriptionOptions.NONE)), "")),
                "'tenant':'acme','type':'subscribed','subscriptions':[{'filter':'$share/g/a','qos':1}]");
        assertWritten(
                Events.of(client, 1, new Unsubscribed(List.of(filter), "")),
                "'tenant':'acme','type':'unsubscribed','filters':['$share/g/a']");
        assertWritten(
                Events.of(client, 1, new DeadLetter(acme.qualify(new TopicName("a")), Qos.AT_LEAST_ONCE, "why")),
                "'tenant':'acme','type':'deadLetter','topic':'a','qos':1,'reason':'why'");
        assertWritten(
                Events.of(client, 1, new ClientEvent.Refused("x", "will_denied", acme.qualify("a"), 1)),
                "'id':'7-1-g','tenant':'acme','type':'refused','address':'x','reason':'will_denied','detail':'a','count':1");
        assertThat(ClientKey.of(new ClientId(client))).isEqualTo("c");
    }

    @Test
    void usesTheClientIdAsKeyIfItCanBeOne() {
        assertThat(ClientKey.of(new ClientId("plant/pump-1"))).isEqualTo("plant/pump-1");
        assertThat(ClientKey.of(new ClientId("pump 1"))).matches("[0-9A-F]{32}");
        assertThat(ClientKey.of(new ClientId("p".repeat(200)))).matches("[0-9A-F]{32}");
        assertThat(ClientKey.of(new ClientId("é"))).matches("[0-9A-F]{32}");
    }
}
