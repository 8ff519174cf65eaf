// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.Method;
import org.apache.rocketmq.mqtt.amqp.codec.FrameWriter;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;

/** Sends the frames of one channel until it closes. Event loop only. */
final class ChannelOutput {
    private final FrameWriter writer;
    private final int number;
    private boolean isMuted;

    ChannelOutput(FrameWriter writer, int number) {
        this.writer = writer;
        this.number = number;
    }

    void send(Method method) {
        if (!isMuted) {
            writer.send(number, method);
        }
    }

    /** @param noWait whether the client wants no answer */
    void answer(boolean noWait, Method method) {
        if (!noWait) {
            send(method);
        }
    }

    /** See {@link FrameWriter#send(int, Method, AMQP.BasicProperties, byte[])}. */
    boolean send(Method method, AmqpMessage content) {
        return isMuted || writer.send(number, method, content.properties(), content.body());
    }

    /** See {@link FrameWriter#deliver}. */
    boolean deliver(Method method, AMQP.BasicProperties properties, Message message, Delivery.Queued source) {
        return isMuted || writer.deliver(number, method, properties, message, source);
    }

    boolean isWritable() {
        return !isMuted && writer.isWritable();
    }

    boolean isMuted() {
        return isMuted;
    }

    void mute() {
        isMuted = true;
    }
}
