// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of one group on this gateway. Finds the gateway that holds the group's session, or holds it here if there is
 * none, and does so again when that one is gone. Its state belongs to one event loop; the methods may be called by any
 * thread.
 */
public final class LocalGroup implements SharedGroup {

    private static final Logger LOG = LoggerFactory.getLogger(LocalGroup.class);
    private static final long FIRST_RETRY_MILLIS = 250;
    /**
     * Limits how often two gateways without a connection between them take a group from each other. Shorter than a
     * SUBSCRIBE waits, so that none fails when the connection works again.
     */
    private static final long LAST_RETRY_MILLIS = 2_000;

    /** A group that is lost after this time is searched with the first pause again. */
    private static final long STABLE_MILLIS = 8_000;

    private final GroupPeers peers;

    private final Consumer<LocalGroup> onUse;
    private final Consumer<LocalGroup> onEndOfUse;
    private final GroupName name;
    private final GroupServices loop;
    private final @Nullable QueueFactory ofQueue;
    private final Map<GroupMember, Membership> members = new LinkedHashMap<>();
    /** The members that have not left, for any thread. */
    private final Map<GroupMember, Membership> known = new ConcurrentHashMap<>();

    /** Null while the group is searched. */
    private volatile @Nullable GroupConnection connection;

    private boolean searching;
    /** Whether other gateways have been asked and not all have answered. Not while the search is paused. */
    private boolean asking;

    /** Another gateway has begun to search meanwhile, and takes the group if this one does not have it yet. */
    private boolean mustSearchAgain;

    private boolean closed;
    private long retryMillis = FIRST_RETRY_MILLIS;
    private long connectedAt;

    /**
     * @param ofQueue null for a shared subscription
     * @param onUse called when other gateways begin to need the group
     * @param onEndOfUse called when they stop to need it, and when a member leaves
     */
    LocalGroup(
            GroupName name,
            GroupServices loop,
            GroupPeers peers,
            @Nullable QueueFactory ofQueue,
            Consumer<LocalGroup> onUse,
            Consumer<LocalGroup> onEndOfUse) {
        this.peers = peers;
        this.ofQueue = ofQueue;
        this.onUse = onUse;
        this.onEndOfUse = onEndOfUse;
        this.name = name;
        this.loop = loop;
    }

    GroupName name() {
        return name;
    }

    /** Empty if another gateway holds the group. Safe for any thread. */
    Optional<GroupStatus> status() {
        return connection instanceof GroupHolder held ? Optional.of(held.status()) : Optional.empty();
    }

    /** See {@link GroupHolder#describe}. Empty if another gateway holds the group. */
    CompletionStage<Optional<LocalSubscriptions.Group>> describe() {
        return CompletableFuture.supplyAsync(
                () -> connection instanceof GroupHolder held ? held.describe() : Optional.empty(), loop.executor());
    }

    CompletionStage<List<GroupMember>> members() {
        CompletableFuture<List<GroupMember>> all = new CompletableFuture<>();
        run(() -> all.complete(List.copyOf(members.keySet())));
        return all;
    }

    private void run(Runnable task) {
        PortCall.execute(loop.executor(), task);
    }

    /** Completes, on any thread, when the member gets all messages that are stored from now on. */
    public CompletionStage<Void> join(GroupMember member, OrderBy order) {
        Membership joining = new Membership(member, order);
        known.put(member, joining);
        run(() -> {
            members.put(member, joining);
            if (connection != null) {
                joining.join(connection);
            } else if (!searching) {
                search();
            }
        });
        return joining.joined;
    }

