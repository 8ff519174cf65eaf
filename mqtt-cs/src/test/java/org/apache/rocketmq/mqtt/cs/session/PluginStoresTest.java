// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sessions and wills with stores that have only the public interfaces, as those of a plug-in do. */
final class PluginStoresTest {
    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = gateway();

    private TestGateway gateway() {
        Ports usual = fakes.ports();
        return new TestGateway(
                fakes,
                new Ports(
                        usual.store(),
                        usual.queues(),
                        usual.routes(),
                        only(SessionStore.class, usual.sessions()),
                        only(WillStore.class, usual.wills()),
                        usual.retained(),
                        usual.retries(),
                        usual.authenticator(),
                        usual.authorizer(),
                        usual.meters(),
                        usual.peers(),
                        usual.nodes(),
                        usual.pauses(),
                        usual.events(),
                        usual.tracer()),
                TestSettings.defaults());
    }

    private static <T> T only(Class<T> port, T store) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, values) -> method.invoke(store, values)));
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void publishesTheWillOfABrokenConnection() {
        gateway.connect(Bytes.connectWithWill("c", "will", "gone")).drop();
        gateway.run();

        assertThat(fakes.store.appended()).hasSize(1);
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void publishesTheWillOfAConnectionThatIsTakenOver() {
        TestClient first = gateway.connect(Bytes.connectWithWill("c", "will", "gone"));
        gateway.connect("c");
        gateway.pass(Duration.ofSeconds(1));

        assertThat(first.isOpen()).isFalse();
        assertThat(fakes.store.appended()).hasSize(1);
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void discardsTheWillIfTheNextClaimOvertakesTheDisconnect() {
        TestClient first = gateway.connect(Bytes.connectWithWill("c", "will", "gone"));
        fakes.releases.shut();
        first.send(Bytes.disconnect());
        gateway.connect("c");
        fakes.releases.open();
        gateway.run();

        assertThat(fakes.store.appended()).as("[MQTT-3.14.4-3]").isEmpty();
        assertThat(fakes.metadata.due()).isEmpty();
    }
}
