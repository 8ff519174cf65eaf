// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.amqp.mapping.HeaderValues;
import org.apache.rocketmq.mqtt.amqp.topology.Exchange;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.jspecify.annotations.Nullable;

/** Reads the key and the arguments of a method that adds or removes a binding. */
final class BindingArguments {
    /** A binding is stored in the names of a bookmark and of a subscription. */
    private static final int MAX_BYTES = 8_192;

    private BindingArguments() {}

    /**
     * @param destination null for a queue
     * @throws AmqpException if there is no such source, or the binding is not valid
     */
    static Binding bindingOf(
            Topology topology,
            String source,
            @Nullable String destination,
            String key,
            @Nullable Map<String, Object> sent) {
        Names.requireLocal(key);
        Exchange exchange = topology.require(source);
        Map<String, Object> arguments = sent == null ? Map.of() : sent;
        if (exchange.type() != Exchange.Type.HEADERS) {
            refuseExtensions(arguments.keySet());
        }
        Binding.Condition condition = AmqpException.checked(() -> switch (exchange.type()) {
            case DIRECT, TOPIC -> Addresses.conditionOf(source, exchange.type() == Exchange.Type.TOPIC, key);
            case FANOUT -> Binding.Key.ANY;
            case HEADERS -> HeaderValues.conditionOf(arguments);
        });
        // The stored bindings of an exchange that is not listed have no arguments.
        String label = topology.isListed(source) ? HeaderValues.labelOf(exchange.usesKeys() ? "" : key, arguments) : "";
        Binding binding = new Binding(source, destination, condition, label, false);
        if (Binding.FORMAT.encode(binding).length > MAX_BYTES) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "the arguments of the binding are too large (expected: at most " + MAX_BYTES + " bytes)");
        }
        return binding;
    }

    /** Other arguments have no meaning in RabbitMQ either. */
    static void refuseExtensions(Set<String> arguments) {
        for (String name : arguments) {
            if (name.startsWith("x-")) {
                throw ReplyCode.PRECONDITION_FAILED.because(
                        "argument '" + name + "' is not supported (expected: leave it out)");
            }
        }
    }
}
