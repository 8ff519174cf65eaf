// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/**
 * Finds the entry that has replaced a lost one, for a session that has the message in flight. That session skips the new
 * entry as one that it has sent, so without this search its client could get neither.
 *
 * @param lost the log position of the lost entry
 */
record RestoredSearch(QueueReader reader, long lost) {
    private static final int MOST_PER_READ = 32;
    /** Gateways restore messages before they store new ones. Only those of services come in between. */
    private static final int MOST_OTHERS = 4_096;

    /** Fails with RETRY while a gateway may still restore the message. */
    CompletionStage<Optional<StoredMessage>> run() {
        Broker broker = reader.queue().broker();
        boolean mayCome = broker.restoration().expectsMessages(broker.logGeneration());
        // The master may have stored the last restored messages, and not show them yet.
        CompletionStage<?> indexed = mayCome
                ? CompletableFuture.completedStage(null)
                : reader.calls().markers().storeAndRead(broker);
        return indexed.thenCompose(done -> reader.locate(lost))
                .thenCompose(start -> readFrom(start.offset(), 0))
                .thenApply(found -> {
                    if (found.isEmpty() && mayCome) {
                        throw new GatewayException(
                                Category.RETRY, reader.queue() + ": a lost message may still be restored");
                    }
                    return found;
                });
    }

    private CompletionStage<Optional<StoredMessage>> readFrom(long offset, int others) {
        return reader.read(offset, MOST_PER_READ).thenCompose(read -> {
            List<StoredMessage> messages = read.messages().stream()
                    .flatMap(entry -> entry.isDeliverable() ? Stream.of(entry) : entry.parts().stream())
                    .toList();
            Optional<StoredMessage> found =
                    messages.stream().filter(this::isSought).findFirst();
            int passed = messages.stream()
                            .anyMatch(each -> !each.message().formerPlaces().isEmpty())
                    ? 0
                    : others + messages.size();
            return found.isPresent() || read.messages().isEmpty() || read.isAtEnd() || passed > MOST_OTHERS
                    ? CompletableFuture.completedStage(found)
                    : readFrom(read.first() + read.messages().size(), passed);
        });
    }

    private boolean isSought(StoredMessage stored) {
        String broker = reader.queue().broker().name();
        return stored.message().formerPlaces().stream()
                .anyMatch(place -> place.position() == lost && place.broker().equals(broker));
    }
}
