// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp;

import io.netty.channel.Channel;
import org.apache.rocketmq.mqtt.amqp.channel.AmqpMeters;
import org.apache.rocketmq.mqtt.amqp.channel.AmqpServices;
import org.apache.rocketmq.mqtt.amqp.codec.FrameBoundaries;
import org.apache.rocketmq.mqtt.amqp.codec.FrameDecoder;
import org.apache.rocketmq.mqtt.amqp.connection.Handshake;
import org.apache.rocketmq.mqtt.amqp.topology.QueueDirectory;
import org.apache.rocketmq.mqtt.amqp.topology.TenantExchanges;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.apache.rocketmq.mqtt.cs.connect.ServiceLogin;
import org.apache.rocketmq.mqtt.cs.group.QueueProtocol;
import org.apache.rocketmq.mqtt.cs.net.Protocol;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;

/** Serves AMQP 0-9-1 on the listeners that an {@link org.apache.rocketmq.mqtt.cs.net.MqttServer} is given with it. */
public final class AmqpProtocol implements Protocol {
    private final AmqpServices services;
    private final QueueProtocol forQueues;

    public AmqpProtocol(
            Host host,
            AmqpSettings settings,
            Bookmarks bookmarks,
            ClientDirectory sessions,
            Tenants tenants,
            Ports ports) {
        this.services = new AmqpServices(
                new TenantExchanges(host, bookmarks, ports.routes(), ports.nodes(), ports.peers(), tenants),
                new QueueDirectory(host, sessions, settings.maxQueues()),
                new AmqpMeters(ports.meters()),
                settings.consumerTimeout(),
                settings.version());
        ports.sessions().onLoss(services.exchanges()::leaseLost);
        this.forQueues = new DeadLetterRouting(services.exchanges(), host);
    }

    public QueueProtocol forQueues() {
        return forQueues;
    }

    @Override
    public void addHandlers(Channel channel, EventLoopServices loop, ConnectMeters meters) {
        ConnectSettings settings = loop.node().settings();
        FrameDecoder decoder = new FrameDecoder(channel, settings.maxPacketSize(), loop.incompletePackets());
        channel.pipeline()
                .addLast(DECODER, decoder)
                .addLast(
                        "handshake",
                        new Handshake(channel, decoder, new ServiceLogin(loop, meters, channel), services, settings));
    }

    @Override
    public Boundaries newBoundaries() {
        return new FrameBoundaries();
    }
}
