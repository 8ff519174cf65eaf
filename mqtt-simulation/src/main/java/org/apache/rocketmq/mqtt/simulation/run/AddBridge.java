// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;

/**
 * An operator adds a bridge in both directions, and a device of the other server publishes until the last outage is over.
 *
 * @param outages of the other server and of the link to it
 */
record AddBridge(Duration at, Duration traffic, List<Outage> outages) implements Step {
    enum How {
        LINK_CUT,
        SERVER_KILLED
    }

    /** @param after the step */
    record Outage(Duration after, How how, Duration lasts) {}

    static AddBridge random(RandomGenerator random, Duration at, long millis, boolean hasOutages) {
        List<Outage> outages = Stream.generate(() -> new Outage(
                        Duration.ofMillis(random.nextLong(millis)),
                        random.nextBoolean() ? How.LINK_CUT : How.SERVER_KILLED,
                        Duration.ofMillis(random.nextLong(random.nextInt(4) == 0 ? 70_000 : 12_000))))
                .limit(hasOutages ? random.nextInt(3) : 0)
                .toList();
        return new AddBridge(at, Duration.ofMillis(millis), outages);
    }

    Duration end() {
        return at.plus(outages.stream()
                .map(outage -> outage.after.plus(outage.lasts))
                .reduce(traffic, (one, other) -> one.compareTo(other) > 0 ? one : other));
    }

    @Override
    public List<Step> simpler() {
        return outages.stream()
                .<Step>map(spared -> new AddBridge(
                        at,
                        traffic,
                        outages.stream().filter(each -> !each.equals(spared)).toList()))
                .toList();
    }

    @Override
    public String toString() {
        return "an operator adds a bridge" + (outages.isEmpty() ? "" : ", with " + outages);
    }
}