    private void search() {
        // The group was closed during the pause, and new members may have opened it again on this gateway. A search is
        // a list without members, so the holder would drop these new members, and give their messages to others.
        // (GroupMoveTest#aGroupThatWasClosedDuringItsSearchDoesNotTakeMessagesFromLaterMembers)
        if (closed) {
            return;
        }
        searching = true;
        asking = true;
        mustSearchAgain = false;
        CompletionStage<Void> _ = peers.findHolder(name)
                .thenAccept(found -> run(() -> {
                    asking = false;
                    boolean isNeeded = !closed && !members.isEmpty();
                    // The requests of closed clients must not take back a queue that this gateway has just given up.
                    boolean mayTake = !found.isOpen()
                            && !mustSearchAgain
                            && !loop.ports().nodes().isEmptyRun();
                    if (isNeeded && found.holder() == null && !mayTake) {
                        searchAfter(GroupAnswer.WAIT_MILLIS);
                        return;
                    }
                    searching = false;
                    if (isNeeded) {
                        connect(found.holder());
                    }
                }));
    }

    private void searchAfter(long millis) {
        Timers.after(loop.executor(), millis, this::search);
    }

    /** @param node the gateway that holds the group; null if none does */
    private void connect(@Nullable String node) {
        GroupConnection started = node == null
                ? new GroupHolder(name, loop, peers, ofQueue, this::usedElsewhere, this::lost)
                : new RemoteGroup(name, node, loop, peers, this::lost);
        LOG.debug("group={} held by {}", name, node == null ? "this gateway" : node);
        connection = started;
        connectedAt = loop.nanoTime();
        started.start();
        List.copyOf(members.values()).forEach(each -> each.join(started));
    }

    /** The group must not be closed while other gateways have members, or members move. */
    private void usedElsewhere(boolean isUsed) {
        if (isUsed) {
            onUse.accept(this);
        } else {
            onEndOfUse.accept(this);
        }
    }

