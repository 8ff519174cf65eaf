// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/** Waits for a state of other processes, and asks them seldom enough to add no load. */
public final class Wait {
    private static final int SECONDS = 120;
    private static final double PAUSE_SECONDS = 0.2;

    /** An exception means "not yet". */
    public interface Condition {
        boolean holds() throws IOException;
    }

    private Wait() {}

    /** @throws IOException if the condition does not hold within two minutes */
    public static void until(String what, Condition condition) throws IOException {
        until(what, PAUSE_SECONDS, condition);
    }

    /** The same for a condition that is costly to check. */
    public static void until(String what, double pauseSeconds, Condition condition) throws IOException {
        within(SECONDS, what, pauseSeconds, condition);
    }

    public static void within(int seconds, String what, double pauseSeconds, Condition condition) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        String reason;
        do {
            try {
                if (condition.holds()) {
                    return;
                }
                reason = "";
            } catch (IOException e) {
                reason = ": " + e.getMessage();
            }
            Pacer.sleep(pauseSeconds);
        } while (System.nanoTime() - end < 0);
        throw new IOException("waited " + seconds + " s until " + what + reason);
    }
}
