// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;

/** Finds the copies of a message that a client did not acknowledge at first. They have other ids than the message. */
record CopyFinder(LightQueues queues, StoredQueues stored) {

    /** Messages of each queue with copies that are compared with the message. */
    private static final int COMPARED = 200;

    record Copy(Purpose purpose, QueueName queue, Found message) {}

    /**
     * The copies of a message.
     *
     * @param items the latest first
     * @param isComplete false if a queue has more messages since the original than were compared
     */
    record Copies(List<Copy> items, boolean isComplete) {

        Copies plus(Copies other) {
            Comparator<Copy> byTime = Comparator.comparingLong(each -> each.message.storedAtMillis());
            return new Copies(
                    Stream.concat(items.stream(), other.items.stream())
                            .sorted(byTime.reversed())
                            .toList(),
                    isComplete && other.isComplete);
        }

        /** The latest dead letter, or its redelivery. */
        Optional<Copy> givenUp() {
            return items.stream().filter(each -> each.purpose != Purpose.RETRY).findFirst();
        }
    }

    enum Purpose {
        RETRY,
        DEAD_LETTER,
        REDELIVERY
    }

    CompletionStage<Copies> find(ClientId client, Found original) {
        CompletionStage<Copies> retries = copies(queues.retryQueueOf(client), Purpose.RETRY, original);
        return copies(stored.deadLetterQueueOf(client), Purpose.DEAD_LETTER, original)
                .thenCompose(dead -> dead.items.isEmpty()
                        ? CompletableFuture.completedStage(dead)
                        : copies(queues.peerQueueOf(client), Purpose.REDELIVERY, original)
                                .thenApply(again -> again.plus(dead)))
                .thenCombine(retries, Copies::plus);
    }

    private CompletionStage<Copies> copies(QueueName queue, Purpose purpose, Found original) {
        return stored.since(queue, original.storedAtMillis(), COMPARED)
                .thenApply(recent -> new Copies(
                        recent.entries().stream()
                                .filter(each -> isCopy(each, original))
                                .map(each -> new Copy(purpose, queue, found(each, queue)))
                                .toList(),
                        recent.isComplete()));
    }

    private static Found found(Entry entry, QueueName queue) {
        return new Found(entry.message(), entry.broker(), entry.position(), entry.storedAtMillis(), Set.of(queue));
    }

    private static boolean isCopy(Entry entry, Found original) {
        Message copy = entry.message();
        Message message = original.message();
        return copy.topic().equals(message.topic())
                && Arrays.equals(copy.payload().bytes(), message.payload().bytes());
    }
}
