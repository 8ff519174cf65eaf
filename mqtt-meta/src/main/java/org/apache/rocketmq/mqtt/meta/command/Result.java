// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Command}. */
public sealed interface Result {

    Done DONE = new Done();

    /** Clients see it as a quota. */
    Refused DISK_FULL = new Refused("the disk of the metadata is full (expected: try again when it has room)");

    record Done() implements Result {}

    /** @param dueWills see {@link SessionStore.Granted} */
    record Claimed(SessionStore.Claimed outcome, List<Long> dueWills, boolean addsRoutes) implements Result {
        public Claimed(SessionStore.Claimed outcome, List<Long> dueWills) {
            this(outcome, dueWills, false);
        }

        /** The filters that have got a route to the node with this claim. Sorted, because each takes a revision. */
        public List<TopicFilter> routes() {
            List<TopicFilter> filters = new ArrayList<>();
            if (addsRoutes) {
                filters.addAll(outcome.state().subscriptions().keySet());
                filters.removeIf(filter -> filter.isShared() || ReplayFilter.isOne(filter.value()));
                filters.sort(null);
            }
            return filters;
        }

        public Claimed(SessionStore.Claimed outcome) {
            this(outcome, List.of());
        }
    }

    /** Like {@link Claimed}, but the state lacks what {@link Query.ReadParts} returns. */
    record ClaimedInParts(SessionStore.Claimed outcome, long parts, List<Long> dueWills) implements Result {

        public ClaimedInParts(SessionStore.Claimed outcome, long parts) {
            this(outcome, parts, List.of());
        }
    }

    /** Nothing changed, because the client id belongs to another user. The parts are as in {@link #ofClaim}. */
    record Occupied(SessionStore.Occupied session, long parts) implements Result {}

    static Result ofClaim(SessionStore.Claimed outcome, long parts) {
        return ofClaim(outcome, parts, List.of());
    }

    /** @param parts 0 if the state is complete */
    static Result ofClaim(SessionStore.Claimed outcome, long parts, List<Long> dueWills) {
        return parts == 0 ? new Claimed(outcome, dueWills) : new ClaimedInParts(outcome, parts, dueWills);
    }

    /** @param sessions number of deleted sessions, or retained messages; if it is the requested maximum, there may be more */
    record Expired(int sessions) implements Result {}

    /** @param isAsExpected whether all values were as expected, and the change was made */
    record Compared(boolean isAsExpected) implements Result {}

    /** @param due will that the node must publish; null if there is none, or another node is responsible for it */
    record Ended(SessionStore.@Nullable DueWill due) implements Result {}

    /**
     * @param revision revision of the message; 0 if the topic has a later one and nothing changed
     * @param followsOther whether it replaces the message of another writer, which may not be stored yet
     */
    record Retained(long revision, boolean followsOther) implements Result {
        public Retained(long revision) {
            this(revision, false);
        }
    }

    /** Nothing changed, because the retained message of a service yields to the last write of its topic. */
    record Yielded(Precedence.Rival rival) implements Result {}

    /** Nothing changed, because another process with a valid lease has the node name. Its address may be empty. */
    record NameTaken(String peerAddress) implements Result {}

    /** Rows of dead nodes, deleted sessions or a summary are left for later entries. A node with such rows has not joined. */
    record StillEnding() implements Result {}

    /** Nothing changed, because the session is parked, was unparked a moment ago, or awaits its will to change its partition. */
    record Moving() implements Result {
        /** An unparked session has this time for the packets that came with its ticket, such as a DISCONNECT. */
        public static final long ARRIVAL_MILLIS = 150;
    }

    /** All changes were made, except {@link SessionChange.Taken} for these packet ids. */
    record NotTaken(List<Integer> packetIds) implements Result {}

    /** All writes of a {@link Command.WriteProgress} were made, except those with these indexes. */
    record NotWritten(List<Integer> indexes) implements Result {}

    /** Nothing changed. The reason is stored with the reply, so all members must create the same text. */
    record Refused(String why) implements Result {}

    /** Nothing changed but the record of refusals. Each command that creates something for a user may return this. */
    record OverQuota(Quotas.Refused refused) implements Result {}

    /** In the order of the demands of {@link Command.ShareRates}. */
    record Shares(List<Long> shares) implements Result {}

    /** See {@link OpenConnections#takeEnded}. */
    record EndedConnections(List<OpenConnections.Ended> connections) implements Result {}

    /** Where {@link Command.RemoveTenant} continues: in which range of rows, and at which key. */
    record Remaining(int range, Payload key) implements Result {
        public static final Remaining ALL = new Remaining(0, Payload.EMPTY);
    }

    /** What a partition knows after {@link Command.Divide}, and its latest epoch. */
    record Divided(int groups, boolean isSettled, long epoch) implements Result {}

    /**
     * Nothing changed, because another partition is the home of the client or topic.
     *
     * @param epoch the latest of this partition
     * @param session null if this partition has none
     */
    record Elsewhere(int groups, long epoch, @Nullable AbsentSession session) implements Result {}

    /** The home of a client makes no claim until {@link Command.SettleSession}: an earlier partition may have the session. */
    record Awaited(long token) implements Result {}

    /**
     * The home has a session or retained message, or a later state of it.
     *
     * @param number see {@link PartitionBookmarks#COPIES}
     */
    record Copied(int home, long number) implements Result {}

    /** The messages that have left their shared groups, and may not be in the client's session yet. */
    record Held(List<SessionChange> taken) implements Result {}
}
