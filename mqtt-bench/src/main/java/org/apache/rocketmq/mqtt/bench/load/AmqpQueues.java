// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** Durable queues and their consumers. Belongs to the thread of the scenario; it deletes the queues at its end. */
final class AmqpQueues implements AutoCloseable {
    private static final int SETUP_SECONDS = 60;

    private final Options options;
    private final MqttServers servers;
    private final ConnectionFactory login = new ConnectionFactory();
    private final Channel channel;
    private final List<String> names = new ArrayList<>();
    private final List<QueueConsumer> consumers = new ArrayList<>();
    private final List<ChannelFuture> sockets = new ArrayList<>();

    AmqpQueues(Options options, MqttServers servers) throws IOException {
        this.options = options;
        this.servers = servers;
        login.setHost(options.get("host"));
        login.setPort(options.number("amqp-port"));
        login.setAutomaticRecoveryEnabled(false);
        login.setChannelRpcTimeout(SETUP_SECONDS * 1_000);
        if (!options.get("user").isEmpty()) {
            login.setUsername(options.get("user"));
            login.setPassword(servers.connect("amqp", 0, true).password());
        }
        try {
            channel = login.newConnection().createChannel();
        } catch (TimeoutException e) {
            throw new IOException("no answer at the port for AMQP", e);
        }
    }

    /** Binds a new queue to amq.topic, and returns when its consumers are ready. */
    void add(String queue, String binding, QueueConsumer.Listener listener) throws IOException {
        channel.queueDeclare(queue, true, false, false, Map.of());
        names.add(queue);
        channel.queueBind(queue, "amq.topic", binding);
        for (int i = 0; i < options.number("consumers"); i++) {
            QueueConsumer consumer = new QueueConsumer(login, queue, options.number("prefetch"), listener);
            sockets.add(servers.bootstrap(consumers.size(), 0, consumer)
                    .connect(login.getHost(), login.getPort())
                    .syncUninterruptibly());
            consumers.add(consumer);
            boolean _ = Pacer.await(
                    SETUP_SECONDS,
                    () -> consumer.isConsuming() || !consumer.failure().isEmpty());
            if (!consumer.isConsuming()) {
                throw new IOException("cannot consume " + queue + ": " + faults());
            }
        }
    }

    List<String> faults() {
        return consumers.stream()
                .map(QueueConsumer::failure)
                .filter(failure -> !failure.isEmpty())
                .toList();
    }

    @Override
    public void close() throws IOException {
        sockets.forEach(socket -> socket.channel().close().syncUninterruptibly());
        try {
            for (String queue : names) {
                channel.queueDelete(queue);
            }
        } catch (ShutdownSignalException e) {
            throw new IOException("cannot delete the queues " + names, e);
        } finally {
            channel.getConnection().abort(MqttServers.TIMEOUT_MILLIS);
        }
    }
}
