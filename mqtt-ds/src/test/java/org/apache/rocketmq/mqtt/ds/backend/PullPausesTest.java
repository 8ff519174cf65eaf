// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.junit.jupiter.api.Test;

final class PullPausesTest {
    @Test
    void aMessageInOneQueueEndsThePauseOfTheOthers() {
        PullPauses pauses = new PullPauses(new DelayedTasks(), () -> 0);
        CompletionStage<Void> pause = pauses.pause();
        assertThat(pause).isNotDone();

        pauses.onNeeded();

        assertThat(pause).isCompleted();
    }
}
