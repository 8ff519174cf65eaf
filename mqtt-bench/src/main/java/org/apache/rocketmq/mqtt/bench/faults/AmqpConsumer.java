// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** Consumes a queue that it never declares. It requeues some messages, and leaves others unacknowledged when it moves. */
final class AmqpConsumer extends AmqpClient {
    private static final int PREFETCH = 10;
    private static final int DELIVERIES_PER_NACK = 7;

    private final String queue;
    private final AmqpChecker checker;
    private long deliveries;
    private boolean withholding;

    AmqpConsumer(Scene scene, List<InetSocketAddress> gateways, String queue, int number, AmqpChecker checker) {
        super(scene, gateways, queue + "-" + number);
        this.queue = queue;
        this.checker = checker;
    }

    @Override
    void opened(Channel channel) throws IOException {
        channel.addShutdownListener(cause -> {
            if (cause.getReason() instanceof AMQP.Channel.Close close && close.getReplyCode() == AMQP.NOT_FOUND) {
                checker.vanished(queue, System.nanoTime());
            }
        });
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                queue,
                false,
                (tag, delivery) -> on(channel, _ -> handle(channel, delivery)),
                tag -> on(channel, _ -> {
                    throw new IOException(
                            "cancelled by the gateway"); // the next connection shows whether the queue exists
                }));
    }

    private void handle(Channel channel, Delivery delivery) throws IOException {
        if (delivery.getBody().length != Stamp.BYTES) {
            throw new IllegalStateException(
                    "a message of " + delivery.getBody().length + " bytes (expected: " + Stamp.BYTES + ")");
        }
        Stamp stamp = Stamp.read(Unpooled.wrappedBuffer(delivery.getBody()));
        long tag = delivery.getEnvelope().getDeliveryTag();
        boolean redelivered = delivery.getEnvelope().isRedeliver();
        String event = redelivered ? "redelivered" : "delivered";
        checker.delivered(queue, stamp, redelivered);
        if (withholding) {
            log(event + ", kept", "sequence", stamp.sequence());
        } else if (++deliveries % DELIVERIES_PER_NACK == 0) {
            log(event + ", nack", "sequence", stamp.sequence());
            channel.basicNack(tag, false, true);
        } else {
            log(event + ", ack", "sequence", stamp.sequence());
            channel.basicAck(tag, false);
            checker.acknowledged(queue, name, stamp, System.nanoTime());
        }
    }

    @Override
    void leaving() {
        withholding = true;
    }

    @Override
    void ended() {
        withholding = false;
        checker.connectionEnded(name, System.nanoTime());
    }
}
