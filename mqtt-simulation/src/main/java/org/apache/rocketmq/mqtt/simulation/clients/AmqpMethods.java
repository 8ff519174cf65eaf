// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQImpl;
import java.util.Map;
import java.util.TreeMap;

/** Builds the AMQP methods with which clients declare, bind and consume. */
final class AmqpMethods {

    private AmqpMethods() {}

    static Method queue(String name, Map<String, Object> arguments) {
        return new AMQP.Queue.Declare.Builder()
                .queue(name)
                .durable()
                .arguments(new TreeMap<>(arguments))
                .build();
    }

    static Method exchange(String name, String type, Map<String, Object> arguments) {
        return new AMQP.Exchange.Declare.Builder()
                .exchange(name)
                .type(type)
                .arguments(arguments)
                .build();
    }

    /** Adds or removes the binding of a queue. */
    static Method binding(boolean adds, String exchange, String queue, String key) {
        return adds
                ? new AMQImpl.Queue.Bind(0, queue, exchange, key, false, null)
                : new AMQImpl.Queue.Unbind(0, queue, exchange, key, null);
    }

    /** Adds or removes the binding of an exchange. */
    static Method link(boolean adds, String source, String destination, String key) {
        return adds
                ? new AMQImpl.Exchange.Bind(0, destination, source, key, false, null)
                : new AMQImpl.Exchange.Unbind(0, destination, source, key, false, null);
    }

    static Method consumer(String queue, String tag) {
        return new AMQP.Basic.Consume.Builder().queue(queue).consumerTag(tag).build();
    }
}