    private void lost() {
        LOG.debug("group={} lost", name);
        // The members tell the next holder which messages they keep, so that it does not repeat them.
        // (OtherGatewayTest#tellsTheNextHolderWhatAMemberKeeps)
        if (connection != null && !name.isQueue()) {
            Map<GroupMember, List<GroupConnection.Notice>> unconfirmed =
                    connection.unconfirmed().stream().collect(Collectors.groupingBy(GroupConnection.Notice::member));
            members.forEach((member, each) -> each.awaitNextHolder(unconfirmed.getOrDefault(member, List.of())));
        } else {
            members.values().forEach(Membership::disconnect);
        }
        connection = null;
        searching = true;
        long connectedMillis = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - connectedAt);
        retryMillis =
                connectedMillis > STABLE_MILLIS ? FIRST_RETRY_MILLIS : Math.min(2 * retryMillis, LAST_RETRY_MILLIS);
        searchAfter(retryMillis);
    }

    private void with(GroupMember member, Consumer<Membership> task) {
        run(() -> {
            Membership membership = members.get(member);
            if (membership != null) {
                task.accept(membership);
            }
        });
    }

    private void tell(GroupMember member, Consumer<GroupConnection> call) {
        with(member, membership -> membership.tell(call));
    }

    @Override
    public void done(GroupMember member, Delivery.Queued message) {
        tell(member, group -> group.done(member, message));
    }

    @Override
    public void returned(GroupMember member, Delivery.Queued message, Reason reason) {
        tell(member, group -> group.returned(member, message, reason));
    }

    @Override
    public void keeps(GroupMember member, Kept kept) {
        if (!kept.messages().isEmpty()) {
            tell(member, group -> group.keeps(member, kept));
        }
    }

    @Override
    public void stop(GroupMember member) {
        with(member, membership -> membership.setStopped(true));
    }

    @Override
    public void start(GroupMember member) {
        with(member, membership -> membership.setStopped(false));
    }

    @Override
    public void leave(GroupMember member, boolean hasUnknownResult) {
        Membership membership = known.get(member);
        // If this is the last member here, its last answers may not have reached the holder yet. A closed group would
        // refuse the holder's next request first, or never send the answers that wait for a holder. The holder would
        // give acknowledged messages to other members. (RemoteMembersTest#theLastAcknowledgementsOfASlowGatewayCount)
        // (GroupMoveTest#anotherMemberGetsWhatAMemberLeavesUnacknowledgedAfterItsMove)
        boolean staysOpen = connection instanceof RemoteGroup || (membership != null && membership.isRejoining());
        leave(member, group -> group.leave(member, hasUnknownResult), staysOpen);
    }

    /** @param staysOpen whether the group is needed until the holder has been told */
    private void leave(GroupMember member, Consumer<GroupConnection> last, boolean staysOpen) {
        known.remove(member);
        with(
                member,
                membership -> membership.leave(last, () -> {
                    members.remove(member);
                    if (staysOpen) {
                        run(() -> onEndOfUse.accept(this));
                    }
                }));
        if (!staysOpen) {
            onEndOfUse.accept(this);
        }
    }

    @Override
    public void moves(GroupMember member, Kept kept, Duration patience, boolean hasUnknownResult) {
        leave(member, group -> group.moves(member, kept, patience, hasUnknownResult), true);
    }

    /** See {@link GroupConnection#ask}. */
    public CompletionStage<QueueAnswer> ask(GroupMember member, long number, QueueRequest request) {
        return Stages.start(
                () -> connection == null ? QueueAnswer.again() : connection.ask(member, number, request),
                loop.executor());
    }

    /** The last member has left. Completes when the session is given up. */
    CompletionStage<Void> close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        run(() -> {
            closed = true;
            run(
                    () -> { // after the last answers of the members
                        if (connection == null) {
                            done.complete(null);
                        } else {
                            connection.finish(() -> disconnect(done));
                        }
                    });
        });
        return done;
    }

    private void disconnect(CompletableFuture<Void> done) {
        if (connection != null) {
            connection.close();
        }
        connection = null;
        done.complete(null);
    }

    /** Handles a request of another gateway. */
    CompletionStage<GroupAnswer> answer(String node, GroupCall call) {
        CompletableFuture<GroupAnswer> answer = new CompletableFuture<>();
        run(() -> answer.complete(answerNow(node, call)));
        return answer;
    }

    CompletionStage<QueueAnswer> answer(String node, GroupProtocol.RemoteRequest request) {
        return Stages.start(
                () -> connection instanceof GroupHolder held ? held.answer(node, request) : QueueAnswer.again(),
                loop.executor());
    }

    /** Answers a {@link GroupCall.Give#check}, after the requests that the members have caused so far are sent. */
    CompletionStage<GroupAnswer> report(String holder) {
        return Stages.start(
                () -> {
                    if (connection instanceof RemoteGroup remote && remote.isHeldBy(holder)) {
                        boolean isComplete = members.values().stream().noneMatch(Membership::isRejoining);
                        return remote.flush().thenApply(sent -> isComplete ? GroupAnswer.YES : GroupAnswer.WAIT);
                    }
                    return CompletableFuture.completedStage(
                            closed || members.isEmpty() ? GroupAnswer.NO : GroupAnswer.WAIT);
                },
                loop.executor());
    }

    private GroupAnswer answerNow(String node, GroupCall call) {
        if (connection instanceof GroupHolder held) {
            return held.handle(node, call) ? GroupAnswer.YES : GroupAnswer.WAIT;
        } else if (connection instanceof RemoteGroup remote) {
            return remote.handle(node, call) ? GroupAnswer.YES : GroupAnswer.NO;
        } else if (asking && peers.self().compareTo(node) < 0) {
            // Two gateways search at once, and the first by name takes the group. If both answered no, both would
            // search again, and might meet again each time.
            // (RemoteMembersTest#oneGatewayTakesAGroupWithWhichBothBeginAtOnce)
            return GroupAnswer.WAIT;
        }
        // After our no, the caller may take the group. Its own answer to our search may be an earlier no that is still
        // on its way. If we trusted that answer, our claim would end the caller's session.
        // (OtherGatewayTest#doesNotTakeAGroupThatItHasLeftToAnotherSearchingGateway)
        mustSearchAgain = true;
        return GroupAnswer.NO;
    }
}
