// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;

/** Handles the messages of a {@link MergingReader}. Gets the next batch when all of this one are done. */
@FunctionalInterface
interface QueueHandler {

    /** Fails if the assignment ends before the message is done. {@code again}: a node may have handled it before. */
    CompletionStage<Void> handle(MessageExt stored, boolean again);

    /** All messages of a batch were passed to {@link #handle}. */
    default void endOfBatch() {}

    /**
     * Whether another reader can begin behind the batches that are done.
     *
     * @param again whether a node may have handled later messages
     */
    default boolean canResume(boolean again) {
        return true;
    }
}
