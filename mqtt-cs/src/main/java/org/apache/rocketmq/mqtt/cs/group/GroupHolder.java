// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim.End;
import org.apache.rocketmq.mqtt.cs.group.dispatch.ExpectedMembers;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupHandover;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.jspecify.annotations.Nullable;

/**
 * Holds a group's session on this gateway and dispatches its messages to all members, also those on other gateways. Starts the
 * session again if the store may have moved messages of QoS 2 out of it without an answer: the stored state then shows which.
 * Event loop only, except for the methods of {@link org.apache.rocketmq.mqtt.cs.deliver.SharedGroup}.
 */
final class GroupHolder implements GroupConnection, GroupSession.Listener, GroupDispatcher.Output {

    /** How long a gateway that stops waits for acknowledgements. The next holder gets the messages without one. */
    private static final long FINISH_MILLIS = 2_000;

    private static final long FINISH_CHECK_MILLIS = 20;

    /** Until then the session finds its backlog, which must not count as new messages. */
    private static final int SETTLING_SECONDS = 3;

    private final GroupName name;
    private final GroupServices loop;
    private final GroupPeers peers;
    private final EventExecutor executor;
    private final Consumer<Boolean> onUsedElsewhere;
    private final Runnable onLost;
    private final GroupDispatcher dispatcher;
    private final RemoteMembers remote;
    private final ExpectedMembers expected;
    private final GroupRules rules;

    private GroupSession session;
    /** Replaces the session as soon as it is ready. */
    private @Nullable FilterSession next;

    /** Members that wait for the session; null when it is ready. */
    private @Nullable Map<GroupMember, Runnable> joining = new LinkedHashMap<>();

    /** Those of them that take no messages. */
    private final Set<GroupMember> joinStopped = new HashSet<>(0);

    private @Nullable Future<?> timer;
    private boolean closed;
    private boolean willSend;
    private boolean isAsking;
    private boolean usedElsewhere;
    private long finishedInSecond;
    private long seconds;
    private volatile GroupStatus status;

    /**
     * @param ofQueue null for a shared subscription
     * @param onUsedElsewhere called when other gateways begin to have members or a queue has work of its own, and when that ends
     * @param onLost called once if another gateway takes the session, or it cannot be read
     */
    GroupHolder(
            GroupName name,
            GroupServices loop,
            GroupPeers peers,
            @Nullable QueueFactory ofQueue,
            Consumer<Boolean> onUsedElsewhere,
            Runnable onLost) {
        this.name = name;
        this.loop = loop;
        this.peers = peers;
        this.executor = loop.executor();
        this.onUsedElsewhere = onUsedElsewhere;
        this.onLost = onLost;
        this.status = GroupStatus.idle(name);
        if (ofQueue != null) {
            this.dispatcher = GroupDispatcher.ofQueue(
                    loop.host(), this, loop::nanoTime, loop.delivery().cache().budget());
            QueueFactory.Parts queue = ofQueue.create(name, loop, this, dispatcher);
            this.rules = queue.rules();
            this.session = queue.session();
        } else {
            this.dispatcher = new GroupDispatcher(
                    loop.host(),
                    this,
                    loop.settings().sharedDistribution(),
                    loop::nanoTime,
                    loop.delivery().cache().budget());
            this.rules = GroupRules.OF_SUBSCRIPTION;
            this.session = new FilterSession(name, loop, this);
        }
        this.expected = new ExpectedMembers(loop.host(), dispatcher, loop::nanoTime);
        this.remote = new RemoteMembers(name, loop, peers, this, dispatcher, task -> run(() -> changeRemote(task)));
    }

    @Override
    public void start() {
        timer = executor.scheduleAtFixedRate(
                this::eachSecond, RemoteGroup.SYNC_MILLIS, RemoteGroup.SYNC_MILLIS, TimeUnit.MILLISECONDS);
        session.start();
    }

    private void eachSecond() {
        expected.dropLate();
        changeRemote(remote::askSilent);
        askForReports();
        dispatcher.dispatchWaiting(); // other groups may have released memory
        rules.eachSecond();
        status = status.next(
                dispatcher.members(),
                dispatcher.unfinished(),
                session.backlog(),
                isReady() ? session.unread().known() : Count.UNKNOWN,
                TimeUnit.NANOSECONDS.toMillis(dispatcher.oldestNanos()),
                finishedInSecond);
        if (seconds++ < SETTLING_SECONDS) {
            status = status.withoutArrivals();
        }
        finishedInSecond = 0;
    }

    private void askForReports() {
        if (isAsking || !expected.awaitsReports()) {
            return;
        }
        isAsking = true;
        long upTo = loop.nanoTime();
        CompletionStage<Void> _ = peers.haveReported(name)
                .thenAccept(haveAll -> run(() -> {
                    isAsking = false;
                    if (haveAll) {
                        changeRemote(() -> expected.reported(upTo));
                    }
                }));
    }

