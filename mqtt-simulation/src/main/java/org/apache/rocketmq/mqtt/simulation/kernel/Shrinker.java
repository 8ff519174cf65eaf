// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Removes and simplifies the steps of a failing plan for as long as it still fails. */
public final class Shrinker<V> {
    private final Predicate<Plan<V>> stillFails;
    private Plan<V> best;
    private int runsLeft;

    private Shrinker(Plan<V> plan, Predicate<Plan<V>> stillFails, int maxRuns) {
        this.best = plan;
        this.stillFails = stillFails;
        this.runsLeft = maxRuns;
    }

    public static <V> Plan<V> shrink(Plan<V> plan, Predicate<Plan<V>> stillFails, int maxRuns) {
        Shrinker<V> shrinker = new Shrinker<>(plan, stillFails, maxRuns);
        Plan<V> before;
        do {
            before = shrinker.best;
            for (int size = Integer.highestOneBit(before.steps().size()); size > 0; size /= 2) {
                shrinker.removeRanges(size);
            }
            shrinker.simplify();
        } while (!shrinker.best.equals(before));
        return shrinker.best;
    }

    /** Begins at the end, because removing a late step does not change the timing before it. */
    private void removeRanges(int size) {
        for (int end = best.steps().size(); end > 0; end -= size) {
            List<Step> steps = new ArrayList<>(best.steps());
            steps.subList(Math.max(0, end - size), end).clear();
            keepIfFailing(steps);
        }
    }

    private void simplify() {
        for (int i = 0; i < best.steps().size(); i++) {
            List<Step> steps = new ArrayList<>(best.steps());
            for (Step simpler : steps.get(i).simpler()) {
                steps.set(i, simpler);
                if (keepIfFailing(steps)) {
                    break;
                }
            }
        }
    }

    private boolean keepIfFailing(List<Step> steps) {
        if (runsLeft <= 0) {
            return false;
        }
        runsLeft--;
        Plan<V> candidate = best.withSteps(steps);
        boolean fails = stillFails.test(candidate);
        if (fails) {
            best = candidate;
        }
        return fails;
    }
}
