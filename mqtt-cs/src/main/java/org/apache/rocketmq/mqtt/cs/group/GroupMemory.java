// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the bytes that one group keeps for its members. One message may exceed each limit. Event loop only. */
final class GroupMemory {
    private static final long BYTES_OF_MEMBER = 1 << 20;

    /** Services acknowledge in batches, which must fit. */
    private static final long BYTES_OF_CONSUMER = 16 << 20;

    /** The next gateway with the queue reads all of them at once. */
    private static final long BYTES_OF_QUEUE = 64 << 20;

    private final long maxOfMember;
    private final long maxHeld;
    private final Budget budget;
    private long held;
    private long unfinished;
    private boolean isClosed;

    /** The bytes of unfinished messages that several groups may have together. Any thread. */
    static final class Budget {
        private final long limit;
        private final AtomicLong used = new AtomicLong();

        Budget(long limit) {
            this.limit = limit;
        }

        static Budget ofGateway() {
            return new Budget(Runtime.getRuntime().maxMemory() / 8);
        }
    }

    private GroupMemory(long maxOfMember, long maxHeld, Budget budget) {
        this.maxOfMember = maxOfMember;
        this.maxHeld = maxHeld;
        this.budget = budget;
    }

    static GroupMemory ofSubscription() {
        return new GroupMemory(BYTES_OF_MEMBER, Long.MAX_VALUE, new Budget(Long.MAX_VALUE));
    }

    static GroupMemory ofQueue(Budget budget) {
        return new GroupMemory(BYTES_OF_CONSUMER, BYTES_OF_QUEUE, budget);
    }

    /** A member without messages ignores the budget, so that slow consumers cannot stop other queues. */
    boolean hasRoomFor(long bytesOfMember) {
        boolean isNextInMemory = unfinished > held;
        return bytesOfMember < maxOfMember
                && held < maxHeld
                && (bytesOfMember == 0 || isNextInMemory || budget.used.get() < budget.limit);
    }

    /** @param bytes that a member gets; negative when it answers */
    void addHeld(long bytes) {
        held += bytes;
    }

    /** @param bytes that the group receives; negative when they are finished */
    void addUnfinished(long bytes) {
        if (!isClosed) {
            unfinished += bytes;
            budget.used.addAndGet(bytes);
        }
    }

    void close() {
        addUnfinished(-unfinished);
        isClosed = true;
    }
}
