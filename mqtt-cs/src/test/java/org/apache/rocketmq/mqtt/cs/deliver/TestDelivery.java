// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.ClientOutput;
import org.apache.rocketmq.mqtt.cs.memory.OutputScheduler;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.FrameCache;
import org.apache.rocketmq.mqtt.cs.session.MqttOutlet;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientRights;

/** The delivery to a clean session of MQTT 3.1.1, without the rest of a gateway. */
final class TestDelivery {

    private TestDelivery() {}

    static SessionDelivery to(Channel channel, EventLoopDelivery loop, int window) {
        ClientOutput output = new ClientOutput(
                channel, new OutputScheduler(loop.cache, channel.eventLoop(), new CountingMeters()), packet -> false);
        channel.pipeline().addLast(output);
        MqttOutlet outlet = new MqttOutlet(channel, output, new FrameCache(), null, false, false, ClientRights.ALL);
        Receiver receiver = outlet.receiver(
                new ClientId("c"),
                TestSettings.defaults().with(s -> s.maxInflight = window).build(),
                Integer.MAX_VALUE);
        return new SessionDelivery(loop, new ChannelOwner(channel), outlet, receiver, SessionWriter.NONE);
    }

    /** Without replays, receipts and limits for backlogs. */
    static EventLoopDelivery onLoop(FakePorts fakes, EventExecutor executor) {
        return new EventLoopDelivery(
                Host.system(),
                DeliverySettings.of(TestSettings.defaults().build()),
                new EventLoopDelivery.Stores(
                        fakes.ports().queues(),
                        fakes.store,
                        fakes.metadata,
                        DevicePorts.NONE.replays(),
                        (client, message, outcome) -> {},
                        fakes.newCache(),
                        fakes.member),
                BacklogLimits.NONE,
                fakes.tracer,
                new DeliveryMeters(Host.system(), fakes.meters),
                executor);
    }
}
