// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;

/** Handles the messages of one consume queue. Gets those of the next pull when all of this one are done. */
@FunctionalInterface
interface QueueHandler {

    /** Fails if the assignment ends before the message is done. {@code again}: a node may have handled it before. */
    CompletionStage<Void> handle(MessageExt stored, boolean again);

    /** All messages of a pull were passed to {@link #handle}. */
    default void endOfPull() {}

    /** The last offset, up to the given one, at which a reader can resume among messages that were handled before. */
    default long checkpointBefore(long offset) {
        return offset;
    }
}
