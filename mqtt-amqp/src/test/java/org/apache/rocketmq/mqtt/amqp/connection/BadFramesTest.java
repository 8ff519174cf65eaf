// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl.Channel;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.amqp.codec.BadInput;
import org.apache.rocketmq.mqtt.amqp.codec.Frames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BadFramesTest extends WireTestBase {

    @ParameterizedTest
    @EnumSource
    void closesOnlyThatConnectionWithTheReplyCode(BadInput input) {
        WireClient other = gateway.connect();
        WireClient client = gateway.connect();

        client.send(publish(1, "before"), input.bytes()).expect("basic.ack 1", "connection.close " + input.code);
        client.send(publish(1, "after"));
        gateway.passSeconds(3);

        assertThat(client.expect().isOpen()).isFalse();
        other.send(publish(1, "other")).expect("basic.ack 1");
        assertThat(gateway.stored()).containsExactly("before", "other");
        assertThat(gateway.disconnects()).containsExactly("protocol_error");
        assertThat(gateway.fakes.meters.count("mqtt_amqp_errors", "code", Integer.toString(input.code)))
                .isOne();
    }

    @Test
    void aLargeMessageClosesItsChannelBeforeItsBodyArrives() {
        restartWith(s -> s.maxPacketSize = 1_000);
        WireClient client = gateway.connect();

        client.send(publishMethod(1), header(1, 2_000)).expect("channel.close 406");
        client.send(body(1, "x".repeat(2_000)), method(1, new Channel.CloseOk()));

        client.send(method(1, new Channel.Open("")), publish(1, "small")).expect("channel.open-ok");
        assertThat(gateway.stored()).containsExactly("small");
    }

    @Test
    void closesTheOldestConnectionWhenIncompleteMessagesNeedTooMuchMemory() {
        restartWith(s -> {
            s.maxPacketSize = 50_000;
            s.eventLoops = 1_000_000; // leaves each loop the minimum of two messages
        });
        List<WireClient> clients = Stream.generate(gateway::connect).limit(3).toList();

        clients.forEach(each -> each.send(publishMethod(1), header(1, 45_001), body(1, "x".repeat(45_000))));

        assertThat(clients.get(0).expect("connection.close 506").isOpen()).isFalse();
        clients.subList(1, 3).forEach(each -> each.send(body(1, "x")).expect("basic.ack 1"));
    }

    @Test
    void canRepeatANameThatIsNotUtf8() {
        byte[] cancel = Frames.hex("003c 001e ff" + "ff".repeat(255) + "00"); // each byte becomes a character of three

        gateway.connect().send(Frames.frame(1, 1, cancel)).expect("basic.cancel-ok");
    }
}
