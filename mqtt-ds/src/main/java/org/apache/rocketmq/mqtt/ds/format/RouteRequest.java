// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other gateways to add a message to the light queues that its gateway did not know: see ADR 036. It is stored
 * as the message with two more properties, and without the {@link GatewayStamp}, since readers of topics skip stamped ones.
 *
 * @param run see {@link RouteCopy#run}
 * @param served short hashes of the queues that have the message
 */
public record RouteRequest(Message message, String node, long run, Set<String> served) {

    /** Their hashes take no more room than the names of light queues in other messages. */
    public static final int MOST_QUEUES = 700;

    /** The run, a space and the node. */
    private static final String SENDER = "mqttRoutedBy";

    /** The hashes, separated by commas; absent if there are none. */
    private static final String SERVED = "mqttRoutedTo";

    /** Like {@link #SENDER}, on a message with a key that needs a request. */
    private static final String NEEDED = "mqttRoutesOf";

    private static final int HASH_LENGTH = 16;

    public static RouteRequest of(Message message, String node, long run, Collection<QueueName> served) {
        return new RouteRequest(
                message, node, run, served.stream().map(RouteRequest::hashOf).collect(Collectors.toSet()));
    }

    private static String hashOf(QueueName queue) {
        return LmqNames.sha256(queue.value()).substring(0, HASH_LENGTH);
    }

    public boolean hasServed(QueueName queue) {
        return served.contains(hashOf(queue));
    }

    /** Changes the final properties of the encoded message into those of this request. */
    public void writeTo(Map<String, String> properties) {
        properties.remove(MessageProperties.GATEWAY);
        properties.put(SENDER, run + " " + node);
        if (!served.isEmpty()) {
            properties.put(SERVED, String.join(",", served));
        }
    }

    /** Notes the request in the message itself, so that a gateway that finds it by its key can store the request. */
    public void attachTo(Map<String, String> original) {
        original.put(NEEDED, run + " " + node);
    }

    public static boolean isAttachedTo(Map<String, String> original) {
        return original.containsKey(NEEDED);
    }

    /**
     * The request for a stored message; empty if none is {@linkplain #attachTo attached}.
     *
     * @param copied queues that have a copy of the message
     */
    public static Optional<RouteRequest> neededBy(MessageExt original, Collection<QueueName> copied) {
        String sender = original.getProperties().getOrDefault(NEEDED, "");
        int space = sender.indexOf(' ');
        if (space < 0) {
            return Optional.empty();
        }
        List<QueueName> served = new ArrayList<>(copied);
        MessageCodec.queueNames(original).forEach(name -> served.add(new QueueName(name)));
        long run = MessageCodec.numberIn(sender.substring(0, space), Long.MAX_VALUE);
        return Optional.ofNullable(MessageCodec.decode(original))
                .map(message -> of(message, sender.substring(space + 1), run, served));
    }

    /** Null for other messages. Gives a request its stamp back. */
    public static @Nullable RouteRequest decode(MessageExt stored) {
        String sender = stored.getProperty(SENDER);
        int space = sender == null ? -1 : sender.indexOf(' ');
        if (sender == null || space < 0) {
            return null;
        }
        stored.getProperties().put(MessageProperties.GATEWAY, "1");
        Message message = MessageCodec.decode(stored);
        String served = stored.getProperty(SERVED);
        return message == null
                ? null
                : new RouteRequest(
                        message,
                        sender.substring(space + 1),
                        MessageCodec.numberIn(sender.substring(0, space), Long.MAX_VALUE),
                        served == null ? Set.of() : Ordered.copyOf(List.of(served.split(",", -1))));
    }
}
