// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** All that decides a run. The steps are sorted by time. */
public record Plan<V>(long seed, V variant, List<Step> steps) {
    public Plan {
        steps = steps.stream().sorted(Comparator.comparing(Step::at)).toList();
    }

    public Plan<V> withSteps(List<Step> others) {
        return new Plan<>(seed, variant, others);
    }

    public String story() {
        StringBuilder story = new StringBuilder("seed " + seed + ": " + variant + "\n");
        for (Step step : steps) {
            story.append(String.format(Locale.ROOT, "%8.3f s  %s\n", step.at().toMillis() / 1e3, step));
        }
        return story.toString();
    }
}