    private boolean isReady() {
        return joining == null && session.isOpen();
    }

    /** The group at this moment; empty until its session is ready. A named queue tells what its consumers have. */
    Optional<LocalSubscriptions.Group> describe() {
        if (!isReady()) {
            return Optional.empty();
        }
        int ready = dispatcher.ready();
        // Some messages in flight may still be on their way to the dispatcher.
        int coming = DeliveryReport.inflightCount(session.delivery()) - dispatcher.unfinished() - session.dyingCount();
        return Optional.of(new LocalSubscriptions.Group(
                name.toString(),
                dispatcher.members(),
                dispatcher.held() + (name.isQueue() ? 0 : ready),
                session.unread().plus(Count.exactly(name.isQueue() ? ready : 0)).plus(Count.upTo(Math.max(0, coming))),
                TimeUnit.NANOSECONDS.toMillis(dispatcher.oldestNanos()),
                status.arrivingPerSecond(),
                status.finishedPerSecond()));
    }

    /** As it was within the last second. Safe for any thread. */
    GroupStatus status() {
        return status;
    }

    private void changeRemote(Runnable change) {
        change.run();
        checkUse();
    }

    /**
     * The group closes when its last member on this gateway leaves, unless it is in use in one of these ways. Members
     * on other gateways would lose their holder, and a member that moves would lose its messages or their order.
     * See {@code RemoteMembersTest#aGatewayKeepsTheGroupWhileOthersHaveMembers}.
     * See {@code GroupMoveTest#theGroupOfTheOnlyGatewayWaitsForItsMember}.
     */
    private void checkUse() {
        setUsedElsewhere(
                !closed && (remote.exist() || expected.exist() || session.dyingCount() > 0 || rules.isAlwaysHeld()));
    }

    private void setUsedElsewhere(boolean hasMembers) {
        if (usedElsewhere != hasMembers) {
            usedElsewhere = hasMembers;
            onUsedElsewhere.accept(hasMembers);
        }
    }

    /** Handles a request of another gateway. Returns false if its members must wait until the session is ready. */
    boolean handle(String node, GroupCall call) {
        switch (call) {
            case GroupCall.Members members -> {
                changeRemote(() -> remote.update(node, members));
                // After a yes, the other gateway sends its SUBACK. If the session were not ready, it could start
                // behind a message that is published after that SUBACK. A list without members is a search for the
                // holder, which we can answer at once.
                // (OtherGatewayTest#membersOfAnotherGatewayWaitUntilTheSessionIsReady)
                return joining == null || members.members().isEmpty();
            }
            case GroupCall.Answers answers -> {
                remote.answered(node, answers.answers());
                expected.checkOrder();
            }
            case GroupCall.Leave leave -> changeRemote(() -> remote.leave(node, leave));
            case GroupCall.Moves moves -> {
                GroupMember member = remote.find(node, moves.member());
                if (member != null) {
                    remote.remove(node, moves.member());
                    moved(member, moves.kept(), Duration.ofMillis(moves.patienceMillis()), moves.hasUnknownResult());
                }
            }
            case GroupCall.Keeps keeps -> {
                GroupMember member = remote.find(node, keeps.member());
                if (member != null) {
                    expected.keeps(member, keeps.kept());
                }
            }
            case GroupCall.Give _, GroupCall.Dismiss _ -> {} // only holders send them
        }
        return true;
    }

    CompletionStage<QueueAnswer> answer(String node, GroupProtocol.RemoteRequest request) {
        GroupMember member = remote.find(node, request.member());
        return member == null ? QueueAnswer.again() : ask(member, request.number(), request.request());
    }

    @Override
    public CompletionStage<QueueAnswer> ask(GroupMember member, long number, QueueRequest request) {
        return Stages.start(
                () -> joining != null
                        ? QueueAnswer.again()
                        : rules.ask(member, number, request).whenComplete((answer, fault) -> checkUse()),
                executor);
    }

    @Override
    public void join(GroupMember member, OrderBy order, boolean isStopped, Runnable onJoined) {
        if (isStopped) {
            joinStopped.add(member);
        }
        Runnable join = () -> {
            boolean isStillStopped = joinStopped.remove(member);
            if (order.isKept()) {
                dispatcher.keepOrder(order.key());
            }
            session.joined(member, order);
            if (rules.admit(member)) {
                dispatcher.join(member, isStillStopped);
                if (isStillStopped) {
                    confirmStop(member);
                }
            }
            onJoined.run();
        };
        if (joining == null) {
            join.run();
        } else {
            joining.put(member, join);
        }
    }

