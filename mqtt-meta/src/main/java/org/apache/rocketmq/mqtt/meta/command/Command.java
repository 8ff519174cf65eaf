// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;

/**
 * A change of the metadata. Its {@link Result} is {@link Result.Done} unless stated otherwise.
 *
 * <p>A command with a node name is refused unless the metadata client that joined the node last sends it. So a delayed
 * command of an earlier run cannot affect the current one.
 */
public sealed interface Command {

    /**
     * Returns {@link Result.Claimed}, {@link Result.Occupied} or {@link Result.Moving}; refused without a lease.
     * Also stores the start positions of new queues.
     *
     * @param clean whether a stored session is deleted first
     * @param expirySeconds as in {@link ClaimRequest}. Null if the gateway does not know MQTT 5.0: then a
     *     clean claim stores no session, any other keeps it for the longest time, and the result has no parts of 5.0
     * @param holder null for operators and groups, and in log entries from before holders were stored
     * @param approvedEpoch see {@link SessionStore#claim}
     */
    record ClaimSession(
            ClientId client,
            String node,
            boolean clean,
            @Nullable Will will,
            Map<QueueName, StartPoint> positions,
            @Nullable Long expirySeconds,
            @Nullable Person holder,
            long approvedEpoch)
            implements Command {

        public ClaimSession(
                ClientId client,
                String node,
                boolean clean,
                @Nullable Will will,
                Map<QueueName, StartPoint> positions,
                @Nullable Long expirySeconds) {
            this(client, node, clean, will, positions, expirySeconds, null, SessionStore.NO_EPOCH);
        }

        public ClaimSession by(Person person, long approved) {
            return new ClaimSession(client, node, clean, will, positions, expirySeconds, person, approved);
        }
    }

    /**
     * Refused if the claim is clean, was released or fenced, or ended with its node. Returns {@link Result.NotTaken} if
     * messages of shared groups were not taken.
     */
    record WriteSession(Claim claim, List<SessionChange> changes) implements Command {}

    /** Writes of several sessions, which are stored together. Returns {@link Result.NotWritten} if some are refused. */
    record WriteProgress(List<WriteSession> writes) implements Command {

        public WriteProgress {
            for (WriteSession write : writes) {
                if (!isProgress(write.changes())) {
                    throw new IllegalArgumentException("changes of " + write.claim() + " (expected: only progress)");
                }
            }
        }

