// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The metadata decides whether a will is still published. */
final class FencedWillTest {

    private static final int CLEAN_WITH_WILL = 0x06;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient device =
            gateway.connect(connect("MQTT", 4, CLEAN_WITH_WILL, 0, text("device"), text("status"), text("will")));

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void remembersADisconnectUntilTheMetadataKnowsIt() {
        fakes.releases.shut();
        device.send(disconnect());
        gateway.pass(Duration.ofMinutes(1));

        gateway.connect("device");
        fakes.releases.open();
        gateway.run();

        assertThat(fakes.store.appended()).isEmpty();
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void takeoverPublishesAWillThatIsDue() {
        gateway.connect("device");

        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void takeoverPublishesNoWillThatAnotherGatewayHasDiscarded() {
        fakes.foreignWills.add(new ClientId("device"));

        gateway.connect("device");

        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void doesNotRepeatAWillThatHasPassedToAnotherGateway() {
        fakes.appends.breakDown();
        device.drop();
        gateway.run();

        fakes.foreignWills.add(new ClientId("device"));
        fakes.appends.repair();
        gateway.pass(Duration.ofMinutes(1));

        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void publishesAWillWithinASecondAfterALongFailure() {
        fakes.appends.breakDown();
        device.drop();
        for (int i = 0; i < 10; i++) {
            gateway.pass(Duration.ofSeconds(10));
        }

        fakes.appends.repair();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void searchesAgainAfterALostLease() {
        fakes.appends.shut();
        device.drop();
        gateway.run();

        fakes.metadata.takenForDead();
        fakes.appends.open();
        gateway.run();
        assertThat(fakes.store.appended()).isEmpty();

        gateway.pass(Duration.ofSeconds(1));
        assertThat(fakes.lookedFor).hasValue(1);
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void givesAWillUpAfterALostLease() {
        fakes.appends.breakDown();
        device.drop();
        gateway.run();

        fakes.metadata.takenForDead();
        fakes.foreignWills.add(new ClientId("device"));
        fakes.appends.repair();
        gateway.pass(Duration.ofMinutes(1));

        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void repeatsFewOfManyWillsWhileTheStoreIsAway() {
        Will will = new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_MOST_ONCE, false);
        int count = 10 * WillRepeats.MOST;
        device.send(disconnect());
        for (int i = 0; i < count; i++) {
            fakes.metadata.claim(new ClientId("device-" + i), true, will);
        }
        gateway.publishDueWills();
        fakes.appends.breakDown();
        fakes.metadata.nodeDied();
        passSeconds(3);

        fakes.lookedFor.set(0);
        passSeconds(5);
        assertThat(fakes.lookedFor).hasValueBetween(1, 5 * WillRepeats.MOST);

        fakes.appends.repair();
        passSeconds(1);
        assertThat(fakes.store.appended()).hasSize(count);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            gateway.pass(Duration.ofMillis(100));
        }
    }
}
