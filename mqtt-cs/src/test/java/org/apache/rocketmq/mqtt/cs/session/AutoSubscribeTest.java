// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.connect.ConnectHandler;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client connects to a gateway with {@code autoSubscribe=commands:1}. */
final class AutoSubscribeTest {

    private static final ClientId DEVICE = new ClientId("device");
    private static final TopicFilter COMMANDS = new TopicFilter("commands");

    private final FakePorts fakes = new FakePorts();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventLoopServices loop = new EventLoopServices(
            NodeServices.of(
                    Host.system(),
                    TestSettings.defaults().build(),
                    fakes.ports(),
                    TestGateway.devices(fakes),
                    AutoSubscriptions.parse(List.of("commands:1"))),
            channel.eventLoop());

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        loop.close();
    }

    private void connect() {
        channel.freezeTime();
        new ConnectionOrigin("192.0.2.1", null).put(channel);
        PacketDecoder decoder = new PacketDecoder(Host.system(), channel, 1 << 10, loop.incompletePackets());
        channel.pipeline()
                .addLast(decoder, new ConnectHandler(loop, new ConnectMeters(fakes.meters), channel, decoder));
        channel.writeInbound(Unpooled.wrappedBuffer(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"))));
    }

    /** In hexadecimal. */
    private String received() {
        channel.runPendingTasks();
        StringBuilder all = new StringBuilder();
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            all.append(ByteBufUtil.hexDump(bytes));
            bytes.release();
        }
        return all.toString();
    }

    @Test
    void theConnAckWaitsForTheSubscriptions() {
        fakes.routeAdds.shut();
        connect();
        assertThat(received()).isEmpty();

        fakes.routeAdds.open();

        assertThat(received()).as("CONNACK 0").isEqualTo("20020000");
        assertThat(fakes.metadata.state(DEVICE).subscriptions()).containsEntry(COMMANDS, Qos.AT_LEAST_ONCE);
    }

    @Test
    void aStoredSubscriptionKeepsItsQos() {
        SessionChange own = new SessionChange.Subscribed(
                COMMANDS,
                Qos.EXACTLY_ONCE,
                fakes.store.queueOf(COMMANDS),
                fakes.store.recentPoint(),
                SubscriptionOptions.NONE);
        assertThat(fakes.metadata
                        .claim(DEVICE, false, null)
                        .thenCompose(last -> fakes.metadata.release(last.claim(), List.of(own))))
                .isCompleted();

        connect();

        assertThat(received()).as("CONNACK 0, session present").isEqualTo("20020100");
        assertThat(fakes.metadata.state(DEVICE).subscriptions()).containsEntry(COMMANDS, Qos.EXACTLY_ONCE);
    }

    @Test
    void refusesTheClientIfTheBrokersRefuseASubscription() {
        fakes.starts.shut();
        connect();

        fakes.starts.refuse(0);

        assertThat(received()).as("CONNACK 3").isEqualTo("20020003");
    }
}
