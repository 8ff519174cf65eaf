// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.group.GroupCall.Answer;
import org.apache.rocketmq.mqtt.cs.group.GroupCall.Entry;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.memory.KeptMessages;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.jspecify.annotations.Nullable;

/**
 * A group that another gateway reads. That gateway chooses the member for each message, and this one reads the
 * message from RocketMQ. Event loop only.
 */
final class RemoteGroup implements GroupConnection {

    static final long SYNC_MILLIS = 1_000;

    /** How long a message that cannot be read is kept from other members. */
    private static final long RETRY_MILLIS = 500;

    private final GroupName name;
    private final String node;
    private final long incarnation;
    private final GroupServices loop;
    private final GroupPeers peers;
    private final LightQueues queues;
    private final Runnable onLost;
    private final Map<GroupMember, RemoteMember> members = new LinkedHashMap<>();
    private List<Answer> answers = new ArrayList<>();
    /** The notices of the answers. */
    private List<Notice> answering = new ArrayList<>();

    private final Set<Notice> unconfirmed = new LinkedHashSet<>();
    private @Nullable Future<?> timer;
    private boolean closed;
    /** Whether the other gateway has not answered the last list of members. */
    private boolean syncing;
    /** Whether the members have changed since that list. */
    private boolean mustSyncAgain;

    /** A member as the other gateway knows it. */
    private static final class RemoteMember {
        final long number;
        final GroupMember member;
        final OrderBy order;
        final KeptMessages messages;
        boolean isStopped;

        /** Null if it was called. */
        @Nullable
        Runnable onJoined;

        /** Completes when the member has got all messages so far. Only its steps, one after another, use the next field. */
        CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

        /** A message that could not be read, and those that must follow it: they go back to the group in their order. */
        List<Answer> unread = new ArrayList<>(0);

        RemoteMember(long number, GroupMember member, OrderBy order, Runnable onJoined, MessageCache cache) {
            this.messages = new KeptMessages(cache);
            this.number = number;
            this.member = member;
            this.order = order;
            this.onJoined = onJoined;
        }
    }

    /** @param onLost called once if the connection to the other gateway ends, or does not hold the group any more */
    RemoteGroup(GroupName name, String node, GroupServices loop, GroupPeers peers, Runnable onLost) {
        this.name = name;
        this.node = node;
        this.incarnation = peers.incarnation();
        this.peers = peers;
        this.loop = loop;
        this.queues = loop.ports().queues();
        this.onLost = onLost;
    }

    @Override
    public void start() {
        syncAfter(SYNC_MILLIS); // the first member is told at once
    }

    @Override
    public void join(GroupMember member, OrderBy order, boolean isStopped, Runnable onJoined) {
        RemoteMember remote = new RemoteMember(
                peers.newMemberNumber(),
                member,
                order,
                onJoined,
                loop.delivery().cache());
        remote.isStopped = isStopped;
        members.put(member, remote);
        membersChanged();
    }

    /**
     * Tells the change as soon as the last list is answered. Each list names all members, and thousands of members may
     * join together, so a list for each change would flood the link.
     * See {@code RemoteGroupTest#tellsManyNewMembersTogether}.
     */
    private void membersChanged() {
        if (syncing) {
            mustSyncAgain = true;
        } else {
            sync();
        }
    }

    /** Tells the other gateway all members, now and once per second, so that either side notices if the other is gone. */
    private void sync() {
        syncAfter(SYNC_MILLIS);
        syncing = true;
        mustSyncAgain = false;
        List<RemoteMember> told = List.copyOf(members.values());
        List<GroupCall.Member> all = told.stream()
                .map(remote -> new GroupCall.Member(
                        remote.number,
                        remote.member.qos(),
                        remote.member.window(),
                        remote.member.isStored(),
                        remote.order,
                        remote.isStopped,
                        remote.member.isExclusive(),
                        remote.member.priority()))
                .toList();
        ask(new GroupCall.Members(name, incarnation, all), () -> {
            for (RemoteMember remote : told) {
                Runnable onJoined = remote.onJoined;
                remote.onJoined = null;
                if (onJoined != null) {
                    onJoined.run();
                }
            }
            if (mustSyncAgain) {
                sync();
            }
        });
    }

