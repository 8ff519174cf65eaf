// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.PortControl;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A persistent session subscribes to a filter that has no route. */
final class StoredFirstTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient client = connectAndExpect("CONNACK 0");

    private TestClient connectAndExpect(String connAck) {
        TestClient opened = gateway.open();
        opened.send(connect("MQTT", 4, 0, 0, text("c")));
        assertThat(opened.received()).containsExactly(connAck);
        return opened;
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private List<PortControl> steps() {
        return List.of(fakes.starts, fakes.writes, fakes.routeAdds, fakes.backendReads);
    }

    private int routesOf(String filter) {
        return fakes.routes.count(new TopicFilter(filter));
    }

    @Test
    void takesOneStepAtATimeAndSendsSubackAfterTheLast() {
        steps().forEach(PortControl::shut);
        client.send(subscribe(1, "a", 1));

        for (PortControl step : steps()) {
            assertThat(client.received()).isEmpty();
            assertThat(steps()).filteredOn(each -> each.size() > 0).containsExactly(step);
            step.open();
            gateway.run();
        }

        gateway.store("a", "m", 0);
        assertThat(client.received()).containsExactly("SUBACK 1 [1]", "PUBLISH q0 a m");
    }

    @Test
    void filtersOfAPacketShareAWriteEvenIfTheirStartPointsComeOneByOne() {
        fakes.starts.shut();
        fakes.writes.shut();
        client.send(frame(0x82, number(1), text("a"), bytes(1), text("b"), bytes(2)));
        fakes.starts.carryOut(0);
        gateway.run();
        fakes.starts.open();
        gateway.run();

        fakes.writes.carryOut(0);
        gateway.run();

        assertThat(client.received()).containsExactly("SUBACK 1 [1, 2]");
        fakes.writes.open();
    }

    @Test
    void addsTheRouteFirstIfAnotherNodeHasTheFilter() {
        fakes.routes.addElsewhere(new TopicFilter("a"), "other");
        steps().forEach(PortControl::shut);

        client.send(subscribe(1, "a", 1));

        assertThat(steps()).filteredOn(each -> each.size() > 0).containsExactly(fakes.routeAdds);
        steps().forEach(PortControl::open);
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [1]");
        fakes.routes.removeElsewhere(new TopicFilter("a"), "other");
    }

    @Test
    void repeatsEachStepThatFails() {
        steps().forEach(PortControl::breakDown);
        client.send(subscribe(1, "a", 1));

        for (PortControl step : steps()) {
            assertThat(client.received()).isEmpty();
            step.repair();
            gateway.pass(Duration.ofSeconds(1));
        }

        assertThat(client.received()).containsExactly("SUBACK 1 [1]");
        assertThat(routesOf("a")).as("of the node and of the stored session").isEqualTo(2);
    }

    @Test
    void removesAStoredSubscriptionThatIsRefused() {
        fakes.backendReads.shut();
        client.send(subscribe(1, "a", 1));

        fakes.backendReads.refuse(0);
        gateway.run();

        assertThat(client.received()).containsExactly("SUBACK 1 [128]");
        assertThat(gateway.gauge("mqtt_subscriptions")).isZero();
        client.drop();
        assertThat(routesOf("a")).isZero();
    }

    @Test
    void sessionThatEndsBeforeItsStartPointGetsNoOlderMessage() {
        gateway.connect("other").subscribe("a", 1);
        fakes.known = fakes.store.recentPoint();
        gateway.store("a", "old", 1);
        fakes.starts.shut();
        client.send(subscribe(1, "a", 1));

        TestClient next = connectAndExpect("CONNACK 0 present");
        gateway.store("a", "new", 1);

        assertThat(next.received()).containsExactly("PUBLISH q1 id=1 a new");
        fakes.starts.open();
    }

    @Test
    void sessionThatEndsBeforeItsRouteKeepsTheSubscription() {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 1));
        connectAndExpect("CONNACK 0 present").drop();
        fakes.routeAdds.open();
        gateway.run();
        assertThat(routesOf("a")).as("of the stored session").isEqualTo(1);

        gateway.store("a", "m", 1);

        TestClient again = gateway.open();
        again.send(connect("MQTT", 4, 0, 0, text("c")));
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 a m");
    }
}
