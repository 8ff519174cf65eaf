// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;

/** Counts the uncommitted messages of one connection in the gateway's memory budget. Event loop only. */
public final class TransactionMemory {
    private final MemoryBudget budget;
    private long held;

    public TransactionMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Refuses instead of waiting, because the commit that would free memory comes after this message. A connection leaves
     * as much room as it has taken, so that one large transaction does not stop the others.
     */
    void take(long bytes) {
        if (held + bytes > Math.max(MemoryBudget.MIN_ALLOWANCE, budget.room(Use.TRANSACTIONS))) {
            throw ReplyCode.PRECONDITION_FAILED.because("no memory for " + (held + bytes)
                    + " bytes of uncommitted messages (expected: smaller transactions, or a higher windowMemoryBytes)");
        }
        held += bytes;
        budget.add(Use.TRANSACTIONS, bytes);
        budget.trim();
    }

    void release(long bytes) {
        held -= bytes;
        budget.add(Use.TRANSACTIONS, -bytes);
    }
}
