// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/** The receiver of a {@link Forward}. Safe for any thread; no method blocks. */
public interface ForwardTarget extends AutoCloseable {
    /**
     * Sends messages in their order, and repeats that until the receiver has accepted or refused each. One call at a time.
     *
     * @param isWanted false if another node takes over; then the stage fails, unless the present request is the last
     * @return the messages that the receiver refuses for good
     */
    CompletionStage<List<Refused>> send(List<Item> messages, BooleanSupplier isWanted);

    /** Why the last request failed; null if it did not. */
    @Nullable
    String problem();

    @Override
    void close();

    /** @param position in the log of the broker, which identifies the message */
    record Item(Message message, String broker, long position, long storedAtMillis) {}

    record Refused(Item item, String reason) {}
}
