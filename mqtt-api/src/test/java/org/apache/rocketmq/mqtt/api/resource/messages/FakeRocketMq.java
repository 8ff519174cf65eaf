// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** Stores messages with keys, and finds them. The test decides when it answers. One thread. */
final class FakeRocketMq implements MessageStore, MessageArchive {

    private final Map<String, Found> byId = new LinkedHashMap<>();
    private CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> search = CompletableFuture.completedFuture(null);
    private boolean failsSearches;
    private int searches;

    /** Stores the next messages when the test completes the returned future. */
    CompletableFuture<Void> delayAnswers() {
        answer = new CompletableFuture<>();
        return answer;
    }

    void answerAtOnce() {
        answer = CompletableFuture.completedFuture(null);
    }

    /** Answers the next searches when the test completes the returned future. */
    CompletableFuture<Void> delaySearches() {
        search = new CompletableFuture<>();
        return search;
    }

    void failSearches() {
        failsSearches = true;
    }

    int searches() {
        return searches;
    }

    List<Message> stored() {
        return byId.values().stream().map(Found::message).toList();
    }

    @Override
    public CompletionStage<Void> append(Message message) {
        throw new UnsupportedOperationException("the API stores each message once");
    }

    @Override
    public CompletionStage<Void> append(Message message, PublishHistory history) {
        return append(message);
    }

    @Override
    public void checkSize(Message message) {}

    @Override
    public boolean isAnnouncing(ClientId publisher) {
        return false;
    }

    @Override
    public CompletionStage<Void> afterHold() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> appendOnce(Message message, String key, boolean mayBeStored, BooleanSupplier permit) {
        String id = idOf(message.topic(), key);
        if (mayBeStored && byId.containsKey(id)) {
            return CompletableFuture.completedStage(null);
        }
        return permit.getAsBoolean()
                ? answer.thenRun(
                        () -> byId.put(id, new Found(message, "b", 0, System.currentTimeMillis(), Set.of(), true)))
                : CompletableFuture.failedStage(new GatewayException(Category.UNWANTED, key));
    }

    @Override
    public String idOf(TopicName topic, String key) {
        return topic.firstLevel() + "." + key;
    }

    @Override
    public CompletionStage<Optional<Found>> find(String id) {
        searches++;
        return failsSearches
                ? CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no answer"))
                : search.thenApply(done -> Optional.ofNullable(byId.get(id)));
    }

    @Override
    public CompletionStage<Optional<Message>> lastRetained(TopicName topic) {
        return CompletableFuture.completedStage(Optional.empty());
    }
}
