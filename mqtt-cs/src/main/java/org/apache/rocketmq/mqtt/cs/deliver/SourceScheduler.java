// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.Queue;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.jspecify.annotations.Nullable;

/**
 * Lets the message sources of one session deliver in rotation. Keeps no messages for a receiver that does not read or
 * does not acknowledge: its sources stop, and continue in the order in which they stopped. Event loop only; ends with
 * the session.
 */
final class SourceScheduler implements SessionScheduler.Session {

    private static final int MESSAGES_PER_BATCH = 64;

    private final DeliveryContext context;
    private final SessionOutput output;
    private final InflightWindow window;
    private final Runnable onOutput;

    private final Queue<MessageSource> ready = new SlimQueue<>();
    /** Sources that wait for a place in the in-flight window. */
    private final Queue<MessageSource> blocked = new SlimQueue<>();

    /** Only the retained messages wait for memory. */
    private @Nullable MessageSource withoutMemory;

    private boolean preferBlocked;
    /** Whether the present period with a full window is counted. */
    private boolean isWindowFull;

    private int pauses;
    /** Whether the session waits for its turn in the {@link SessionScheduler}. */
    private boolean isScheduled;
    /** Null unless the sources wait for {@link OfferedMessages}. It runs when a source has a message. */
    private @Nullable Runnable onHeldBack;
    /** When the session last sent a message of a source, declined an offer, got a subscription or ended a pause. */
    private long changedAtNanos;

    /** @param onOutput called when a batch of messages has been written */
    SourceScheduler(DeliveryContext context, InflightWindow window, Runnable onOutput) {
        this.context = context;
        this.output = context.output;
        this.window = window;
        this.onOutput = onOutput;
    }

    /** A source may have messages to deliver. */
    void ready(MessageSource source) {
        // During a hold, a source stays in the queue without getting its turn. It may have had no message when it
        // entered, so its next call must hurry the offers too
        // (OfferedMessagesTest#hurriesTheSenderOnlyWhenASourceHasAMessage).
        if (!output.isClosed() && (add(source) || onHeldBack != null)) {
            schedule();
        }
    }

    /** The receiver has acknowledged a message, so the window has room again, and there may be memory. */
    void windowMoved() {
        MessageSource next = withoutMemory;
        withoutMemory = null;
        if ((next != null && add(next)) || !blocked.isEmpty()) {
            schedule();
        }
    }

    /** No source delivers until {@link #resume} was called as often. */
    void pause() {
        pauses++;
    }

    void resume() {
        pauses--;
        // Offers from before the end of the pause are declined, like those during it
        // (OfferedMessagesTest#declinesDuringAPauseAndIfAMessageIsOlderThanItsEnd).
        noteChange();
        schedule();
    }

    /** No source delivers until {@link #release}. */
    void hold(Runnable onMessage) {
        onHeldBack = onMessage;
    }

    void release() {
        onHeldBack = null;
        schedule();
    }

    void noteChange() {
        changedAtNanos = context.loop.host.nanos();
    }

    /**
     * Whether a message could be sent now, and no message has waited or was sent since a time. An offer would overtake
     * a message that waits for its record or for its turn.
     * See {@code OfferedMessagesTest#declinesWhileAMessageWaitsForItsRecord}.
     */
    boolean isIdleSince(long nanos) {
        return changedAtNanos - nanos < 0
                && pauses == 0
                && !output.isClosed()
                && !output.isWaiting()
                && output.isWritable()
                && !hasMessages();
    }

    private boolean hasMessages() {
        for (MessageSource each : ready) {
            if (each.mayHaveMessages()) {
                return true;
            }
        }
        return !blocked.isEmpty() || withoutMemory != null;
    }

    /**
     * Asks for a turn on the event loop, if a source can deliver. Each state that prevents this ends with another call.
     * During a hold, a source with a message hurries the offered messages instead.
     */
    void schedule() {
        if (onHeldBack != null && hasMessages()) {
            onHeldBack.run();
        } else if (!isScheduled
                && onHeldBack == null
                && hasNext()
                && pauses == 0
                && !output.isWaiting()
                && output.isWritable()) {
            isScheduled = true;
            context.loop.scheduler.add(this);
        }
    }

