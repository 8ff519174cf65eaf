// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.binding;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.consumer;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.exchange;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.link;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.queue;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;

/** An AMQP service that publishes and consumes {@linkplain Parcel parcels}, and changes their bindings. */
final class ParcelService extends AmqpClient {
    /** The beginning of the names of these services. */
    static final String NAME = "parcels";

    /** This one uses transactions in place of confirms. */
    static final String TRANSACTED = NAME + "-tx";

    private static final String FIRST = "parcels.first";
    private static final String INNER = "parcels.inner";
    private static final String MIDDLE = "parcels.middle";
    private static final String PLAIN = "parcels.plain";
    private static final String ALTERNATE = "parcels.alternate";
    private static final String UNREAD = "parcels.unread";
    private static final Map<String, Object> WITH_ALTERNATE = Map.of("alternate-exchange", ALTERNATE);

    private final boolean isTransacted;

    private boolean consumesLateQueue;

    // valid for connection
    private final List<Parcel> published = new ArrayList<>();

    ParcelService(Environment environment, Profile profile) {
        super(environment, profile);
        this.isTransacted = profile.name().equals(TRANSACTED);
    }

    @Override
    AmqpLink open(int choice) {
        AmqpLink link = super.open(choice);
        link.hasTransactions = isTransacted;
        return link;
    }

    @Override
    void opened(AmqpLink link) {
        List<Method> methods = new ArrayList<>(List.of(
                exchange(ALTERNATE, "fanout", Map.of()),
                exchange(FIRST, "direct", WITH_ALTERNATE),
                exchange(INNER, "fanout", WITH_ALTERNATE),
                exchange(PLAIN, "fanout", Map.of()),
                queue(Parcel.MAIN, Map.of()),
                queue(Parcel.SPARE, Map.of("x-max-priority", 2)),
                queue(
                        UNREAD,
                        Map.of(
                                "x-dead-letter-exchange",
                                FIRST,
                                "x-dead-letter-routing-key",
                                Parcel.Way.DIRECT.name(),
                                "x-max-length",
                                2,
                                "x-message-ttl",
                                50)),
                binding(true, ALTERNATE, Parcel.SPARE, ""),
                consumer(Parcel.MAIN, Parcel.MAIN),
                consumer(Parcel.SPARE, Parcel.SPARE)));
        if (consumesLateQueue) {
            methods.addAll(methodsFor(Parcel.Part.QUEUE, true));
            methods.add(consumer(Parcel.LATE, Parcel.LATE));
        }
        link.callAll(methods, () -> declared(link));
        proceed();
    }

    private static List<Method> methodsFor(Parcel.Part part, boolean adds) {
        return switch (part) {
            case BINDING -> List.of(binding(adds, FIRST, Parcel.MAIN, Parcel.Way.DIRECT.name()));
            case LINK -> List.of(link(adds, FIRST, INNER, Parcel.Way.LINKED.name()));
            case INNER_BINDING -> List.of(binding(adds, INNER, Parcel.MAIN, ""));
            case PLAIN_BINDING -> List.of(binding(adds, PLAIN, Parcel.MAIN, ""));
            case QUEUE -> List.of(queue(Parcel.LATE, Map.of()));
            case EXCHANGE ->
                adds
                        ? List.of(
                                exchange(MIDDLE, "fanout", Map.of()),
                                binding(true, MIDDLE, Parcel.MAIN, ""),
                                link(true, FIRST, MIDDLE, Parcel.Way.CHAINED.name()))
                        : List.of(new AMQP.Exchange.Delete.Builder()
                                .exchange(MIDDLE)
                                .build());
        };
    }

    void change(Action.Rebind change) {
        whenDeclared(link -> {
            List<Request> requests = new ArrayList<>();
            methodsFor(change.part(), change.adds()).forEach(method -> requests.add(link.call(method, true, () -> {})));
            environment
                    .history()
                    .bindingChanges
                    .add(new Parcel.Change(change.part(), change.adds(), requests.get(requests.size() - 1)));
            if (change.part() == Parcel.Part.QUEUE && !consumesLateQueue) {
                consumesLateQueue = true;
                link.call(consumer(Parcel.LATE, Parcel.LATE), true, () -> {});
            }
        });
    }

    void publishParcels(Action.PublishParcels action) {
        whenDeclared(link -> {
            List<Parcel> batch = new ArrayList<>();
            for (int i = 0; i < action.count(); i++) {
                batch.add(send(link, environment.history().newParcel(action.way(), link.connection)));
            }
            if (isTransacted && !action.commits()) {
                // It waits until the exchanges of the messages before it are found.
                link.call(new AMQP.Tx.Rollback.Builder().build(), true, () -> {});
                return;
            }
            batch.forEach(parcel -> parcel.sent = environment.now());
            published.addAll(batch);
            if (isTransacted) {
                commit(link, () -> batch.forEach(parcel -> parcel.confirmed = environment.now()));
            }
        });
    }

    /** After a change of the exchanges, a message waits until its gateway has read them. */
    private static void commit(AmqpLink link, Runnable then) {
        link.call(new AMQP.Tx.Commit.Builder().build(), true, then);
    }

    private Parcel send(AmqpLink link, Parcel parcel) {
        environment.note(profile, "publishes p" + parcel.number + ";");
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .deliveryMode(1 + parcel.number % 2)
                .priority(parcel.number % 3)
                .build();
        switch (parcel.way) {
            case DIRECT, LINKED, CHAINED -> link.publish(FIRST, parcel.way.name(), false, properties, parcel.payload());
            case DEAD_LETTER -> link.publish("", UNREAD, false, properties, parcel.payload());
            case MANDATORY -> link.publish(PLAIN, "", true, properties, parcel.payload());
            case NEW_QUEUE -> link.publish("", Parcel.LATE, true, properties, parcel.payload());
        }
        return parcel;
    }

    @Override
    void receive(AmqpLink link, AMQCommand command) {
        if (command.getMethod() instanceof AMQP.Basic.Ack ack) {
            published.get((int) ack.getDeliveryTag() - 1).confirmed = environment.now();
        } else if (command.getMethod() instanceof AMQP.Basic.Return) {
            arrived(link, command, Parcel.RETURNED, false);
        } else if (command.getMethod() instanceof AMQP.Basic.Deliver deliver) {
            arrived(link, command, deliver.getConsumerTag(), deliver.getRedelivered());
            link.acknowledge(deliver.getDeliveryTag());
            if (isTransacted) {
                if (deliver.getDeliveryTag() % 4 == 0) { // the message stays with the client, and does not come again
                    link.call(new AMQP.Tx.Rollback.Builder().build(), false, () -> {});
                    link.acknowledge(deliver.getDeliveryTag());
                }
                commit(link, () -> {});
            }
        }
    }

    private void arrived(AmqpLink link, AMQCommand command, String destination, boolean isRedelivered) {
        Parcel parcel =
                environment.history().findParcel(command.getContentBody()).orElseThrow();
        parcel.arrivals.add(new Parcel.Arrival(destination, isRedelivered, link.connection, environment.now()));
        environment.note(profile, "has p" + parcel.number + "; through " + destination);
    }

    @Override
    void ended(AmqpLink link) {
        super.ended(link);
        published.clear();
    }
}
