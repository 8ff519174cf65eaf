// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.meta.command.SessionParts;

/**
 * Divides many changes of a session among commands. Each is sent after the answer to the one before, so that the
 * commands of other clients come in between.
 */
final class ChangeSteps {
    private static final int BYTES_PER_STEP = 128 << 10;
    private static final int BYTES_PER_PART = 48;

    private ChangeSteps() {}

    interface Sender<T> {
        CompletionStage<T> send(List<SessionChange> changes, boolean isFirst, boolean isLast);
    }

    /** Returns the result of the last step. Stops at the first failure; all changes may then be sent again. */
    static <T> CompletionStage<T> send(List<SessionChange> changes, Sender<T> sender) {
        List<List<SessionChange>> steps = of(changes);
        CompletionStage<T> done = sender.send(steps.get(0), true, steps.size() == 1);
        for (int i = 1; i < steps.size(); i++) {
            List<SessionChange> step = steps.get(i);
            boolean isLast = i == steps.size() - 1;
            done = done.thenCompose(before -> sender.send(step, false, isLast));
        }
        return done;
    }

    /**
     * Messages in flight are in the first step: after a crash between two steps, no position may have passed a message
     * that the session does not know. A new expiry is in the last, which ends the claim.
     */
    static List<List<SessionChange>> of(List<SessionChange> changes) {
        List<List<SessionChange>> steps = new ArrayList<>(1);
        List<SessionChange> step = new ArrayList<>();
        steps.add(step);
        List<SessionChange> expiry = new ArrayList<>(0);
        int bytes = 0;
        for (SessionChange change : changes) {
            List<String> names = SessionParts.namesIn(change);
            if (names.isEmpty()) {
                (change instanceof SessionChange.ExpiresAfter ? expiry : steps.get(0)).add(change);
                continue;
            }
            // follows the removal of the position that it replaces
            boolean isSecondHalf =
                    change instanceof SessionChange.Moved moved && SessionField.isRetained(moved.queue());
            if (bytes >= BYTES_PER_STEP && !isSecondHalf) {
                step = new ArrayList<>();
                steps.add(step);
                bytes = 0;
            }
            step.add(change);
            for (String name : names) {
                bytes += BYTES_PER_PART + name.length();
            }
            bytes += change instanceof SessionChange.SentAhead ahead
                    ? ahead.places().size()
                    : 0;
        }
        step.addAll(expiry);
        return steps;
    }
}
