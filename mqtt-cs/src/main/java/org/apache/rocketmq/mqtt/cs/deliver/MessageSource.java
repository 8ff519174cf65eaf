// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

/** A source of messages for one session: the {@link BrokerMerge} of a broker, the retained messages, or a shared subscription. Event loop only. */
abstract class MessageSource {

    /** Whether the {@link SourceScheduler} has the source in one of its queues. */
    boolean scheduled;

    /** Why the last {@link #deliver} ended. */
    StopReason stopReason = StopReason.IDLE;

    /** Why a source stopped delivering. */
    enum StopReason {
        /** It has no message now and calls {@link SourceScheduler#ready} when it has one. */
        IDLE,
        /** Its next message needs a place in the in-flight window. */
        WINDOW_FULL,
        /** Its next message needs memory that the client's acknowledgements will free. */
        MEMORY_FULL,
        /** It has more messages, but reached its limit, or the outlet is not writable. */
        YIELDED
    }

    /**
     * Delivers messages until it must stop for one of the {@linkplain StopReason reasons}.
     *
     * @param max messages to deliver at most
     * @return how much of this limit was used
     */
    abstract int deliver(int max);

    /** For a source that is ready. False if its turn would find nothing to send. */
    boolean mayHaveMessages() {
        return true;
    }

    /** Whether its messages can be {@link RecordedAhead}. */
    boolean recordsAhead() {
        return false;
    }
}
