// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.heartbeat;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeartbeatTest extends WireTestBase {

    @Test
    void sendsTwoInEachIntervalWithoutOtherFrames() {
        WireClient client = gateway.connect(10);
        gateway.passSeconds(10);
        client.expect("heartbeat", "heartbeat");

        for (int i = 1; i <= 10; i++) {
            client.send(publish(1, "a"));
            gateway.passSeconds(4);
            client.expect("basic.ack " + i);
        }
    }

    @Test
    void closesAfterTwoIntervalsWithoutAByte() {
        WireClient client = gateway.connect(10);
        for (byte each : heartbeat()) {
            client.send(new byte[] {each});
            gateway.passSeconds(20);
        }
        assertThat(client.isOpen()).isTrue();

        gateway.passSeconds(1);

        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.disconnects()).containsExactly("keep_alive");
    }

    @Test
    void aClientCanSwitchThemOff() {
        WireClient client = gateway.connect(0);

        gateway.passSeconds(300);

        assertThat(client.expect().isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void theLongestKeepAliveApplies(int chosen) {
        restartWith(s -> s.maxKeepAliveSeconds = 10);
        assertThat(gateway.greeted().send(startOk()).receivedBytes())
                .isEqualTo(method(0, new Connection.Tune(2_047, 131_072, 10)));
        gateway.connect(chosen);

        gateway.passSeconds(21);

        assertThat(gateway.disconnects()).containsExactly("keep_alive");
    }

    @Test
    void sendsThemAndExpectsNoneWhileItDoesNotRead() {
        restartWith(s -> s.maxUnansweredBytes = 1);
        gateway.fakes.appends.shut();
        WireClient client = gateway.connect(10).send(publish(1, "a"));

        gateway.passSeconds(62);
        assertThat(client.received()).filteredOn("heartbeat"::equals).hasSize(12);
        gateway.fakes.appends.open();
        gateway.passSeconds(20);
        assertThat(client.isOpen()).isTrue();

        gateway.passSeconds(1);
        assertThat(gateway.disconnects()).containsExactly("keep_alive");
    }
}
