// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A gateway with a delay for wills drains a clean session of MQTT 3.1.1. */
final class DrainedWillTest {
    private static final int CLEAN_WITH_WILL = 0x06;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, settings());
    private final TestClient device =
            gateway.connect(connect("MQTT", 4, CLEAN_WITH_WILL, 0, text("device"), text("status"), text("will")));

    private static TestSettings settings() {
        TestSettings settings = TestSettings.defaults();
        settings.willDelay = Duration.ofSeconds(30);
        settings.moveTimeout = Duration.ofSeconds(60);
        return settings;
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void closesWhenTheDelayIsStoredAndPublishesTheWillAfterIt() {
        fakes.writes.shut();
        device.fire(EndRequest.STOP);
        device.fire(EndRequest.STOP);
        assertThat(device.isOpen()).isTrue();

        fakes.writes.open();
        gateway.run();

        assertThat(device.isOpen()).isFalse();
        assertThat(fakes.store.appended()).isEmpty();
        assertThat(willsAfterTheDelay()).isOne();
    }

    @Test
    void returnBeforeTheEndOfTheClaimCancelsTheWill() {
        fakes.releases.shut();
        device.fire(EndRequest.STOP);
        gateway.run();

        gateway.connect("device");
        fakes.releases.open();

        assertThat(willsAfterTheDelay()).isZero();
    }

    @Test
    void closesWithoutASureLeaseAndStillDelaysTheWill() {
        fakes.writes.breakDown();
        device.fire(EndRequest.STOP);
        gateway.pass(Duration.ofSeconds(3));
        assertThat(device.isOpen()).isTrue();
        fakes.member.leaseIsSure(false);
        gateway.pass(Duration.ofSeconds(1));
        assertThat(device.isOpen()).isFalse();

        fakes.writes.repair();
        fakes.member.leaseIsSure(true);
        gateway.pass(Duration.ofSeconds(2));

        assertThat(fakes.store.appended()).isEmpty();
        assertThat(willsAfterTheDelay()).isOne();
    }

    @Test
    void disconnectMeanwhileDiscardsTheWill() {
        fakes.writes.shut();
        device.fire(EndRequest.STOP);
        device.send(disconnect());
        fakes.writes.open();

        assertThat(willsAfterTheDelay()).isZero();
    }

    @Test
    void aLateDelayDoesNotReviveADiscardedWill() {
        fakes.writes.breakDown();
        device.fire(EndRequest.STOP);
        device.send(disconnect());
        gateway.run();

        fakes.writes.repair();
        gateway.pass(Duration.ofSeconds(2));

        assertThat(willsAfterTheDelay()).isZero();
    }

    @Test
    void aHoldOfMessagesDoesNotDelayTheEndOfADrainedClient() {
        fakes.hold = new CompletableFuture<>();

        device.fire(EndRequest.STOP);

        assertThat(willsAfterTheDelay()).isOne();
    }

    @Test
    void willOfABrokenConnectionDoesNotWait() {
        device.drop();
        gateway.run();

        assertThat(fakes.store.appended()).hasSize(1);
    }

    private int willsAfterTheDelay() {
        gateway.run();
        fakes.metadata.drainDelayPasses(new ClientId("device"));
        gateway.publishDueWills();
        gateway.pass(Duration.ofSeconds(1));
        return fakes.store.appended().size();
    }
}
