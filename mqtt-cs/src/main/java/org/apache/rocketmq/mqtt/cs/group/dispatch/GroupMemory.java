// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;

/** Limits the bytes that one group gives to its members. One message may exceed each limit. Event loop only. */
final class GroupMemory {
    private static final long BYTES_OF_MEMBER = 1 << 20;

    /** Services acknowledge in batches, which must fit. */
    private static final long BYTES_OF_CONSUMER = 16 << 20;

    /** The next gateway with the queue reads all of them at once. */
    private static final long BYTES_OF_QUEUE = 64 << 20;

    private final long maxOfMember;
    private final long maxHeld;
    private final MemoryBudget budget;
    private long held;
    private long unfinished;

    private GroupMemory(long maxOfMember, long maxHeld, MemoryBudget budget) {
        this.maxOfMember = maxOfMember;
        this.maxHeld = maxHeld;
        this.budget = budget;
    }

    static GroupMemory ofSubscription(MemoryBudget budget) {
        return new GroupMemory(BYTES_OF_MEMBER, Long.MAX_VALUE, budget);
    }

    static GroupMemory ofQueue(MemoryBudget budget) {
        return new GroupMemory(BYTES_OF_CONSUMER, BYTES_OF_QUEUE, budget);
    }

    /**
     * The slow members of another group can use up the budget, which would stop this group. So a member without
     * messages ignores the budget. So does a message that the group has read already: it takes its memory in any case.
     * See {@code GroupDispatcherTest#consumersGetOneMessageAtATimeUntilAnotherQueueFreesMemory}.
     */
    boolean hasRoomFor(long bytesOfMember) {
        boolean isNextInMemory = unfinished > held;
        return bytesOfMember < maxOfMember && held < maxHeld && (bytesOfMember == 0 || isNextInMemory || mayGrow());
    }

    boolean mayGrow() {
        return budget.room(Use.GROUPS) > 0;
    }

    /** @param bytes that a member gets; negative when it answers */
    void addHeld(long bytes) {
        held += bytes;
    }

    /** @param bytes that the group receives; negative when they are finished */
    void addUnfinished(long bytes) {
        unfinished += bytes;
    }
}
