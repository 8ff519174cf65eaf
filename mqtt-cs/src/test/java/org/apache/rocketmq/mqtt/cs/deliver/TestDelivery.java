// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.channel.Channel;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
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

    static SessionDelivery to(Channel channel, EventLoopDelivery loop) {
        ClientOutput output = new ClientOutput(
                channel, new OutputScheduler(loop.cache, channel.eventLoop(), new CountingMeters()), packet -> false);
        channel.pipeline().addLast(output);
        MqttOutlet outlet = new MqttOutlet(channel, output, new FrameCache(), null, false, false, ClientRights.ALL);
        Receiver receiver = outlet.receiver(new ClientId("c"), loop.settings, Integer.MAX_VALUE);
        return new SessionDelivery(loop, new ChannelOwner(channel), outlet, receiver, SessionWriter.NONE);
    }
}
