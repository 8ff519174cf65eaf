// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.binding;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.consumer;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.exchange;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.link;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQCommand;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/**
 * A service that publishes with confirms, and consumes durable queues. The filter {@code $share/QUEUE/FILTER} stands for
 * a queue with one binding. A queue whose name begins with {@code temporary} is exclusive, and one that begins with {@code linked} has two ways
 * through further exchanges. The service does not repeat
 * unconfirmed messages.
 */
final class AmqpService extends AmqpClient {
    private static final String EXCHANGE = "amq.topic";

    private record Unconfirmed(Message message, Request request) {}

    private final Set<String> wanted = new LinkedHashSet<>();
    // valid for connection
    private final SortedMap<Long, Unconfirmed> unconfirmed = new TreeMap<>();
    private long published;

    AmqpService(Environment environment, Profile profile) {
        super(environment, profile);
    }

    @Override
    void ended(AmqpLink link) {
        super.ended(link);
        unconfirmed.clear();
        published = 0;
    }

    @Override
    void publish(Content content) {
        whenReady(link -> {
            for (String topic : content.topics()) {
                Message message =
                        content.newMessage(environment.history(), Message.Origin.CLIENT, profile.name(), topic);
                message.attempt(link.connection, environment.now());
                unconfirmed.put(
                        ++published,
                        new Unconfirmed(message, link.connection.ask("basic.publish", false, environment.now())));
                environment.note(profile, "publishes m" + message.number + "; " + topic);
                link.publish(EXCHANGE, key(topic), message.payload());
            }
        });
    }

    @Override
    void subscribe(String filter, int qos, Runnable onGranted) {
        whenReady(link -> {
            if (wanted.add(filter)) {
                consume(link, filter, onGranted);
            }
        });
    }

    @Override
    void opened(AmqpLink link) {
        wanted.forEach(filter -> consume(link, filter, () -> {}));
        proceed();
    }

    private void consume(AmqpLink link, String filter, Runnable onBound) {
        Subscription subscription = session().subscribe(filter, 1, link.connection, environment.now());
        String[] parts = filter.split("/", 3);
        boolean isTemporary = parts[1].startsWith("temporary");
        Runnable bound = () -> {
            subscription.granted = environment.now();
            onBound.run();
            link.call(consumer(parts[1], Integer.toString(subscription.id)), true, () -> {});
        };
        link.call(
                new AMQP.Queue.Declare.Builder()
                        .queue(parts[1])
                        .durable(!isTemporary)
                        .exclusive(isTemporary)
                        .build(),
                true,
                () -> bind(link, parts[1], key(parts[2]), bound));
    }

    private static void bind(AmqpLink link, String queue, String key, Runnable then) {
        String headers = queue + "-headers";
        List<Method> calls = queue.startsWith("linked")
                ? List.of(
                        exchange(queue, "fanout", Map.of()),
                        exchange(headers, "headers", Map.of()),
                        link(true, EXCHANGE, headers, key),
                        binding(true, queue, queue, ""),
                        link(true, headers, queue, ""),
                        link(true, EXCHANGE, queue, key))
                : List.of(binding(true, EXCHANGE, queue, key));
        link.callAll(calls, then);
    }

    @Override
    void receive(AmqpLink link, AMQCommand command) {
        if (command.getMethod() instanceof AMQP.Basic.Ack ack) {
            confirm(ack.getDeliveryTag(), ack.getMultiple(), true);
        } else if (command.getMethod() instanceof AMQP.Basic.Nack nack) {
            confirm(nack.getDeliveryTag(), nack.getMultiple(), false);
        } else {
            deliver(link, (AMQP.Basic.Deliver) command.getMethod(), command.getContentBody());
        }
    }

    private void confirm(long tag, boolean multiple, boolean stored) {
        SortedMap<Long, Unconfirmed> answered = unconfirmed.subMap(multiple ? 0 : tag, tag + 1);
        for (Unconfirmed entry : answered.values()) {
            entry.request().answer(environment.now());
            entry.request().refused = !stored;
            entry.message().acknowledged = stored ? environment.now() : NEVER;
        }
        answered.clear();
    }

    private void deliver(AmqpLink link, AMQP.Basic.Deliver deliver, byte[] body) {
        Optional<Delivery> delivery = environment
                .identify(link.connection, deliver.getRoutingKey().replace('.', '/'), body)
                .map(message -> new Delivery(message, link.connection, 1, environment.now()));
        delivery.ifPresent(arrival -> {
            arrival.dup = deliver.getRedelivered();
            environment.note(profile, "has m" + arrival.message.number + (arrival.dup ? "; redelivered" : ";"));
            session().add(arrival);
        });
        acknowledgements.send(deliver.getDeliveryTag(), 1, () -> {
            if (delivery.filter(Delivery::isRequeued).isPresent()) {
                link.reject(deliver.getDeliveryTag(), true);
                return;
            }
            delivery.ifPresent(arrival -> arrival.acknowledged = environment.now());
            if (delivery.filter(Delivery::isRejected).isPresent()) {
                link.reject(deliver.getDeliveryTag(), false);
            } else {
                link.acknowledge(deliver.getDeliveryTag());
            }
        });
    }

    private static String key(String filter) {
        return filter.replace('/', '.').replace('+', '*');
    }
}
