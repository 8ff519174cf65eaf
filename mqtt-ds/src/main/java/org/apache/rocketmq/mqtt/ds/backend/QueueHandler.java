// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;

/** Handles the messages of a {@link MergingReader}. A batch ends when all messages of the one before are done. */
@FunctionalInterface
interface QueueHandler {

    /** Fails if the assignment ends before the message is done. {@code again}: a node may have handled it before. */
    CompletionStage<Void> handle(MessageExt stored, boolean again);

    /** The same in a reader that has several jobs, for those that need the message. */
    default CompletionStage<Void> handle(List<BackendMessageHandler> handlers, MessageExt stored, boolean again) {
        return handle(stored, again);
    }

    /** All messages of a batch were passed to {@link #handle}. */
    default void endOfBatch() {}

    /** It takes further messages while the last batch is not done, as long as it has fewer. */
    default int mostAhead() {
        return 0;
    }

    /**
     * Whether no subscriber waits for the end of the batch.
     *
     * @param onHurry runs on any thread if that changes
     */
    default boolean mayGather(Runnable onHurry) {
        return false;
    }

    /**
     * Whether another reader can begin behind the batches that are done.
     *
     * @param again whether a node may have handled later messages
     */
    default boolean canResume(boolean again) {
        return true;
    }
}
