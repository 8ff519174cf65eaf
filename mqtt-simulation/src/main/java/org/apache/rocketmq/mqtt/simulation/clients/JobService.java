// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.binding;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.consumer;
import static org.apache.rocketmq.mqtt.simulation.clients.AmqpMethods.queue;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.history.Job;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** An AMQP service that publishes and consumes {@linkplain Job jobs}, and declares their queues on each connection. */
final class JobService extends AmqpClient {
    /** The beginning of the names of these services. */
    static final String NAME = "j";

    private static final String EXCHANGE = "jobs.dead";
    private static final String DEAD_EXCHANGE = "x-dead-letter-exchange";
    private static final String DEAD_KEY = "x-dead-letter-routing-key";

    // valid for connection
    private final List<Job> published = new ArrayList<>();

    JobService(Environment environment, Profile profile) {
        super(environment, profile);
    }

    @Override
    void opened(AmqpLink link) {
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
                        binding(true, EXCHANGE, Job.RETRY, Job.RETRY),
                        binding(true, EXCHANGE, Job.EXPIRED, Job.UNREAD),
                        consumer(Job.WORK, Job.WORK),
                        consumer(Job.EXPIRED, Job.EXPIRED)),
                () -> {
                    environment.history().jobConsumers.put(link.connection, environment.now());
                    declared(link);
                    proceed();
                });
    }

    void publishJob(int rejections) {
        whenDeclared(link -> {
            Job job = environment.history().newJob(rejections);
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
        });
    }

    @Override
    void receive(AmqpLink link, AMQCommand command) {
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
        super.ended(link);
        published.clear();
    }
}