        /** Whether the changes affect neither routes nor other sessions, and contain no message. */
        public static boolean isProgress(List<SessionChange> changes) {
            for (SessionChange change : changes) {
                if (!(change instanceof SessionChange.Moved
                        || change instanceof SessionChange.SentAhead
                        || change instanceof SessionChange.SawEntry
                        || change instanceof SessionChange.Released
                        || change instanceof SessionChange.Completed
                        || change instanceof SessionChange.Received
                        || change instanceof SessionChange.Forgotten
                        || (change instanceof SessionChange.Sent sent
                                && sent.delivery().source() instanceof Delivery.Queued))) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * A {@link WriteSession} with new subscriptions. Unless it is refused, it also has the effect of {@link AddRoutes}
     * for the node of the claim.
     */
    record Subscribe(Claim claim, List<SessionChange> changes, List<TopicFilter> routes) implements Command {}

    /** Has no effect unless the claim is the client's current one. */
    record ReleaseSession(Claim claim, List<SessionChange> last) implements Command {}

    /** Ends the client's current claim, and makes its will due to the node. Returns {@link Result.Ended}. */
    record EndSession(String node, Claim claim, List<SessionChange> last) implements Command {}

    /** A claim that does not wait for a moving connection any longer. */
    record OvertakeSession(ClaimSession claim) implements Command {}

    /** A claim that does not count as the return of a drained client. */
    record ClaimForOperator(ClaimSession claim) implements Command {}

    /** Refused unless the claim is live, or already parked with this seal. */
    record ParkSession(Claim claim, List<SessionChange> last, Payload seal, long patienceMillis) implements Command {}

    /** Parks a session whose changes need several commands. The claim stays live until the last. */
    record ParkStep(ParkSession park, boolean isFirst, boolean isLast) implements Command {}

    /**
     * Returns {@link Result.Claimed}, or {@link Result.Compared} if the claim is not parked with this seal.
     *
     * @param attempt differs for all such commands of a run of the node
     */
    record UnparkSession(String node, Claim parked, Payload seal, long attempt) implements Command {}

    /** Ends the claim that an {@link UnparkSession} may have made, whose result did not reach its caller. */
    record AbandonUnpark(String node, ClientId client, long attempt) implements Command {}

    /** Marks a live claim as drained. Has no effect on other claims. */
    record DelayWill(Claim claim, long millis) implements Command {}

    /** Deletes the will of a claim, whether that is live, waits for its delay or is due, unless it may be retained already. */
    record DiscardWill(Claim claim) implements Command {}

    /**
     * Changes the stored session of a client without a connection, if that is still its last claim, and the position in a queue is
     * as expected. The result is {@link Result.Compared}.
     *
     * @param last with the epoch of the CONNECT
     * @param expected empty if the session must have no such position
     */
    record ChangeAbsentSession(Claim last, QueueName guard, StartPoint expected, List<SessionChange> changes)
            implements Command {}

    /** A node has failed to store a will that is due to it. If the client is connected to another node, that one gets it. */
    record PassWill(String node, Claim claim) implements Command {}

    /** The due will of a claim was stored as a message. */
    record WillPublished(Claim claim) implements Command {}

    /** See {@link OpenConnections#add}. */
    record AddConnections(List<OpenConnections.Opened> connections) implements Command {}

    record RemoveConnections(List<Long> epochs) implements Command {}

    /** Returns {@link Result.EndedConnections}. */
    record TakeEndedConnections() implements Command {}

    /** Sets or (with an empty payload) removes a retained message without a check. Not sent any more. */
    record PutRetained(Message message) implements Command {}

    /**
     * Sets or (with an empty payload) removes a retained message. Refused if its claim is fenced. A message of a
     * backend service without a revision has no effect if the topic has, or had, a later message.
     *
     * @param node node to which a will is due
     * @param atMillis creation time: by the clock of the broker for backend messages, otherwise by that of the gateway
     * @param numbered whether the message gets a revision; then the result is {@link Result.Retained}
     * @param precedence null before format 5. With it, the stored message of a service gets a revision too
     */
    record Retain(
            String node,
            Message message,
            long atMillis,
            Origin origin,
            boolean numbered,
            @Nullable Precedence precedence)
            implements Command {
        public Retain(String node, Message message, long atMillis, Origin origin, boolean numbered) {
            this(node, message, atMillis, origin, numbered, null);
        }

        public Retain {
            // an encoded command contains the time of a backend message once
            origin = origin instanceof Origin.Backend ? new Origin.Backend(atMillis, !numbered) : origin;
        }

        /** Null for a message of a backend service. */
        public @Nullable Claim claim() {
            if (origin instanceof Origin.Published published) {
                return published.claim();
            }
            return origin instanceof Origin.OfWill will ? will.claim() : null;
        }
    }

    /** Sets or (with a negative value) removes bookmarks without a check. Not sent any more. */
    record SaveBookmarks(Map<String, Long> bookmarks) implements Command {}

    /** Sets or (with a negative value) removes bookmarks. Refused if this run of the node does not hold the duty. */
    record SaveOfDuty(String node, long incarnation, String duty, Map<String, Long> bookmarks) implements Command {}

    /** Changes bookmarks if others have the expected values (negative: none). Returns {@link Result.Compared}. */
    record SaveBookmarksIf(Map<String, Long> expected, Map<String, Long> bookmarks) implements Command {}

    /** See {@link AccessStore#write}. Returns {@link Result.Compared}. */
    record WriteAccess(String kind, List<AccessStore.Edit> edits) implements Command {}

    /** See {@link Timetable#add}. */
    record AddTimed(String timetable, Timetable.Entry entry, Timetable.Quota quota) implements Command {}

    /** Returns {@link Result.Compared}: whether the entry was waiting. */
    record CancelTimed(String timetable, String id) implements Command {}

    /** Returns {@link Result.NotTaken} with the indexes of the ids that are gone. Refused without the timetable's duty. */
    record BeginTimed(String node, long incarnation, String timetable, List<String> ids) implements Command {}

    record FinishTimed(String timetable, String id) implements Command {}

    /** A node has subscribers to these filters. The node itself counts them. */
    record AddRoutes(String node, List<TopicFilter> filters) implements Command {}

    record RemoveRoutes(String node, List<TopicFilter> filters) implements Command {}

    /**
     * A node starts a run. The routes and claims of its earlier run end, and its due wills are due to the new run. If
     * repeated with the same incarnation, only renews the lease. Must be repeated after {@link Result.StillEnding}.
     *
     * @param incarnation identifies the run of the node; must be new after a refused {@link RenewNode}
     * @param peerAddress address for connections from other nodes; empty if there are none
     * @param gone address of an earlier process that has stopped. If a process at another address holds the name, the
     *     result is {@link Result.NameTaken}. Null takes the name from any process
     * @param features names of the features that the node supports
     */
    record JoinNode(
            String node,
            long incarnation,
            String peerAddress,
            @Nullable String gone,
            Set<String> features) implements Command {

        /** As gateways without features join. */
        public JoinNode(String node, long incarnation, String peerAddress, @Nullable String gone) {
            this(node, incarnation, peerAddress, gone, Set.of());
        }
    }

    /** Renews the lease of a node. Refused if the node has no lease in this incarnation; then it must join again. */
    record RenewNode(String node, long incarnation) implements Command {}

    /**
     * Adds to the features with which a run has joined. Unlike a second {@link JoinNode}, it is refused if the run has
     * ended. Only members with format 7 know it.
     */
    record AddFeatures(String node, long incarnation, Set<String> features) implements Command {}

    /** Removes a node that stops, like a dead one. Has no effect if the node has no lease in this incarnation. */
    record LeaveNode(String node, long incarnation) implements Command {}

    /** A node takes a duty. Refused if another node holds it. Ends with the run of the node. */
    record TakeDuty(String node, long incarnation, String duty) implements Command {}

    /** Has no effect if the node does not hold the duty in this incarnation. */
    record ReleaseDuty(String node, long incarnation, String duty) implements Command {}

    /**
     * Removes the nodes that were not renewed since the deadline. Their wills are due to live or later nodes. Must be
     * repeated after {@link Result.StillEnding}.
     */
    record ExpireNodes(long deadlineMillis) implements Command {}

    /** Deletes stored sessions that were disconnected before the given time. Returns {@link Result.Expired}. */
    record ExpireSessions(long disconnectedBeforeMillis, int most) implements Command {}

    /**
     * Tells how far the clock of the state is behind the system clock, because it stands still without a leader. The leader
     * adds it to the end of an entry. There it takes effect before the other commands, and has no result.
     */
    record SetClockLag(long millis) implements Command {
        /** The leader adds this, so that a correct time of a gateway does not seem to be in the future. */
        public static final long MARGIN_MILLIS = 100;
    }

    /**
     * Tells that the state continues from a backup, which was made in a term of Raft. The leader adds it to its first
     * entries like {@link SetClockLag}. It takes effect once for each term.
     */
    record Restored(long backupTerm) implements Command {}

    /** While disks are full, the leader adds it to each entry like {@link SetClockLag}. New data then gets {@link Result#DISK_FULL}. */
    record RefuseGrowth() implements Command {}

    /**
     * Counts the shapes of the next filters of a {@linkplain RouteShapes branch}. Returns {@link Result.StillEnding} until the
     * branch has its summary, which it then keeps.
     */
    record SummarizeRoutes(String group) implements Command {}

    /** @param limit null removes it */
    record SetQuota(String user, QuotaKind kind, @Nullable Long limit) implements Command {}

    /** {@code Quotas.reserve}, or {@code Quotas.adopt} if the thing is in use. */
    record Reserve(QuotaKind kind, String thing, ClientId client, boolean isInUse) implements Command {}

    record EndReplay(String filter, ClientId client) implements Command {}

    /** {@code Quotas.share}. Returns {@link Result.Shares}. */
    record ShareRates(String node, List<Quotas.Demand> demands) implements Command {}

    /**
     * Removes the next rows of a tenant that is being deleted. Returns {@link Result.Remaining} until none is left.
     *
     * @param from {@link Result.Remaining#ALL}, or the result of the command before
     */
    record RemoveTenant(String node, Tenant tenant, Result.Remaining from) implements Command {}

    /** Sets the maximum ages of all retained messages. Returns {@link Result.Compared}: whether they are the same as before. */
    record LimitRetained(FilterLimits maxAge) implements Command {}

    /** Deletes some retained messages that are older than their maximum age. Returns {@link Result.Expired} with their number. */
    record ExpireRetained() implements Command {}

    /**
     * Tells a partition its number, and how many partitions there are at least. From then on it begins no session and retains no
     * message whose {@linkplain Homes home} is another partition. Returns {@link Result.Divided}. With one partition, it only asks.
     *
     * @param isSettled whether the partition has all its retained messages, and has or awaits each of its sessions
     * @param epoch the later epochs of the partition are higher
     */
    record Divide(int number, int groups, boolean isSettled, long epoch) implements Command {}

    /**
     * Begins to move a session without a claim. Its home returns {@link Result.Awaited}, unless it knows that no earlier
     * partition has the session. Another partition returns {@link Result.Elsewhere}, unless it must keep the session.
     */
    record LocateSession(ClientId client) implements Command {}

    /** Copies a session to its home. Returns {@link Result.Copied} if the home awaits it with this token. */
    record CopySession(ClientId client, long token, AbsentSession session) implements Command {}

    /** Deletes a session of which its home has a copy. */
    record DropSession(ClientId client, long epoch, Result.Copied copy) implements Command {}

    /**
     * Deletes a session and its will after a restore, because a later partition has a later state. A session that is just
     * moving stays.
     *
     * @param epoch of the last CONNECT that the later partition knows
     */
    record DiscardSession(ClientId client, long epoch, Result.Copied copy) implements Command {}

    /** No earlier partition has a session of this home. Returns {@link Result.StillEnding} until all tokens are deleted. */
    record ForgetAwaited() implements Command {}

    /** How a node with further partitions joins each. Refused if the partition has other {@link PartitionBookmarks} by now. */
    record JoinGroup(JoinNode join, long id, long restoredAt) implements Command {}

    /**
     * Tells the home of a client that no earlier partition has its session any longer.
     *
     * @param epoch the highest of these partitions
     */
    record SettleSession(ClientId client, long token, long epoch) implements Command {}

    /**
     * Moves messages out of shared groups for a claim of another partition, and keeps them until {@link ForgetTaken}.
     * Returns {@link Result.Held}. Refused after a later claim of the client has sent a command.
     *
     * @param taken of the type {@link SessionChange.Taken}; none only fences earlier claims
     */
    record HoldTaken(Claim claim, List<SessionChange> taken) implements Command {}

    /** The session has the messages of {@link HoldTaken}. Refused like that. */
    record ForgetTaken(Claim claim) implements Command {}

    /** The home keeps what it knows of the topic, and returns {@link Result.Copied}; others return {@link Result.Elsewhere}. */
    record CopyRetained(LeavingRetained retained) implements Command {}

    /** Deletes a retained message or removal of which its home has a copy. */
    record DropRetained(TopicName topic, Result.Copied copy) implements Command {}
}
