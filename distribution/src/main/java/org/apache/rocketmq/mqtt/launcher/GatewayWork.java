// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.stepback.LeaseWatch;
import org.apache.rocketmq.mqtt.common.internal.stepback.StepBack;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.jspecify.annotations.Nullable;

/** What a gateway gives up when it steps back or is cut off. */
record GatewayWork(GatewayState stage, Metadata metadata) implements StepBack.Work, LeaseWatch.Work {

    @Override
    public CompletionStage<Void> releaseDuties(String reason) {
        stage.stepBack(reason);
        return metadata.releaseDuties();
    }

    @Override
    public void takeDuties() {
        stage.stepBack(null);
        metadata.takeDuties();
    }

    @Override
    public boolean isRunning() {
        return !stage.isStarting() && !stage.isStopping();
    }

    @Override
    public boolean isServing() {
        return !stage.isStarting() && !stage.sendsClientsAway();
    }

    @Override
    public boolean hasSessions() {
        return stage.clients().count() > 0;
    }

    @Override
    public long stayingClients() {
        return stage.stayingClients();
    }

    @Override
    public long room() {
        return stage.room();
    }

    @Override
    public void sendClientsAway() {
        stage.drainByItself(true);
    }

    @Override
    public void admitClients() {
        metadata.setEmptyRun(false);
        stage.drainByItself(false);
    }

    @Override
    public void cutOff(@Nullable String reason) {
        stage.cutOff(reason);
    }

    @Override
    public void startNewRun() {
        metadata.setEmptyRun(stage.drainsByItself());
        metadata.startNewRun();
    }
}
