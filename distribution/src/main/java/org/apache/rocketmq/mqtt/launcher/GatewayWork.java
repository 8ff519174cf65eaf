// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.stepback.LeaseWatch;
import org.apache.rocketmq.mqtt.common.internal.stepback.StepBack;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.jspecify.annotations.Nullable;

/** What a gateway gives up when it steps back or is cut off. */
record GatewayWork(GatewayState stage, Metadata metadata, int drainPerSecond)
        implements StepBack.Work, LeaseWatch.Work {

    /** For the last acknowledgements and the writes of the sessions. */
    private static final Duration LAST_WRITES = Duration.ofSeconds(3);

    @Override
    public CompletionStage<Void> releaseDuties() {
        return metadata.releaseDuties();
    }

    @Override
    public void takeDuties() {
        metadata.takeDuties();
    }

    @Override
    public boolean isStarting() {
        return stage.isStarting();
    }

    @Override
    public boolean isServing() {
        return !stage.isStarting() && !stage.sendsClientsAway();
    }

    @Override
    public long clients() {
        return stage.clients().count();
    }

    @Override
    public long room() {
        return stage.room();
    }

    @Override
    public Duration sendClientsAway(String reason) {
        Duration time = Duration.ofMillis(clients() * 1_000 / Math.max(1, drainPerSecond))
                .plus(LAST_WRITES);
        stage.stepBack(reason);
        return time;
    }

    @Override
    public void admitClients() {
        stage.stepBack(null);
    }

    @Override
    public void cutOff(@Nullable String reason) {
        stage.cutOff(reason);
    }

    @Override
    public void startNewRun() {
        metadata.startNewRun();
    }
}
