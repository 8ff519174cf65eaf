// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.history.Job;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.jspecify.annotations.Nullable;

/** An AMQP service that publishes and consumes {@linkplain Job jobs}, and declares their queues on each connection. */
final class JobService extends Client<AmqpLink> {
    /** The beginning of the names of these services. */
    static final String NAME = "j";

    private static final String EXCHANGE = "jobs.dead";
    private static final String DEAD_EXCHANGE = "x-dead-letter-exchange";
    private static final String DEAD_KEY = "x-dead-letter-routing-key";

    /** They wait until the queues are declared. */
    private final ArrayDeque<Integer> unpublished = new ArrayDeque<>();

    // valid for connection
    private final List<Job> published = new ArrayList<>();
    private @Nullable Session session;
    private boolean isDeclared;

    JobService(Environment environment, Profile profile) {
        super(environment, profile);
    }

    @Override
    AmqpLink open(int choice) {
        return AmqpLink.open(environment, profile, choice, this::opened, this::receive, this::lost);
    }

    private void opened(AmqpLink link) {
        link.connection.accepted = environment.now();
        session = environment.history().newSession(profile);
        session.attach(link.connection);
        link.callAll(
                List.of(
                        new AMQP.Exchange.Declare.Builder()
                                .exchange(EXCHANGE)
                                .type("direct")
                                .durable()
                                .build(),
                        queue(Job.WORK, Map.of(DEAD_EXCHANGE, EXCHANGE, DEAD_KEY, Job.RETRY)),
                        queue(
                                Job.RETRY,
                                Map.of(DEAD_EXCHANGE, "", DEAD_KEY, Job.WORK, "x-message-ttl", Job.WAIT_MILLIS)),
                        queue(Job.UNREAD, Map.of(DEAD_EXCHANGE, EXCHANGE)),
                        queue(Job.EXPIRED, Map.of()),
                        binding(Job.RETRY, Job.RETRY),
                        binding(Job.EXPIRED, Job.UNREAD),
                        consumer(Job.WORK),
                        consumer(Job.EXPIRED)),
                () -> declared(link));
    }

    static Method queue(String name, Map<String, Object> arguments) {
        return new AMQP.Queue.Declare.Builder()
                .queue(name)
                .durable()
                .arguments(new TreeMap<>(arguments))
                .build();
    }

    private static Method binding(String queue, String key) {
        return new AMQP.Queue.Bind.Builder()
                .queue(queue)
                .exchange(EXCHANGE)
                .routingKey(key)
                .build();
    }

    static Method consumer(String queue) {
        return new AMQP.Basic.Consume.Builder().queue(queue).consumerTag(queue).build();
    }

    private void declared(AmqpLink link) {
        isDeclared = true;
        environment.history().jobConsumers.put(link.connection, environment.now());
        publishWaiting(link);
        proceed();
    }

    void publishJob(int rejections) {
        unpublished.add(rejections);
        whenReady(this::publishWaiting);
    }

    private void publishWaiting(AmqpLink link) {
        while (isDeclared && !unpublished.isEmpty()) {
            Job job = environment.history().newJob(unpublished.remove());
            published.add(job);
            environment.note(profile, "publishes j" + job.number + ";");
            boolean expires = job.rejections == Job.EXPIRES;
            link.publish(
                    "",
                    expires ? Job.UNREAD : Job.WORK,
                    false,
                    new AMQP.BasicProperties.Builder()
                            .expiration(expires ? Integer.toString(Job.WAIT_MILLIS) : null)
                            .build(),
                    job.payload());
        }
    }

    private void receive(AmqpLink link, AMQCommand command) {
        if (command.getMethod() instanceof AMQP.Basic.Ack ack) {
            published.get((int) ack.getDeliveryTag() - 1).confirmed = environment.now();
        } else if (command.getMethod() instanceof AMQP.Basic.Deliver deliver) {
            Job job = environment.history().findJob(command.getContentBody()).orElseThrow();
            Job.Arrival arrival = new Job.Arrival(
                    deliver.getConsumerTag(),
                    deathsIn((AMQP.BasicProperties) command.getContentHeader()),
                    deliver.getRedelivered(),
                    link.connection,
                    environment.now());
            job.arrivals.add(arrival);
            environment.note(
                    profile,
                    "has j" + job.number + "; " + arrival.deaths + (arrival.isRedelivered ? " redelivered" : ""));
            acknowledgements.send(deliver.getDeliveryTag(), 1, () -> {
                arrival.answered = environment.now();
                if (arrival.round() < job.rejections) {
                    link.reject(deliver.getDeliveryTag(), false);
                } else {
                    link.acknowledge(deliver.getDeliveryTag());
                }
            });
        }
    }

    private static Map<String, Long> deathsIn(AMQP.BasicProperties properties) {
        Map<String, Long> counts = new TreeMap<>();
        if (properties.getHeaders() != null && properties.getHeaders().get("x-death") instanceof List<?> deaths) {
            for (Object each : deaths) {
                Map<?, ?> death = (Map<?, ?>) each;
                counts.put(death.get("queue") + " " + death.get("reason"), (Long)
                        Objects.requireNonNull(death.get("count")));
            }
        }
        return counts;
    }

    @Override
    void ended(AmqpLink link) {
        if (session != null) {
            session.ended = environment.now();
            session = null;
        }
        isDeclared = false;
        published.clear();
    }

    @Override
    void publish(Content content) {
        throw new IllegalArgumentException(profile + " publishes only jobs");
    }

    @Override
    void subscribe(String filter, int qos, Runnable onGranted) {
        throw new IllegalArgumentException(profile + " consumes only jobs");
    }
}
