// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** Steps that leave deliveries unfinished when a connection ends or a fault begins. Chance alone rarely does that. */
public final class Interruptions {
    private static final List<String> TOPICS = List.of("a/x/0", "a/x/1", "a/y/0", "b/x/0");
    private final RandomGenerator random;
    private final List<Profile> publishers;
    private final List<Profile> receivers;

    Interruptions(RandomGenerator random, List<Profile> publishers, List<Profile> receivers) {
        this.random = random;
        this.publishers = publishers;
        this.receivers = receivers;
    }

    /** @param faults when the faults begin */
    public List<ClientStep> steps(Duration length, List<Duration> faults) {
        List<ClientStep> steps = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            Duration at = Duration.ofMillis(random.nextLong(2_000, length.toMillis()));
            Profile receiver = pick(receivers);
            Connection.End how =
                    pick(List.of(Connection.End.DISCONNECTED, Connection.End.CLOSED, Connection.End.SILENT));
            steps.add(before(at, receiver));
            steps.add(new ClientStep(at, new Action.Leave(receiver, how, pick(List.of(0, 5, 700)), random.nextInt(4))));
        }
        faults.stream().filter(at -> random.nextInt(3) == 0).forEach(at -> steps.add(before(at, pick(receivers))));
        return steps;
    }

    private ClientStep before(Duration at, Profile receiver) {
        Action publish =
                new Action.Publish(pick(publishers), new Content(TOPICS, random.nextInt(1, 3), Content.Option.NONE, 0));
        if (random.nextInt(3) == 0) {
            return new ClientStep(at.minusMillis(random.nextInt(1, 20)), publish);
        }
        Action.Stall.Way way =
                random.nextInt(4) == 0 ? Action.Stall.Way.SKIPS_A_MESSAGE : Action.Stall.Way.DOES_NOT_ACKNOWLEDGE;
        return new ClientStep(
                at.minusMillis(pick(List.of(50, 1_500))),
                new Action.Together(List.of(new Action.Stall(receiver, way, 2_000), publish)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
