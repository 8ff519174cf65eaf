// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * A written script for what generated programs leave out, with the result that its clients must see.
 *
 * @param onMosquitto differs from {@code expected} only if docs/reference/differences.md lists the name
 */
public record Situation(String name, Script script, String expected, String onMosquitto) {

    /** Waits for packets, and takes the time from the server's clock. */
    interface Script {
        void run(ScriptRun run) throws IOException;
    }

    static Situation same(String name, Script script, String expected) {
        return new Situation(name, script, expected, expected);
    }

    public static List<Situation> all() {
        return Stream.of(TimeSituations.ALL, SlowReaderSituations.ALL, LimitSituations.ALL, SharedSituations.ALL)
                .flatMap(List::stream)
                .toList();
    }

    /** Blocks for some seconds. Many situations can run on one server at once. */
    public String runOn(InetSocketAddress server) throws IOException {
        try (ScriptRun run = new ScriptRun(server)) {
            script.run(run);
            return run.result();
        } catch (IOException e) {
            throw new IOException(name + " at " + server + ": " + e.getMessage(), e);
        }
    }
}
