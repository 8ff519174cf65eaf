// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/** Reports the replays that a test sets. The API starts and reads none. */
final class FakeReplays implements Replays {

    volatile List<Status> all = List.of();

    @Override
    public CompletionStage<List<Status>> running() {
        return CompletableFuture.completedStage(all);
    }

    @Override
    public CompletionStage<ReplayPosition> start(TopicFilter topics, String from) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Replay open(TopicFilter topics, ClientId reader, ReplayPosition from) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued message) {
        throw new UnsupportedOperationException();
    }
}
