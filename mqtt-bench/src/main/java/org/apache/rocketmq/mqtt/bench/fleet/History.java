// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Writes what happens to each device to a file, and prints findings with the latest events of their device. Safe for any thread.
 */
final class History {
    private static final int KEPT_EVENTS = 12;
    private static final int PRINTED_OF_A_KIND = 3;

    private final PrintWriter file;
    private final Consumer<String> console;
    private final Map<String, Deque<String>> latest = new HashMap<>();
    private final Map<String, Integer> findings = new LinkedHashMap<>();
    private boolean ended;

    History(PrintWriter file, Consumer<String> console) {
        this.file = file;
        this.console = console;
    }

    synchronized void event(String device, String what) {
        String line = Instant.ofEpochMilli(System.currentTimeMillis()) + " " + device + " " + what;
        file.println(line);
        Deque<String> events = latest.computeIfAbsent(device, _ -> new ArrayDeque<>());
        events.add(line);
        if (events.size() > KEPT_EVENTS) {
            events.remove();
        }
    }

    /** @param kind follows the number of such findings in the report */
    synchronized void finding(String device, String kind, String detail) {
        if (ended) {
            return;
        }
        event(device, "FINDING " + kind + ": " + detail);
        if (findings.merge(kind, 1, Integer::sum) <= PRINTED_OF_A_KIND) {
            console.accept(
                    "FINDING " + kind + "\n    " + String.join("\n    ", Objects.requireNonNull(latest.get(device))));
            file.flush();
        }
    }

    /** The verdict is made. The load program now closes all connections, which is no finding. */
    synchronized void end() {
        ended = true;
    }

    /** Their number for each kind. */
    synchronized Map<String, Integer> findings() {
        return new LinkedHashMap<>(findings);
    }
}
