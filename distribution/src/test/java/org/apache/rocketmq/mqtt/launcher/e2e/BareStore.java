// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.springframework.util.ClassUtils;

/** The example store without the queries for operators. It does not work while the file in {@code outage} exists. */
public final class BareStore implements Store {

    private final Store store;
    private final Path outage;

    public BareStore(Map<String, String> parameters) throws ReflectiveOperationException {
        store = (Store) ClassUtils.forName(ExampleStore.NAME, null)
                .getConstructor(Map.class)
                .newInstance(Map.of());
        outage = Path.of(Objects.requireNonNull(parameters.get("outage")));
    }

    @Override
    public Optional<String> problem() {
        return Files.exists(outage) ? Optional.of("disk is full") : Optional.empty();
    }

    private void requireWorking() {
        problem().ifPresent(text -> {
            throw new IllegalStateException(text);
        });
    }

    @Override
    public void start(Store.Context context) throws IOException {
        requireWorking();
        store.start(context);
    }

    @Override
    public CompletionStage<Void> append(Store.Write write) {
        requireWorking();
        return store.append(write);
    }

    @Override
    public CompletionStage<StartPoint> end() {
        return store.end();
    }

    @Override
    public StartPoint knownEnd() {
        return store.knownEnd();
    }

    @Override
    public LightQueues.Interest watch(
            QueueName queue, StartPoint from, LightQueues.QueueListener listener, Executor executor) {
        return store.watch(queue, from, listener, executor);
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
        return store.read(entry);
    }

    @Override
    public CompletionStage<Optional<MessageArchive.Found>> find(String id) {
        return store.find(id);
    }

    @Override
    public void close() {
        store.close();
    }
}