    private void syncAfter(long millis) {
        Timers.cancel(timer);
        timer = loop.executor().schedule(this::sync, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public CompletionStage<QueueAnswer> ask(GroupMember member, long number, QueueRequest request) {
        return Stages.start(
                () -> {
                    RemoteMember remote = members.get(member);
                    if (closed || remote == null || mustSyncAgain) {
                        return QueueAnswer.again();
                    }
                    sendAnswers();
                    return peers.ask(node, new GroupProtocol.RemoteRequest(name, remote.number, number, request));
                },
                loop.executor());
    }

    /** @param then called if the answer is YES */
    private void ask(GroupCall call, Runnable then) {
        CompletionStage<Void> _ = peers.ask(node, call).handle((answer, fault) -> {
            run(() -> {
                syncing &= !(call instanceof GroupCall.Members);
                if (fault != null || answer == GroupAnswer.NO) {
                    lost();
                } else if (answer == GroupAnswer.WAIT) {
                    syncAfter(GroupAnswer.WAIT_MILLIS);
                } else {
                    then.run();
                }
            });
            return null;
        });
    }

    private void run(Runnable task) {
        PortCall.execute(loop.executor(), () -> {
            if (!closed) {
                task.run();
            }
        });
    }

    private void lost() {
        close();
        onLost.run();
    }

    /** The holder gives messages to a member here. Returns false for other requests, and for those of a former holder. */
    boolean handle(String caller, GroupCall call) {
        // A former holder may not know yet that it has lost the group. The present holder gives the same messages out,
        // and would get the answers that are meant for the former holder.
        // (OtherGatewayTest#refusesTheRequestsOfAFormerHolder)
        if (!isHeldBy(caller)) {
            return false;
        }
        switch (call) {
            case GroupCall.Give give -> find(give.member()).ifPresent(remote -> give(remote, give.entries()));
            case GroupCall.Dismiss dismiss
            when (dismiss.member() == GroupCall.Dismiss.HOLDER || !name.isQueue()) -> {
                // A holder of 2.2.0 that gives a shared subscription up names one of the members.
                lost();
            }
            case GroupCall.Dismiss dismiss -> find(dismiss.member()).ifPresent(remote -> remote.member.dismiss());
            case GroupCall.Members _, GroupCall.Answers _, GroupCall.Leave _, GroupCall.Moves _, GroupCall.Keeps _ -> {
                return false;
            }
        }
        return true;
    }

    boolean isHeldBy(String gateway) {
        return node.equals(gateway);
    }

    /** Completes when all that the members have said so far is sent. */
    CompletionStage<Void> flush() {
        return CompletableFuture.runAsync(this::sendAnswers, loop.executor());
    }

    private Optional<RemoteMember> find(long number) {
        return members.values().stream()
                .filter(remote -> remote.number == number)
                .findFirst();
    }

    private void give(RemoteMember remote, List<Entry> entries) {
        if (entries.isEmpty()) {
            remote.last = remote.last.thenRun(remote.member::stopped);
        }
        for (Entry entry : entries) {
            Delivery.Queued source = entry.sourceIn(queues.queueOf(name.filter()));
            CompletableFuture<Optional<CachedMessage>> found = entry.message() == null
                    ? Stages.invoke(() -> queues.read(source))
                            .thenApply(stored -> stored.map(each -> remote.messages.keep(each.message(), source)))
                            .toCompletableFuture()
                    : CompletableFuture.completedFuture(Optional.of(remote.messages.keep(entry.message(), source)));
            remote.last = remote.last
                    .thenCombine(found, (before, stored) -> stored)
                    .handle((stored, fault) -> {
                        if (fault == null && !followsUnread(remote, entry)) {
                            read(remote, entry, source, stored);
                        } else {
                            remote.messages.release(source);
                            remote.unread.add(new Answer(remote.number, Reason.UNSENT, entry));
                            if (remote.unread.size() == 1) {
                                Timers.after(loop.executor(), RETRY_MILLIS, () -> giveBack(remote));
                            }
                        }
                        return null;
                    });
        }
    }

    /**
     * Whether a message must go back behind a message that could not be read. A small message comes with its content,
     * and would otherwise overtake that message. A queue gives its next messages to the other consumers meanwhile, and
     * one of them then gets the returned messages after newer ones. So a broker that cannot be read must not make the
     * messages of other brokers go back.
     * See {@code RemoteMembersTest#messagesDoNotOvertakeOneThatCannotBeRead}.
     */
    private boolean followsUnread(RemoteMember remote, Entry entry) {
        return remote.unread.stream()
                .anyMatch(unread -> !name.isQueue() || unread.entry().broker().equals(entry.broker()));
    }

    private void giveBack(RemoteMember remote) {
        remote.last = remote.last.thenRun(() -> {
            List<Answer> all = remote.unread;
            remote.unread = new ArrayList<>(0);
            all.forEach(this::answer);
        });
    }

    /** @param stored empty if the broker has deleted the message */
    private void read(RemoteMember remote, Entry entry, Delivery.Queued source, Optional<CachedMessage> stored) {
        if (stored.isEmpty()) {
            answer(new Answer(remote.number, null, entry));
        } else {
            Claim group = new Claim(name.session(), entry.epoch());
            // The holder gives no expired messages. The way to this gateway must not use up a lifetime of 0 seconds.
            // (RemoteGroupTest#aMemberGetsAMessageWithoutLifetime)
            long expiresAt =
                    Expiry.whileConnected(stored.get().head(), loop.host().millis());
            remote.member.take(List.of(new GroupMessage(
                    group,
                    entry.packetId(),
                    entry.qos(),
                    source,
                    stored.get(),
                    expiresAt,
                    entry.isRedelivered(),
                    entry.storedAtMillis(),
                    entry.returns())));
        }
    }

    private void answer(Answer answer) {
        run(() -> add(answer));
    }

    private void add(Answer answer) {
        answers.add(answer);
        if (answers.size() == 1) {
            run(this::sendAnswers);
        }
    }

    private void sendAnswers() {
        if (!answers.isEmpty()) {
            List<Answer> now = answers;
            answers = new ArrayList<>();
            List<Notice> told = answering;
            answering = new ArrayList<>();
            ask(new GroupCall.Answers(name, now), () -> told.forEach(unconfirmed::remove));
        }
    }

    private void answer(Notice notice, Delivery.Queued message, @Nullable Reason reason) {
        send(notice, remote -> {
            remote.messages.release(message);
            answering.add(notice);
            // Not in a later task: the member may leave in the next task, and the holder ignores the answers of a
            // member that has left. It would give the message to another member.
            // (RemoteMembersTest#anAcknowledgementBeforeTheEndOfAConnectionCounts)
            add(new Answer(remote.number, reason, Entry.of(message)));
        });
    }

    private void send(Notice notice, Consumer<RemoteMember> sending) {
        unconfirmed.add(notice);
        run(() -> {
            RemoteMember remote = members.get(notice.member());
            if (remote == null) {
                unconfirmed.remove(notice);
            } else {
                sending.accept(remote);
            }
        });
    }

    @Override
    public List<Notice> unconfirmed() {
        return List.copyOf(unconfirmed);
    }

    @Override
    public void keeps(GroupMember member, Kept kept) {
        Notice notice = new Notice(member, group -> group.keeps(member, kept));
        send(notice, remote -> {
            sendAnswers();
            ask(new GroupCall.Keeps(name, remote.number, kept), () -> unconfirmed.remove(notice));
        });
    }

    @Override
    public void done(GroupMember member, Delivery.Queued message) {
        answer(new Notice(member, group -> group.done(member, message)), message, null);
    }

    @Override
    public void returned(GroupMember member, Delivery.Queued message, Reason reason) {
        answer(new Notice(member, group -> group.returned(member, message, reason)), message, reason);
    }

    @Override
    public void stop(GroupMember member) {
        run(() -> setStopped(member, true));
    }

    @Override
    public void start(GroupMember member) {
        run(() -> setStopped(member, false));
    }

    private void setStopped(GroupMember member, boolean isStopped) {
        RemoteMember remote = members.get(member);
        if (remote != null) {
            sendAnswers();
            remote.isStopped = isStopped;
            membersChanged();
        }
    }

    @Override
    public void moves(GroupMember member, Kept kept, Duration patience, boolean hasUnknownResult) {
        leave(member, number -> new GroupCall.Moves(name, number, kept, patience.toMillis(), hasUnknownResult));
    }

    @Override
    public void leave(GroupMember member, boolean hasUnknownResult) {
        leave(member, number -> new GroupCall.Leave(name, number, hasUnknownResult));
    }

    private void leave(GroupMember member, LongFunction<GroupCall> call) {
        run(() -> {
            RemoteMember remote = members.remove(member);
            if (remote != null) {
                remote.messages.close();
                sendAnswers();
                ask(call.apply(remote.number), () -> {});
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        members.values().forEach(remote -> remote.messages.close());
        Timers.cancel(timer);
    }
}
