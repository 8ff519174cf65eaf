// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** The right of this node to read a shard, which only one node has at a time. Thread-safe. */
interface ShardAssignment {

    /** Whether another node takes over. It handles the messages that are not handled yet. */
    boolean isOver();

    /** Whether no other node can have declared this one dead since the assignment began. */
    boolean isSure();

    /** Whether this node alone may pass on a message now. */
    default boolean isActive() {
        return !isOver() && isSure();
    }

    /** Whether a message can never be handled. After an error of the JVM, another node may handle it. */
    default boolean givesUpAfter(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        boolean isPermanent = cause instanceof GatewayException known
                ? known.category() != Category.RETRY && known.category() != Category.UNWANTED
                : cause instanceof Exception;
        return isPermanent && !isOver();
    }
}