    @Override
    public void ready(GroupSession started, Set<Delivery.Source> inflight) {
        started.replaces(session);
        session = started;
        next = null;
        if (started.order().isKept()) {
            dispatcher.keepOrder(started.order().key());
        }
        GroupHandover handover = started.handover();
        if (handover != null) {
            changeRemote(() -> expected.inherit(handover));
        }
        dispatcher.resumed(inflight);
        if (rules.isAlwaysHeld()) {
            checkUse();
        }
        if (joining != null) {
            Collection<Runnable> waiting = joining.values();
            joining = null;
            waiting.forEach(Runnable::run);
        }
    }

    @Override
    public void received(GroupMessage message) {
        dispatcher.dispatch(message);
    }

    @Override
    public void lost(GroupSession ended, End reason) {
        // The claim of the next session ends the present session, as the claim of another gateway would. That is no
        // loss of the group, and the members must stay. (SharedGroupTest#theStoreKnowsAllMessagesBeforeMembersTakeThem)
        boolean isReplaced = next != null && ended != next;
        if (!closed && !isReplaced) {
            stop();
            // If the next session has failed before its claim, the present session is still open, and would keep the
            // claim without a holder. (SharedGroupTest#aGroupThatCannotBeClaimedAgainIsGivenUp)
            session.close(reason, null);
            // A gateway that steps back ends its lease, so that others take its groups. They would notice that only
            // with their next list of members, and the group would stand still for up to one more second.
            // (StepBackStoriesTest#otherGatewaysTakeAGroupSoonAfterItsHolderHasGivenUpItsLease)
            if (reason == End.LEASE_LOST) {
                remote.tellGone();
            }
            onLost.run();
        }
    }

    private void stop() {
        closed = true;
        dispatcher.close();
        setUsedElsewhere(false);
        rules.close();
        Timers.cancel(timer);
    }

    private void run(Runnable task) {
        PortCall.execute(executor, () -> {
            if (!closed) {
                task.run();
            }
        });
    }

    @Override
    public void done(GroupMember member, Delivery.Queued message) {
        run(() -> answered(member, message, null));
    }

    @Override
    public void returned(GroupMember member, Delivery.Queued message, Reason reason) {
        run(() -> answered(member, message, reason));
    }

    private void answered(GroupMember member, Delivery.Queued message, @Nullable Reason reason) {
        dispatcher.answered(member, message, reason);
        expected.checkOrder();
    }

    @Override
    public void keeps(GroupMember member, Kept kept) {
        run(() -> changeRemote(() -> expected.keeps(member, kept)));
    }

    @Override
    public void moves(GroupMember member, Kept kept, Duration patience, boolean hasUnknownResult) {
        run(() -> moved(member, kept, patience, hasUnknownResult));
    }

    private void moved(GroupMember member, Kept kept, Duration patience, boolean hasUnknownResult) {
        changeRemote(() -> expected.moves(member, kept, patience));
        left(member, hasUnknownResult);
        expected.checkOrder();
    }

    @Override
    public void stop(GroupMember member) {
        run(() -> {
            if (joining == null) {
                dispatcher.stop(member);
                confirmStop(member);
            } else if (joining.containsKey(member)) {
                joinStopped.add(member);
            }
        });
    }

    private void confirmStop(GroupMember member) {
        if (!name.isQueue()) {
            // The member takes the confirmation as the end of its messages. Messages that were chosen for it before the
            // stop may still wait for their task, so they go first.
            // (OtherGatewayTest#confirmsAStopBehindTheLastMessages)
            if (willSend) {
                dispatcher.sendToMembers();
            }
            member.stopped();
        }
    }

    @Override
    public void start(GroupMember member) {
        run(() -> {
            joinStopped.remove(member);
            dispatcher.start(member);
        });
    }

    @Override
    public void leave(GroupMember member, boolean hasUnknownResult) {
        run(() -> left(member, hasUnknownResult));
    }

    private void left(GroupMember member, boolean hasUnknownResult) {
        if (joining != null) {
            joinStopped.remove(member);
            // The member leaves before the session is ready. It would otherwise join afterwards, and get messages that
            // it never answers. (SharedGroupTest#aMemberThatLeavesBeforeTheGroupIsReadyGetsNoMessages)
            joining.remove(member);
            return;
        }
        // A member takes a message of QoS 2 over with a write that removes the message from the group's stored session.
        // This member has left without the answer to such a write. If we gave the message to another member, two
        // clients could get it; if we dropped it, no client might. Only a new claim shows what the store has.
        // (SharedGroupTest#anAcknowledgementCountsWhileTheGroupBeginsAgain)
        boolean mustBeginAgain =
                hasUnknownResult && (member.isStored() || member.qos() == Qos.EXACTLY_ONCE) && next == null;
        if (mustBeginAgain) {
            dispatcher.sendToMembers();
            dispatcher.pause(); // no other member may get the messages whose result is not known
        }
        dispatcher.leave(member, hasUnknownResult);
        rules.left(member);
        if (mustBeginAgain) {
            beginAgain();
        }
    }

