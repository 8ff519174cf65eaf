// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.net.URI;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;

/** An operator adds a forward, with the calls of the REST API. */
record AddForward(Duration at, int batchSize, int maxRequests, ForwardReceiver.Habits habits) implements Step {

    private static final TopicFilter FILTER = new TopicFilter("a/x/#");
    private static final int BATCH_SIZE = 3;

    AddForward(Duration at) {
        this(at, Duration.ZERO);
    }

    /** @param silence the receiver answers no request until that long after the step */
    AddForward(Duration at, Duration silence) {
        this(at, BATCH_SIZE, 1, ForwardReceiver.Habits.silentFor(silence));
    }

    /** @param mayFail whether half of the receivers have an outage, and half refuse some messages */
    static AddForward random(Duration at, RandomGenerator random, boolean mayFail) {
        return new AddForward(
                at,
                random.nextBoolean() ? 1 : BATCH_SIZE,
                random.nextInt(4) > 0 ? 8 : 1,
                new ForwardReceiver.Habits(
                        Duration.ZERO,
                        Duration.ofMillis(random.nextInt(10_000)),
                        Duration.ofMillis(!mayFail || random.nextBoolean() ? 0 : random.nextInt(5_000)),
                        random.nextBoolean() ? ForwardReceiver.Habits.DOWN : ForwardReceiver.Habits.ERROR,
                        !mayFail || random.nextBoolean() ? 0 : 13,
                        ForwardReceiver.Habits.INVALID));
    }

    ForwardMember perform(Cluster cluster, History history) {
        ForwardReceiver receiver = new ForwardReceiver(cluster.world(), history, FILTER, habits);
        cluster.forwardTo(receiver::targetIn);
        receiver.member.add(
                cluster,
                FILTER,
                filters -> version -> new Forward(
                        "all",
                        URI.create("http://receiver.invalid/"),
                        filters,
                        batchSize,
                        "",
                        "",
                        version,
                        batchSize == 1 ? Forward.Mode.STRUCTURED : Forward.Mode.BATCHED,
                        maxRequests),
                status -> true);
        return receiver.member;
    }

    @Override
    public String toString() {
        return "an operator adds a forward for " + FILTER + " with batches of " + batchSize + " and " + maxRequests
                + " requests, " + habits;
    }
}
