// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Shows how many users are imported: in one line of a terminal, and else in a line for each step. Used by one thread. */
final class ProgressBar implements AutoCloseable {

    private static final int STEPS = 20;

    private final PrintStream messages;
    private final long total;
    private final long beganAt = System.nanoTime();
    private final boolean isTerminal = PasswordPrompt.terminal() != null;

    private long done;
    private int shownSteps = -1;
    private boolean isInLine;

    ProgressBar(PrintStream messages, long total) {
        this.messages = messages;
        this.total = total;
    }

    void add(int users) {
        done = Math.min(total, done + users);
        int steps = (int) (done * STEPS / total);
        if (isTerminal || steps > shownSteps) {
            long secondsLeft = TimeUnit.NANOSECONDS.toSeconds((System.nanoTime() - beganAt) / done * (total - done));
            String bar = String.format(
                    Locale.ROOT,
                    "[%s%s] %3d%% %,d of %,d users, %d s left",
                    "#".repeat(steps),
                    "-".repeat(STEPS - steps),
                    done * 100 / total,
                    done,
                    total,
                    secondsLeft);
            messages.print(isTerminal ? "\r" + bar + "   " : bar + System.lineSeparator());
            messages.flush();
            shownSteps = steps;
            isInLine = isTerminal;
        }
    }

    /** Makes room for other output. */
    void endLine() {
        if (isInLine) {
            messages.println();
            isInLine = false;
        }
    }

    @Override
    public void close() {
        endLine();
    }
}
