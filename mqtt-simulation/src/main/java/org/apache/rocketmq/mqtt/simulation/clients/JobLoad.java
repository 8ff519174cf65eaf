// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Job;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** Draws the steps of two services with {@linkplain Job jobs}. */
public final class JobLoad {
    private final RandomGenerator random;
    private final List<Profile> services;

    public JobLoad(RandomGenerator random) {
        this.random = random;
        this.services = IntStream.range(0, 2)
                .mapToObj(i -> Profile.of(JobService.NAME + i, Profile.Protocol.AMQP, random.nextInt(3), 0))
                .toList();
    }

    /** @param faults when each begins; jobs wait in the queues and expire at that time */
    public List<ClientStep> steps(long millis, List<Duration> faults) {
        List<ClientStep> steps = new ArrayList<>();
        services.forEach(service -> steps.add(at(random.nextLong(1_000), new Action.Connect(service))));
        for (long i = 0; i < millis / 3_000; i++) {
            steps.add(at(random.nextLong(1_000, millis), jobs()));
        }
        for (int i = 0; i < 3; i++) {
            Connection.End how = random.nextBoolean() ? Connection.End.DISCONNECTED : Connection.End.CLOSED;
            steps.add(at(
                    random.nextLong(1_000, millis),
                    new Action.Leave(service(), how, random.nextInt(8_000), random.nextInt(3))));
        }
        for (Duration fault : faults) {
            for (long before : List.of(0, Job.WAIT_MILLIS / 2, Job.WAIT_MILLIS)) {
                steps.add(at(fault.toMillis() - before - random.nextLong(50), jobs()));
            }
        }
        return steps;
    }

    private Action jobs() {
        return new Action.PublishJobs(
                service(),
                Stream.generate(() -> random.nextInt(Job.EXPIRES, 3))
                        .limit(random.nextInt(1, 6))
                        .toList());
    }

    private Profile service() {
        return services.get(random.nextInt(services.size()));
    }

    private static ClientStep at(long millis, Action action) {
        return new ClientStep(Duration.ofMillis(Math.max(0, millis)), action);
    }
}
