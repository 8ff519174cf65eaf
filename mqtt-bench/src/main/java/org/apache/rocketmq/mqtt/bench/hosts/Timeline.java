// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.hosts.History.Check;
import org.apache.rocketmq.mqtt.bench.hosts.History.Probe;

/** Writes a history for people. */
final class Timeline {
    private Timeline() {}

    /** The text of a time or a record, with two decimals. */
    static String rounded(Object value) {
        return value.toString()
                .replaceAll("-?\\d\\.\\d+E-\\d+", "0.00")
                .replaceAll("(\\d\\.\\d\\d)\\d+", "$1")
                .replace("Infinity", "never");
    }

    /**
     * Two lines for each node, with a character for each second and a bar at the end of the fault. A check is R (ready), - (not
     * ready) or ? (no answer). A probe is a dot, or the first letter of the step that failed.
     */
    static List<String> chart(History history) {
        List<String> lines = new ArrayList<>();
        for (int node : Roles.NODES) {
            char[] checks = blank(history);
            char[] probes = blank(history);
            for (Check check : history.checksOf(node)) {
                mark(checks, check.at(), check.status() == 0 ? '?' : check.isReady() ? 'R' : '-');
            }
            for (Probe probe : history.probesOf(node)) {
                mark(
                        probes,
                        probe.begun(),
                        probe.isGood() ? '.' : probe.step().name().charAt(0));
            }
            String name = (node == history.roles().leader() ? "leader   h" : "follower h") + node;
            lines.add(name + " readyz " + withBar(checks, history));
            lines.add(name + " probe  " + withBar(probes, history));
        }
        return lines;
    }

    private static char[] blank(History history) {
        char[] line = new char[(int) history.ended() + 1];
        Arrays.fill(line, ' ');
        return line;
    }

    private static void mark(char[] line, double time, char mark) {
        if (time >= 0) {
            line[(int) time] = mark;
        }
    }

    private static String withBar(char[] line, History history) {
        return new StringBuilder(new String(line))
                .insert((int) history.healed(), '|')
                .toString()
                .stripTrailing();
    }

    /** The chart, each change of {@code /readyz}, and all failed probes, visits and messages. */
    static List<String> all(History history) {
        List<String> lines = chart(history);
        for (int node : Roles.NODES) {
            String previous = "";
            for (Check check : history.checksOf(node)) {
                if (!check.text().equals(previous)) {
                    lines.add(rounded(check));
                }
                previous = check.text();
            }
        }
        history.probes().stream()
                .filter(probe -> probe.begun() >= 0 && !probe.isGood())
                .forEach(probe -> lines.add(rounded(probe)));
        Stream.concat(history.visits().stream(), history.messages().stream()).forEach(one -> lines.add(rounded(one)));
        return lines;
    }
}
