// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The findings of a run, and how many cases of each kind were judged and excused. */
public final class Verdict {
    private final List<Finding> findings = new ArrayList<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private final Map<String, Long> judged = new HashMap<>();
    private final List<Runnable> tallies = new ArrayList<>();
    private boolean waiting;

    Verdict() {}

    public List<Finding> findings() {
        return List.copyOf(findings);
    }
    /** {@code KIND judged} counts all cases; {@code KIND excused: REASON} those of them that broke the rule with an excuse. */
    public SortedMap<String, Long> counts() {
        tallies.forEach(Runnable::run);
        tallies.clear();
        SortedMap<String, Long> all = new TreeMap<>(counts);
        judged.forEach((kind, count) -> all.put(kind + " judged", count));
        return all;
    }

    void check(String kind, boolean holds, Supplier<String> sentence) {
        check(kind, holds, Optional::empty, sentence);
    }

    void check(String kind, boolean holds, Supplier<Optional<Excuse>> excuse, Supplier<String> sentence) {
        judged.merge(kind, 1L, Long::sum);
        if (!holds) {
            excuse.get()
                    .ifPresentOrElse(
                            reason -> counts.merge(kind + " excused: " + reason, 1L, Long::sum),
                            () -> findings.add(new Finding(kind, sentence.get() + ".")));
        }
    }
    /** Checks a rule that may still come true if the run goes on. */
    void await(String kind, boolean holds, Supplier<Optional<Excuse>> excuse, Supplier<String> sentence) {
        int before = findings.size();
        check(kind, holds, excuse, sentence);
        waiting |= findings.size() > before;
    }

    /** For a case that keeps its rule: {@code KIND excusable} shows how many faults the excuses could hide. */
    void countIfExcusable(String kind, Supplier<Optional<Excuse>> excuse) {
        tallies.add(
                () -> excuse.get().ifPresent(reason -> counts.merge(kind + " excusable: " + reason, 1L, Long::sum)));
    }

    void pass(String kind) {
        judged.merge(kind, 1L, Long::sum);
    }

    boolean isWaiting() {
        return waiting;
    }
}
