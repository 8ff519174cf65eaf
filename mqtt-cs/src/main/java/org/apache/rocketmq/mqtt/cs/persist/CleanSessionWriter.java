// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/** A clean session ends with its connection, so none of its changes is stored. */
enum CleanSessionWriter implements SessionWriter {
    INSTANCE;

    @Override
    public boolean isStored() {
        return false;
    }

    @Override
    public void add(SessionChange change) {}

    @Override
    public void queueStarted(QueueName queue, StartPoint from) {}

    @Override
    public void retainedProgressed(QueueName name, RetainedPosition position, boolean isFirst) {}

    @Override
    public void retainedEnded(QueueName name) {}

    @Override
    public void progressed(QueueProgress progress) {}

    @Override
    public CompletionStage<Void> flush() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void flush(Runnable onStored) {
        onStored.run();
    }

    @Override
    public boolean wasTaken(int packetId) {
        return true;
    }

    @Override
    public List<SessionChange> close() {
        return List.of();
    }
}
