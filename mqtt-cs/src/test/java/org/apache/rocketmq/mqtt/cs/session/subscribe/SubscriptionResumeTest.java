// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubscriptionResumeTest {
    private static final byte[] CONNECT = connect("MQTT", 4, 0, 0, text("device"));

    private final FakePorts fakes = new FakePorts();
    private final DenyingAuthorizer rules = new DenyingAuthorizer();
    private final TestGateway gateway = newGateway();

    private TestGateway newGateway() {
        fakes.authorizer = rules;
        return new TestGateway(fakes, TestSettings.defaults());
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private void storeSession(int filters) {
        TestClient device = gateway.connect(CONNECT);
        IntStream.range(0, filters).forEach(i -> device.subscribe("a/" + i, 1));
        device.drop();
    }

    private TestClient resume() {
        TestClient device = gateway.open();
        device.send(CONNECT);
        return device;
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void aMissingRouteIsRequestedAgainWhileTheSessionRuns(boolean hasEnded, int requests) {
        storeSession(1);
        fakes.routeAdds.shut();
        TestClient device = resume();
        fakes.routeAdds.fail(0);
        gateway.run();
        if (hasEnded) {
            device.drop();
        }

        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.routeAdds.size()).isEqualTo(requests);
        fakes.routeAdds.open();
    }

    @Test
    void aLargeSessionDoesNotResumeAForbiddenSubscription() {
        storeSession(Slices.SIZE + 1);
        rules.closed.add("a/0");

        TestClient device = resume();
        gateway.pass(Duration.ofSeconds(1));
        gateway.store("a/0", "forbidden", 1);
        gateway.store("a/1", "allowed", 1);

        assertThat(device.payloads()).containsExactly("allowed");
        assertThat(fakes.metadata.state(new ClientId("device")).subscriptions()).hasSize(Slices.SIZE);
    }
}
