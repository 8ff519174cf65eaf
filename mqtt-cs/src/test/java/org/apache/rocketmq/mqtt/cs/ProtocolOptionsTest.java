// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.ProtocolOptions.AliasOffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProtocolOptionsTest {

    private static TestGateway gateway(FakePorts fakes, AliasOffer offer, boolean hidesDenials) {
        return new TestGateway(fakes, TestSettings.defaults().with(settings -> {
            settings.aliasOffer = offer;
            settings.hidesDenials = hidesDenials;
            settings.receiveMaximum = 64;
        }));
    }

    @ParameterizedTest
    @CsvSource({
        "AUTO,true,0,true",
        "AUTO,false,0,false",
        "AUTO,false,1,true",
        "ALWAYS,false,0,true",
        "MUTUAL,true,0,false",
        "MUTUAL,false,1,true"
    })
    void offersTopicAliases(AliasOffer offer, boolean cleanStart, int accepted, boolean isOffered) {
        try (TestGateway gateway = gateway(new FakePorts(), offer, false)) {
            TestClient client = gateway.open();
            byte[] maximum = Bytes5.topicAliasMaximum(accepted);
            client.send(cleanStart ? Bytes5.connect("c", maximum) : Bytes5.resume("c", maximum));
            String answer = PacketText5.received(client).get(0);
            assertThat(answer).startsWith("CONNACK 0x00");
            assertThat(answer.contains("topicAliasMaximum=16")).as(answer).isEqualTo(isOffered);
        }
    }

    @ParameterizedTest
    @CsvSource({"false,0x87", "true,0x80"})
    void hidesWhyASubscriptionIsDenied(boolean hidesDenials, String code) {
        FakePorts fakes = new FakePorts();
        DenyingAuthorizer rules = new DenyingAuthorizer();
        rules.closed.add("a");
        fakes.authorizer = rules;
        try (TestGateway gateway = gateway(fakes, AliasOffer.AUTO, hidesDenials)) {
            TestClient client = PacketText5.connected(gateway, Bytes5.connect("c"));
            client.send(Bytes5.subscribe(1, "a", 1));
            assertThat(PacketText5.received(client)).containsExactly("SUBACK 1 [" + code + "]");
            assertThat(gateway.count("mqtt_denied", "action", "subscribe")).isOne();
        }
    }
}
