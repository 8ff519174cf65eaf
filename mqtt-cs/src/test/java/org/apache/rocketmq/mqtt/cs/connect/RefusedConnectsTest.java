// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operators learn why a connection was refused, once. */
final class RefusedConnectsTest implements TrafficObserver {

    private final List<RefusedConnection> refused = new ArrayList<>();
    private final TestGateway gateway =
            new TestGateway(TestSettings.defaults().with(settings -> settings.maxConnections = 1));

    @BeforeEach
    void observe() {
        gateway.observe(this);
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    @Override
    public void refused(RefusedConnection connection) {
        refused.add(connection);
    }

    @Override
    public void published(TopicName topic, ClientId publisher) {
        throw new AssertionError("nothing is published");
    }

    @ParameterizedTest
    @CsvSource({"WRONG_PASSWORD, 4", "TOKEN_EXPIRED, 4", "BANNED, 5"})
    void theClientGetsOnlyAReturnCode(RefusalReason reason, int code) {
        gateway.fakes.authenticator = credentials -> CompletableFuture.completedStage(reason.verdict());
        TestClient client = gateway.open();
        client.send(Bytes.connect("pump"));

        assertThat(client.received()).containsExactly("CONNACK " + code);
        assertThat(refused).containsExactly(new RefusedConnection("pump", "192.0.2.1", reason, ""));
    }

    @Test
    void aPluginTellsOnlyTheCause() {
        gateway.fakes.authenticator =
                credentials -> CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS));
        gateway.open().send(Bytes.connect("pump"));

        assertThat(refused).extracting(RefusedConnection::reason).containsExactly(RefusalReason.BAD_CREDENTIALS);
    }

    @Test
    void aFaultShowsNoSecret() {
        gateway.fakes.authenticator =
                credentials -> CompletableFuture.failedStage(new IllegalStateException("https://a/?key=secret"));
        gateway.open().send(Bytes.connect("pump"));

        assertThat(refused).extracting(RefusedConnection::detail).containsExactly("the authentication failed");
    }

    @Test
    void aLimitIsNamedByItsKey() {
        gateway.connect("first");
        gateway.open();

        assertThat(refused)
                .singleElement()
                .extracting(RefusedConnection::reason, RefusedConnection::detail)
                .containsExactly(RefusalReason.LIMIT, "maxConn");
    }

    @ParameterizedTest
    @CsvSource({"not TLS, TLS_FAILED", "the certificate has expired: NotAfter, CERTIFICATE_EXPIRED"})
    void aFailedHandshakeHasAnAddressButNoClient(String detail, RefusalReason reason) {
        gateway.open((pipeline, mqtt) -> pipeline.fireUserEventTriggered(new Fault(Fault.Kind.TLS, detail)));

        assertThat(refused).containsExactly(new RefusedConnection("", "192.0.2.1", reason, detail));
    }

    @Test
    void theCheckOfALoadBalancerIsNoRefusal() {
        gateway.open().drop();
        gateway.open();
        gateway.pass(Duration.ofMinutes(5));

        assertThat(refused).isEmpty();
    }
}