    /**
     * Replaces the session. With a new claim the stored state is certain: later changes for the old claim have no
     * effect. All changes are stored first: otherwise a message of QoS 2 could leave the group and not reach a client
     * without a stored session.
     * See {@code SharedGroupTest#theStoreKnowsAllMessagesBeforeMembersTakeThem}.
     */
    private void beginAgain() {
        FilterSession started = new FilterSession(name, loop, this);
        next = started;
        CompletionStage<Void> _ = session.write(List.of()).whenComplete((stored, fault) -> {
            if (fault == null) {
                started.start(); // ends the present one
            } else { // another gateway has the group
                next = null;
                lost(session, End.TAKEN_OVER);
            }
        });
    }

    @Override
    public void finished(GroupMessage message) {
        finishedInSecond++;
        session.finished(message);
        // The claim of the next session may have ended the present session, which then stores nothing. The next session
        // would find the message in flight, and deliver it again.
        // (SharedGroupTest#anAcknowledgementCountsWhileTheGroupBeginsAgain)
        if (next != null) {
            next.finishedEarly(message);
        }
    }

    @Override
    public void givenUp(GroupMessage message, GroupDispatcher.Cause cause) {
        Death death = Death.of(cause);
        if (session.makeDeadLetter(message, death)) {
            finishedInSecond++;
            checkUse();
            return;
        }
        if (death == Death.EXPIRED) {
            loop.delivery().expiredInGroup(message);
        } else if (death == Death.MAXLEN) {
            loop.delivery().meters().overMaxLength.increment();
        }
        finished(message);
    }

    @Override
    public void sendToMembersSoon() {
        if (!willSend) {
            willSend = true;
            PortCall.execute(executor, () -> {
                willSend = false;
                dispatcher.sendToMembers();
            });
        }
    }

    @Override
    public void setWritable(boolean writable) {
        session.setWritable(writable);
    }

    /** Without a handover, the next gateway with the group dispatches all messages again that the members have not finished. */
    @Override
    public void finish(Runnable then) {
        rules.close();
        dispatcher.pause();
        expected.finish();
        // messages behind one of QoS 2 reach the dispatcher when that one is stored
        CompletionStage<Void> stored = handsOver() ? session.write(List.of()) : CompletableFuture.completedStage(null);
        finish(stored.toCompletableFuture(), then, FINISH_MILLIS);
    }

    private boolean handsOver() {
        return !name.isQueue() && (remote.exist() || expected.exist());
    }

    private void finish(CompletableFuture<Void> stored, Runnable then, long millisLeft) {
        boolean isStoring = !stored.isDone() && loop.ports().nodes().isLeaseSure();
        // Members on other gateways may still acknowledge their messages. If we closed at once, these messages would
        // stay in flight for the next holder, which repeats them unless it gets a handover.
        // (OtherGatewayTest#aHolderThatStopsWaitsUntilItsMembersHaveAnswered)
        boolean isIdle = !dispatcher.waitsForMembers() && session.dyingCount() == 0 && next == null;
        if (closed || (!isStoring && (millisLeft <= 0 || isIdle))) {
            then.run();
        } else {
            Timers.after(executor, FINISH_CHECK_MILLIS, () -> finish(stored, then, millisLeft - FINISH_CHECK_MILLIS));
        }
    }

    /** The session waits for the next member, on any gateway, until it expires, unless the group ends now. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        // An abandoned group may end at once, with its backlog. A gateway that we cannot reach may still have members,
        // which would lose these messages. (EmptyGroupTest#waitsForAMemberWhoseGatewayIsOutOfReach)
        boolean isAbandoned = joining == null && !remote.mayExist() && !expected.exist();
        stop();
        if (handsOver()) {
            Map<Long, Long> moves = expected.untilMillis();
            if (remote.exist() || moves.containsKey(Kept.NO_MOVE)) {
                moves.put(
                        Kept.NO_MOVE,
                        loop.host().millis()
                                + loop.settings().restarts().moveTimeout().toMillis());
            }
            session.handOver(moves, dispatcher.inOrder());
            remote.tellGone();
        }
        long expirySeconds = session.lastMemberLeft(isAbandoned);
        if (next != null) {
            next.close(End.LEFT, expirySeconds);
        }
        session.close(End.LEFT, expirySeconds);
    }
}
