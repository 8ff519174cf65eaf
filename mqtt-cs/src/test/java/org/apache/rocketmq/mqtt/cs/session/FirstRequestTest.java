// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Thirty commands wait for a device, and {@code maxMessagesBeforeFirstAnswer} is 20. */
final class FirstRequestTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c"));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    /** @param inFlight how many of them the last connection was sent */
    private TestClient returnToCommands(byte[] connect, int qos, int inFlight) {
        TestClient device = gateway.connect(CONNECT);
        device.subscribe("a", qos);
        IntStream.range(0, inFlight).forEach(i -> gateway.store("a", "m" + i, qos));
        device.drop();
        IntStream.range(inFlight, 30).forEach(i -> gateway.store("a", "m" + i, qos));
        device = gateway.open();
        device.send(connect);
        return device;
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 5", "1, 25", "1, 30", "2, 0", "2, 25"})
    void acknowledgementsBringNoFurtherMessagesBeforeTheSubAck(int qos, int inFlight) {
        TestClient device = returnToCommands(CONNECT, qos, inFlight);
        List<String> got = new ArrayList<>(device.payloads());
        fakes.routeAdds.shut();
        device.send(Bytes.publish("status", "online"), Bytes.subscribe(1, "b", 1), Bytes.pingReq());
        for (int id = 1; id <= 20; id++) {
            device.send(qos == 1 ? Bytes.pubAck(id) : Bytes.joined(Bytes.pubRec(id), Bytes.pubComp(id)));
        }
        gateway.pass(PacketOrder.LONGEST_PING_WAIT);
        got.addAll(device.payloads());
        assertThat(got).hasSize(20);

        fakes.routeAdds.open();
        gateway.run();
        List<String> rest = device.received();
        assertThat(rest.get(0)).isEqualTo("SUBACK 1 [1]");
        rest.stream().skip(1).forEach(each -> got.add(each.substring(each.lastIndexOf(' ') + 1)));
        assertThat(got).isEqualTo(IntStream.range(0, 30).mapToObj(i -> "m" + i).toList());
    }

    @Test
    void aClientThatBeginsWithAnAcknowledgementGetsItsWholeWindow() {
        TestClient device = returnToCommands(CONNECT, 1, 0);
        assertThat(device.payloads()).hasSize(20);
        device.send(Bytes.pubAck(1));
        assertThat(device.payloads()).hasSize(10);
    }

    @Test
    void aSlowSubAckDelaysAClientThatDoesNotWaitForItOnlyBriefly() {
        TestClient device = returnToCommands(CONNECT, 1, 0);
        assertThat(device.payloads()).hasSize(20);
        fakes.routeAdds.shut();
        device.send(Bytes.subscribe(1, "b", 1), Bytes.publish("status", "online"));
        assertThat(device.payloads()).isEmpty();
        gateway.pass(FirstRequest.WAIT_OF_ACTIVE_CLIENT);
        assertThat(device.payloads())
                .isEqualTo(IntStream.range(20, 30).mapToObj(i -> "m" + i).toList());
        fakes.routeAdds.open();
    }

    @Test
    void anAnswerThatDoesNotComeDoesNotStopDeliveriesForGood() {
        TestClient device = returnToCommands(CONNECT, 1, 0);
        device.ignore();
        fakes.writes.shut();
        device.send(Bytes.publish("b", "m", 2, 1));
        gateway.pass(FirstRequest.LONGEST_WAIT);
        assertThat(device.payloads()).hasSize(10);
        fakes.writes.open();
    }

    @Test
    void aClientOfMqtt5HasItsReceiveMaximum() {
        TestClient device = returnToCommands(Bytes5.resume("c", Bytes5.sessionExpiry(60)), 1, 0);
        assertThat(new String(device.takenBytes(), StandardCharsets.ISO_8859_1)).endsWith("m29");
    }
}
