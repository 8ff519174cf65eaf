// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.internal.topic.ReservedKeys;
import org.apache.rocketmq.mqtt.common.internal.topic.RestoredKeys;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Command.ClaimSession;
import org.apache.rocketmq.mqtt.meta.command.Command.EndSession;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.DueWillRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.SessionRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Transit;
import org.jspecify.annotations.Nullable;

/** Changes the claims and stored sessions in a transaction, together with their routes. */
record SessionRows(
        StateTransaction transaction,
        RouteRows routes,
        DueWillRows wills,
        ClaimRows claims,
        SessionStateRows states,
        CountedThings counted,
        RecentLateEnds lateEnds) {

    enum Claimer {
        CLIENT,
        CLIENT_THAT_HAS_WAITED,
        OPERATOR
    }

    /** @param knowsSentAhead whether the node can read what was sent ahead, and keeps it up to date */
    Result claim(ClaimSession command, Claimer claimer, boolean knowsSentAhead) {
        ClientId client = command.client();
        String node = command.node();
        ClaimRow before = claims.latest(client);
        if (before != null && before.isMoving(transaction.nowMillis) && claimer != Claimer.CLIENT_THAT_HAS_WAITED) {
            return new Result.Moving();
        }
        Result occupied = before == null ? null : occupied(command, before);
        if (occupied != null) {
            return occupied;
        }
        if (command.approvedEpoch() == SessionStore.OWN_SESSION
                && (before == null || before.hasExpired(transaction.nowMillis) || !isSameLogin(command, before))) {
            return new Result.Occupied(SessionStore.Occupied.unused(client), 0);
        }

        long expirySeconds = expiryOf(command);
        boolean isResumed = before != null
                && !before.clean()
                && !command.clean()
                && before.expirySeconds() != 0 // otherwise the session ends with the connection that is taken over
                && !before.hasExpired(transaction.nowMillis);
        boolean stores = expirySeconds != 0 || isResumed;
        if (transaction.refusesGrowth && stores && command.holder() != null && (before == null || before.clean())) {
            return Result.DISK_FULL;
        }
        Result overQuota = counted.refusalOfClaim(command, stores, before);
        if (overQuota != null) {
            return overQuota;
        }
        Claim claim = new Claim(client, transaction.head.nextEpoch());
        routes.setClient(client, node, true);
        DueWill overtaken =
                before == null ? null : overtake(client, before, node, isResumed, claimer != Claimer.OPERATOR);
        SessionState state = SessionState.EMPTY;
        long parts = 0;
        if (before != null && isResumed) {
            SessionRow stored = states.resume(client, command.positions(), knowsSentAhead);
            state = afterRestore(client, before, stored.state());
            parts = stored.parts();
        } else {
            if (before != null) {
                deleteSession(client, before); // [MQTT-3.1.2-6]
            }
            if (stores) {
                transaction.head.sessions++;
                state = state.withMissing(command.positions());
                states.create(client, state);
            }
        }
        transaction.head.claims++;
        ClaimRow row = new ClaimRow(
                claim.epoch(),
                !stores,
                0,
                node,
                command.will(),
                stores ? expirySeconds : ClaimRequest.LONGEST,
                null,
                0,
                before != null && isResumed && command.holder() == null ? before.holder() : command.holder());
        claims.put(client, row);
        counted.claimChanged(client, row, command.holder() != null);
        ClaimRow open = before != null && isUnreleased(before) ? before : null;
        String previous = open == null || node.equals(open.unreleasedAt()) ? null : open.unreleasedAt();
        long fenced = open == null ? 0 : open.epoch();
        Claimed claimed =
                new Claimed(claim, isResumed, state, overtaken, previous, knowsSentAhead ? fenced : Claimed.UNKNOWN);
        if (isResumed && parts == 0 && command.holder() != null && transaction.head.uses(Feature.FORMAT_5)) {
            return withRoutes(claimed, wills.of(client), node);
        }
        return Result.ofClaim(
                command.expirySeconds() == null ? PlainParts.of(claimed) : claimed, parts, wills.of(client));
    }

    /** The node would otherwise ask for the routes of the session with a second command. */
    Result withRoutes(Claimed claimed, List<Long> dueWills, String node) {
        Result.Claimed result = new Result.Claimed(claimed, dueWills, true);
        result.routes().forEach(filter -> routes.set(new RouteRow(Kind.FILTER, filter.value(), node, true)));
        return result;
    }

    /**
     * A client may have used the packet ids of a backup since, and a new message would count as a repeat. So reserved keys
     * are dropped, and the others get the mark of {@link RestoredKeys}. Sessions of groups and queues keep notes there.
     */
    SessionState afterRestore(ClientId client, ClaimRow before, SessionState state) {
        if (state.received().isEmpty() || !transaction.isFromBackup(before.epoch())) {
            return state;
        }
        boolean marks =
                transaction.head.uses(Feature.FORMAT_7) && !client.value().startsWith(TopicFilter.SHARED);
        List<SessionChange> changes = new ArrayList<>();
        state.received().forEach((packetId, key) -> {
            if (ReservedKeys.isReserved(key)) {
                changes.add(new SessionChange.Forgotten(packetId));
            } else if (marks) {
                changes.add(new SessionChange.Received(packetId, RestoredKeys.mark(key)));
            }
        });
        states.change(client, changes);
        return state.after(changes);
    }

    /** Gateways of earlier releases expect that a claim names only a node with a lease. */
    private boolean isUnreleased(ClaimRow row) {
        return transaction.head.uses(Feature.FLEETS) ? row.unreleasedAt() != null : claims.isHeld(row);
    }

    /** What another login would lose by a claim; null if nothing. The gateway decides, because it has the rules. */
    private @Nullable Result occupied(ClaimSession command, ClaimRow before) {
        Person holder = before.holder();
        if (command.holder() == null
                || isSameLogin(command, before)
                || command.approvedEpoch() == SessionStore.ANY_EPOCH
                || command.approvedEpoch() == before.epoch()
                || before.hasExpired(transaction.nowMillis)) {
            return null;
        }
        SessionRow stored = before.hasState() ? states.get(command.client()) : new SessionRow(SessionState.EMPTY, 0);
        Will will = holder == null ? null : before.will();
        String node = holder != null && before.clean() && claims.isHeld(before) ? before.node() : null;
        boolean ownsDirectQueue = holder != null && !before.clean();
        if (!ownsDirectQueue
                && node == null
                && will == null
                && !stored.hasParts()
                && stored.state().subscriptions().isEmpty()) {
            return null;
        }
        return new Result.Occupied(
                new SessionStore.Occupied(
                        new Claim(command.client(), before.epoch()), before.holder(), stored.state(), will, node),
                stored.parts());
    }

    private static boolean isSameLogin(ClaimSession command, ClaimRow before) {
        Person next = command.holder();
        Person holder = before.holder();
        return next != null
                && holder != null
                && next.user().equals(holder.user())
                && next.rules().equals(holder.rules());
    }

    private static long expiryOf(ClaimSession command) {
        if (command.expirySeconds() != null) {
            return command.expirySeconds();
        }
        return command.clean() ? 0 : ClaimRequest.LONGEST;
    }

    /** Ends the previous claim of a client because of a new one, and returns its will if it is due now. */
    private @Nullable DueWill overtake(
            ClientId client, ClaimRow before, String claimer, boolean isResumed, boolean hasReturned) {
        String node = before.node();
        if (node == null) {
            claims.deleteKeys(client, before);
        } else if (!claimer.equals(node)) {
            routes.setClient(client, node, false);
        }
        if (before.isConnected()) {
            transaction.head.claims--;
            connections().ended(before);
        }
        if (before.awaitsReturn(transaction.nowMillis)) {
            return hasReturned ? null : makeDue(client, before, claimer, false);
        }
        boolean isWaiting = before.delaysWill() && !before.isWillDue(transaction.nowMillis);
        if (before.will() == null || (isWaiting && isResumed)) { // [MQTT5-3.1.3-9]
            return null;
        }
        return makeDue(client, before, claimer, false);
    }

    /** Makes a node responsible for publishing the will of a claim, which has one. */
    private DueWill makeDue(ClientId client, ClaimRow row, String node, boolean mustTell) {
        DueWill due = new DueWill(
                new Claim(client, row.epoch()), Objects.requireNonNull(row.will()), row.holder(), heldSince(row));
        wills.add(new DueWillRow(node, mustTell, due));
        counted.quotas().publishing(client, Long.toString(row.epoch()), row.user());
        return due;
    }

    /** See {@link DueWill#heldSinceMillis}. The delay that a client has asked for does not count. */
    private long heldSince(ClaimRow row) {
        Will will = row.will();
        if (will == null || !will.retain() || !transaction.head.uses(Feature.FORMAT_5)) {
            return 0;
        }
        long ended = 0;
        if (row.transit() instanceof Transit.Drained drained) {
            ended = drained.sinceMillis();
        } else if (row.isParked()) {
            ended = transaction.systemMillisOf(row.endedAt());
        } else if (row.node() != null) {
            long renewed = NodeRemains.lastRenewal(transaction, row.node());
            ended = renewed == 0 ? 0 : transaction.systemMillisOf(renewed);
        }
        long asked = row.delaysWill()
                ? Math.min(
                                will.delaySeconds(),
                                row.expirySeconds() == ClaimRequest.LONGEST ? Long.MAX_VALUE : row.expirySeconds())
                        * 1_000
                : 0;
        return ended == 0 ? 0 : ended + asked;
    }

    /** @param filters get a route to the node of the claim */
    Result write(Claim claim, List<SessionChange> changes, List<TopicFilter> filters) {
        ClaimRow row = claims.live(claim);
        if (row == null) {
            return new Result.Refused(claim + " is fenced (expected: the client's latest claim, not released)");
        }
        if (row.clean()) {
            return new Result.Refused(claim + " is clean (expected: a claim that stores)");
        }
        String node = Objects.requireNonNull(row.node());
        filters.forEach(filter -> routes.set(new RouteRow(Kind.FILTER, filter.value(), node, true)));
        List<Integer> notTaken = new ArrayList<>(0);
        states.change(claim.client(), takeFromGroups(claim.client(), changes, notTaken));
        counted.sessionChanged(claim.client(), changes);
        return notTaken.isEmpty() ? Result.DONE : new Result.NotTaken(notTaken);
    }

    Result write(Command.WriteProgress command) {
        List<Integer> refused = new ArrayList<>(0);
        for (int i = 0; i < command.writes().size(); i++) {
            Command.WriteSession write = command.writes().get(i);
            ClaimRow row = claims.live(write.claim());
            if (row == null || row.clean()) {
                refused.add(i);
            } else {
                states.addProgress(write.claim().client(), write.changes());
            }
        }
        return refused.isEmpty() ? Result.DONE : new Result.NotWritten(refused);
    }

    /**
     * Moves messages out of the sessions of shared groups. Returns the changes without those of messages that are not
     * there, whose packet ids are added to {@code notTaken}.
     */
    private List<SessionChange> takeFromGroups(ClientId client, List<SessionChange> changes, List<Integer> notTaken) {
        if (changes.stream().noneMatch(SessionChange.Taken.class::isInstance)) {
            return changes;
        }
        List<Delivery> inflight = states.get(client).state().inflight();
        List<SessionChange> possible = new ArrayList<>(changes.size());
        for (SessionChange change : changes) {
            if (!(change instanceof SessionChange.Taken taken)
                    || inflight.contains(taken.delivery()) // the same change was made before
                    || takeFromGroup(taken)) {
                possible.add(change);
            } else {
                notTaken.add(taken.delivery().packetId());
            }
        }
        return possible;
    }

    boolean takeFromGroup(SessionChange.Taken taken) {
        ClientId group = taken.group();
        boolean isThere = claims.live(new Claim(group, taken.epoch())) != null
                && states.get(group).state().inflight().stream()
                        .anyMatch(each -> each.packetId() == taken.groupPacketId()
                                && each.source().equals(taken.delivery().source()));
        if (isThere) {
            states.change(group, List.of(new SessionChange.Completed(taken.groupPacketId())));
        }
        return isThere;
    }

    Result release(Claim claim, List<SessionChange> last) {
        ClaimRow row = claims.live(claim);
        if (row != null) {
            end(claim.client(), row.withoutWill(), last);
        } else if (takesLateChanges(claim)) {
            states.change(claim.client(), last);
        } else {
            keepIfFenced(claim, last);
        }
        return Result.DONE;
    }

    private void keepIfFenced(Claim ended, List<SessionChange> last) {
        ClaimRow next = claims.latest(ended.client());
        if (next != null && next.epoch() > ended.epoch() && !next.clean()) {
            lateEnds.add(ended.epoch(), last);
        }
    }

    /**
     * A node that was taken for dead still knows what its clients have acknowledged. Members of the earlier release would
     * ignore that, and all are upgraded before a feature is in use.
     */
    private boolean takesLateChanges(Claim ended) {
        ClaimRow row = claims.latest(ended.client());
        return row != null
                && row.epoch() == ended.epoch()
                && !row.clean()
                && !row.isParked()
                && transaction.head.uses(Feature.SENT_AHEAD);
    }

    /** Ends a claim and makes its will due to the node at the same time, so that the will is never without an owner. */
    Result end(EndSession command) {
        Claim claim = command.claim();
        ClaimRow row = claims.live(claim);
        if (row == null) {
            keepIfFenced(claim, command.last());
            return new Result.Ended(wills.findReceived(claim.epoch(), command.node()));
        }
        return new Result.Ended(endWithWill(claim.client(), row, command.last(), command.node(), false));
    }

    /** @return the will; null if there is none, or if it waits for its delay */
    @Nullable
    DueWill endWithWill(ClientId client, ClaimRow row, List<SessionChange> last, String node, boolean mustTell) {
        ClaimRow ending = expiring(row, last);
        if (ending.will() == null || ending.delaysWill() || ending.awaitsReturn(transaction.nowMillis)) {
            end(client, ending, last);
            return null;
        }
        DueWill due = makeDue(client, ending, node, mustTell);
        end(client, ending.withoutWill(), last);
        return due;
    }

    /** The row with the expiry that the client chose in its DISCONNECT. */
    private static ClaimRow expiring(ClaimRow row, List<SessionChange> last) {
        long expirySeconds = row.expirySeconds();
        for (SessionChange change : last) {
            if (change instanceof SessionChange.ExpiresAfter chosen) {
                expirySeconds = chosen.seconds();
            }
        }
        return new ClaimRow(
                row.epoch(),
                row.clean(),
                row.endedAt(),
                row.node(),
                row.will(),
                expirySeconds,
                row.transit(),
                row.firstEpoch(),
                row.holder());
    }

    /** Ends all claims of a node like after a connection failure. */
    void endAll(String node, LongFunction<String> newNode) {
        routes.of(node).forEach(route -> endRoute(route, newNode));
    }

    /** Ends a filter of a dead node, or the claim of one of its clients. */
    void endRoute(RouteRow route, LongFunction<String> newNode) {
        String node = route.owner();
        if (route.kind() == Kind.FILTER) {
            routes.set(new RouteRow(Kind.FILTER, route.key(), node, false));
            return;
        }
        ClientId client = new ClientId(route.key());
        ClaimRow row = claims.latest(client);
        if (row == null || !node.equals(row.node())) {
            throw new IllegalStateException("client " + client + " is routed to " + node + " and owned by " + row);
        }
        if (transaction.head.uses(Feature.FLEETS) && !(row.transit() instanceof Transit.Drained)) {
            row = row.with(new Transit.Lapsed(node));
        }
        var _ = endWithWill(client, row, List.of(), newNode.apply(row.epoch()), true);
    }

    /** Does what is due for claims without a node: ends parked ones, publishes delayed wills, deletes expired sessions. */
    void onTime(int most, LongFunction<String> newNode) {
        for (byte[] key : transaction.takeTimed(Keys.BY_CLAIM_TIME, transaction.nowMillis, most)) {
            onTime(new ClientId(Keys.textAfterTime(key, Keys.BY_CLAIM_TIME)), newNode);
        }
    }

    private void onTime(ClientId client, LongFunction<String> newNode) {
        ClaimRow row = claims.latest(client);
        if (row == null || row.isLive()) {
            throw new IllegalStateException("something is due for the ended claim of " + client + ", which is " + row);
        }
        claims.deleteKeys(client, row);
        if (row.isParked()) {
            var _ = endWithWill(client, row, List.of(), newNode.apply(row.epoch()), true);
            return;
        }
        if (row.will() != null && row.isWillDue(transaction.nowMillis)) {
            var _ = makeDue(client, row, newNode.apply(row.epoch()), true);
            row = row.withoutWill();
        }
        if (row.clean() || row.hasExpired(transaction.nowMillis)) {
            deleteSession(client, row);
            keepOnlyWill(client, row);
        } else {
            claims.put(client, row);
        }
    }

    /** @return the number of deleted sessions */
    int expire(long disconnectedBefore, int most, LongFunction<String> newNode) {
        int expired = 0;
        for (byte[] key : transaction.takeTimed(Keys.BY_END, Math.max(0, disconnectedBefore) - 1, Math.max(0, most))) {
            ClientId client = new ClientId(Keys.idleClient(key));
            ClaimRow row = claims.latest(client);
            if (row == null) {
                throw new IllegalStateException("claim of the disconnected client " + client + " is not there");
            }
            claims.deleteKeys(client, row);
            // the delay of a will can be longer than sessions are kept
            if (row.will() != null && !row.awaitsReturn(transaction.nowMillis)) {
                var _ = makeDue(client, row, newNode.apply(row.epoch()), true);
            }
            deleteSession(client, row);
            keepOnlyWill(client, row);
            expired++;
        }
        return expired;
    }

    Result changeAbsent(Command.ChangeAbsentSession command) {
        ClientId client = command.last().client();
        ClaimRow row = claims.latest(client);
        if (row == null
                || row.clean()
                || row.isConnected()
                || row.epochOfConnect() != command.last().epoch()
                || !states.positionIn(client, command.guard()).equals(command.expected())) {
            return new Result.Compared(false);
        }
        states.change(client, command.changes());
        // The next claim would inherit the last changes of a gateway that has lost its lease. They are older than
        // these, and
        // would undo them (AbsentSessionChangeTest#theNextClaimInheritsNoOlderChanges).
        if (row.transit() instanceof Transit.Lapsed) {
            claims.deleteKeys(client, row);
            claims.put(client, row.with(null));
        }
        return new Result.Compared(true);
    }

    Result discardWill(Claim claim) {
        ClaimRow row = claims.latest(claim.client());
        if (row == null || row.epoch() != claim.epoch() || row.will() == null) {
            wills.discard(claim.epoch());
            return Result.DONE;
        }
        if (!row.isLive()) {
            claims.deleteKeys(claim.client(), row);
        }
        if (row.isOnlyWill()) {
            claims.delete(claim.client());
        } else {
            claims.put(claim.client(), row.withoutWill());
        }
        return Result.DONE;
    }

    Result passWill(Command.PassWill command) {
        ClaimRow row = claims.latest(command.claim().client());
        if (row != null && claims.isHeld(row)) {
            wills.pass(command.claim().epoch(), command.node(), Objects.requireNonNull(row.node()));
        }
        return Result.DONE;
    }

    ConnectionRows connections() {
        return new ConnectionRows(transaction, claims);
    }

    boolean isLive(Claim claim) {
        return claims.live(claim) != null;
    }

    /** Ends a live or parked claim. A will in the row waits for its delay. */
    private void end(ClientId client, ClaimRow row, List<SessionChange> last) {
        if (!row.isConnected()) {
            throw new IllegalStateException("claim of " + client + " ends twice: " + row);
        }
        transaction.head.claims--;
        connections().ended(row);
        long expirySeconds = 0;
        if (!row.clean()) {
            states.change(client, last);
            expirySeconds = QueueIds.isSession(client)
                    ? QueueDefinition.keptSeconds(states.get(client).state())
                    : expiring(row, last).expirySeconds();
        }
        ClaimRow ended = row.ended(transaction.nowMillis, expirySeconds);
        counted.claimChanged(client, ended, false);
        if (expirySeconds == 0) {
            deleteSession(client, row);
            keepOnlyWill(client, ended);
        } else {
            claims.put(client, ended);
        }
        if (row.node() != null) {
            routes.setClient(client, row.node(), false);
        }
    }

    /** Deletes an ended claim without a session, unless its will still waits. */
    private void keepOnlyWill(ClientId client, ClaimRow row) {
        if (row.awaitsReturn(transaction.nowMillis)) {
            claims.put(client, row.withoutSession());
        } else {
            claims.delete(client);
        }
    }

    /** Deletes a claim in any state with its session. Its will does not become due. */
    void discard(ClientId client, ClaimRow row) {
        if (row.isParked()) {
            claims.deleteKeys(client, row);
        }
        if (row.isConnected()) {
            end(client, row.withoutWill(), List.of());
        }
        ClaimRow ended = claims.latest(client);
        if (ended != null) {
            claims.deleteKeys(client, ended);
            deleteSession(client, ended);
            claims.delete(client);
        }
    }

    void deleteSession(ClientId client, ClaimRow row) {
        states.deleteIfPresent(client);
        counted.sessionDeleted(client);
        if (!row.clean()) {
            transaction.head.sessions--;
        }
    }
}
