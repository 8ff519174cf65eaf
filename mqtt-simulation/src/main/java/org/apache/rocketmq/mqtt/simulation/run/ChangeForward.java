// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.faults.Fault;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;

/**
 * An operator gives the forward or bridge other filters. They still match all topics below {@code a/x}, so the checks
 * demand these messages as if nothing had changed.
 *
 * @param gateway the one that saves the change
 */
record ChangeForward(Duration at, int gateway, List<TopicFilter> filters) implements Step {

    private static final List<List<String>> EQUAL = List.of(
            List.of("a/x/#"), List.of("a/x/+"), List.of("a/x/0", "a/x/1", "a/x/+/#"), List.of("a/x/1", "a/x/+"));

    private static final List<List<String>> WIDER = List.of(List.of("+/x/#"), List.of("a/+/0", "+/x/+"));

    /** A change is within this time of the start of a fault, or at any time. */
    private static final int NEAR_MILLIS = 2_000;

    ChangeForward(Duration at, int gateway, String... filters) {
        this(at, gateway, Stream.of(filters).map(TopicFilter::new).toList());
    }

    /** @param mayWiden whether the receiver also takes other topics */
    static List<Step> random(
            RandomGenerator random, Duration from, long millis, List<? extends Fault> faults, boolean mayWiden) {
        List<List<String>> choices =
                mayWiden ? Stream.concat(EQUAL.stream(), WIDER.stream()).toList() : EQUAL;
        List<Step> steps = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            Duration at = faults.isEmpty() || random.nextBoolean()
                    ? from.plusMillis(random.nextLong(millis))
                    : faults.get(random.nextInt(faults.size()))
                            .at()
                            .plusMillis(random.nextInt(-NEAR_MILLIS, NEAR_MILLIS));
            List<String> filters = choices.get(random.nextInt(choices.size()));
            steps.add(new ChangeForward(at, random.nextInt(Cluster.GATEWAYS), filters.toArray(String[]::new)));
        }
        return steps;
    }

    @Override
    public String toString() {
        return "an operator changes the filters of the forward to " + filters + " at gateway-" + gateway;
    }
}
