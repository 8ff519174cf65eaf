// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/**
 * Stores the changes of one session, in their order.
 *
 * <p>Queue positions and messages of QoS 1 are written by the {@link CommitTimer}, so a crash may cause duplicates at
 * QoS 1. Subscriptions and packet ids of QoS 2 must be stored before they take effect: the caller uses {@link #flush}
 * and waits.
 *
 * <p>Event loop only; ends with the session.
 */
public interface SessionWriter {

    /** For clean sessions: writes nothing, and each flush is complete at once. */
    @SuppressWarnings("ClassInitializationDeadlock") // only this field initializes that class
    SessionWriter NONE = CleanSessionWriter.INSTANCE;

    /** How far a session has read one light queue at one broker. Event loop only. */
    interface QueueProgress {

        QueueName queue();

        String broker();

        /** Log position behind the last message that was sent; -1 while nothing was sent. */
        long sentUpTo();

        /** Log positions, at or after the position, of messages that were sent. Ascending; at most about 2,000. */
        default List<Long> sentAhead() {
            return List.of();
        }
    }

    /** Whether the session outlasts its connection; false only for {@link #NONE}. */
    boolean isStored();

    /** Writes a change with the next commit. */
    void add(SessionChange change);

    /** The session starts to read its direct queue or its retry queue, which belong to no filter. */
    void queueStarted(QueueName queue, StartPoint from);

    void progressed(QueueProgress progress);

    /**
     * Writes how far retained messages were sent with the next commit.
     *
     * @param isFirst whether the session has no position of this name at present
     */
    default void retainedProgressed(QueueName name, RetainedPosition position, boolean isFirst) {}

    default void retainedEnded(QueueName name) {}

    /**
     * Writes after the tasks that wait on the event loop, so that the packets of one read share a write. Completes on the
     * event loop when all changes so far are stored; fails if the session ends before.
     */
    CompletionStage<Void> flush();

    /**
     * Runs the callback on the event loop when all changes so far are stored. It does not run if the session ends
     * before.
     */
    void flush(Runnable onStored);

    /**
     * Whether a message that was written as {@link SessionChange.Taken} belongs to this session now. To be called once,
     * when the change is stored.
     */
    boolean wasTaken(int packetId);

    /**
     * Stops writing. To be called once.
     *
     * @return all changes that may not be stored, for the client's next connection
     */
    List<SessionChange> close();
}