    @Override
    public int deliverBatch() {
        isScheduled = false;
        // A pause, an offer or a write may have begun while the session waited for this turn. The end of each schedules
        // the session again (OfferedMessagesTest#aTurnThatWasDueBeforeTheOfferSendsNothing).
        if (pauses > 0 || onHeldBack != null || output.isWaiting()) {
            return 0;
        }
        int left = MESSAGES_PER_BATCH;
        while (left > 0 && output.isWritable()) {
            MessageSource next = next(room() > 0);
            if (next == null) {
                break;
            }
            left -= next.deliver(left);
            // A write to the outlet can end the session, which has then emptied these queues.
            if (!output.isClosed()) {
                reschedule(next);
            }
        }
        int delivered = MESSAGES_PER_BATCH - left;
        // One write records all messages of the batch.
        if (output.isWaiting()) {
            output.record(window::dropExpired, this::afterOutput);
        }
        if (delivered > 0) {
            noteChange();
            output.flush();
        }
        afterOutput();
        return delivered;
    }

    /**
     * The room in the window for messages of light queues. It includes the places that are about to become free, for
     * which a message can be {@link RecordedAhead}. Retained messages and groups cannot do that. While one of them
     * waits, the light queues would take each place before it is free, so they get only the real room.
     * See {@code RecordedAheadTest#retainedMessagesGetAPlaceBesideABacklog}.
     */
    int room() {
        int room = window.room();
        if (room > 0) {
            return room;
        }
        int ahead = window.roomAhead();
        return ahead > 0 && blocked.stream().allMatch(MessageSource::recordsAhead) ? ahead : 0;
    }

    private void afterOutput() {
        window.proceedAhead();
        schedule();
        onOutput.run();
    }

    @Override
    public SessionOwner owner() {
        return context.owner;
    }

    void close() {
        ready.clear();
        blocked.clear();
        withoutMemory = null;
    }

    /**
     * Puts a source into the queue of the ready ones. A source that waits for the window moves there too, because its
     * new messages may have QoS 0. See {@code BrokerMergeTest#aMessageOfQos0WakesAMergeThatWaitsForTheWindow}.
     *
     * @return false if the source is ready already
     */
    private boolean add(MessageSource source) {
        if (source.scheduled && !(source.stopReason == StopReason.WINDOW_FULL && blocked.remove(source))) {
            return false;
        }
        source.scheduled = true;
        ready.add(source);
        return true;
    }

    /** Schedules a source again after it has delivered, unless it is idle. */
    private void reschedule(MessageSource source) {
        if (source.stopReason == StopReason.YIELDED) {
            add(source);
        } else if (source.stopReason == StopReason.WINDOW_FULL && !source.scheduled) {
            // A source that has got news during its own turn is among the ready ones, and must not be in both queues.
            source.scheduled = true;
            if (!isWindowFull) {
                isWindowFull = true;
                context.meters.windowsFull.increment();
            }
            blocked.add(source);
        } else if (source.stopReason == StopReason.MEMORY_FULL) {
            withoutMemory = source;
        }
    }

    private boolean hasNext() {
        return !ready.isEmpty() || (!blocked.isEmpty() && room() > 0);
    }

    /** Removes and returns the next source. Ready and blocked sources alternate while the window has room. */
    private @Nullable MessageSource next(boolean windowHasRoom) {
        boolean fromBlocked = !blocked.isEmpty() && windowHasRoom && (preferBlocked || ready.isEmpty());
        preferBlocked = !fromBlocked;
        isWindowFull &= !windowHasRoom;
        MessageSource next = fromBlocked ? blocked.poll() : ready.poll();
        if (next != null) {
            next.scheduled = false;
        }
        return next;
    }
}
