// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The recorded figures of a period.
 *
 * @param loads by the start of their steps, in milliseconds since 1970
 */
public record Chart(Map<Long, Load> loads, List<Mark> marks) {

    /** Gateways notice the same event within this time. */
    private static final Duration SAME_EVENT = Duration.ofSeconds(30);

    /** Fills the gaps with the record of another gateway, which was running when this one was not. */
    public Chart plus(Chart other) {
        Map<Long, Load> all = new TreeMap<>(other.loads);
        all.putAll(loads);
        List<Mark> allMarks = new ArrayList<>(marks);
        other.marks.stream().filter(mark -> !has(mark)).forEach(allMarks::add);
        return new Chart(all, allMarks);
    }

    private boolean has(Mark mark) {
        return marks.stream()
                .anyMatch(own -> own.kind().equals(mark.kind())
                        && Objects.equals(own.gateway(), mark.gateway())
                        && Duration.between(own.at(), mark.at()).abs().compareTo(SAME_EVENT) < 0);
    }

    /** The marks, and the drops of the connections. The earliest first. */
    public List<Mark> marksWithDrops() {
        return Stream.concat(marks.stream(), Mark.drops(loads).stream())
                .sorted(Comparator.comparing(Mark::at))
                .toList();
    }
}
