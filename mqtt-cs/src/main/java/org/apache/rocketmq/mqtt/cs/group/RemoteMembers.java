// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.GroupCall.Answer;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.jspecify.annotations.Nullable;

/**
 * The members on other gateways of a group that this one holds. They leave when their gateway says so, or the
 * connection to it ends, at the latest with its lease. A silent gateway is asked. Event loop only.
 */
final class RemoteMembers {

    private static final long ASK_AFTER_MILLIS = 2 * RemoteGroup.SYNC_MILLIS;

    private final GroupConnection group;
    private final GroupDispatcher dispatcher;
    private final Executor executor;
    private final GroupName name;
    private final QueueName queue;
    private final GroupPeers peers;
    private final LongSupplier clock;
    private final Map<String, Gateway> gateways = new HashMap<>();

    /** Gateways whose members may not have left by themselves, and that have not named their members since. */
    private final Set<String> lost = new HashSet<>(0);

    private static final class Gateway {
        final long incarnation;
        final Map<Long, Member> members = new HashMap<>();
        long heardAt;
        boolean isAsked;

        Gateway(long incarnation) {
            this.incarnation = incarnation;
        }
    }

    private final class Member implements GroupMember {
        final String node;
        /** Its QoS may change. */
        volatile GroupCall.Member known;

        Member(String node, GroupCall.Member known) {
            this.node = node;
            this.known = known;
        }

        @Override
        public Qos qos() {
            return known.qos();
        }

        @Override
        public int window() {
            return known.window();
        }

        @Override
        public boolean isStored() {
            return known.isStored();
        }

        @Override
        public void take(List<GroupMessage> messages) {
            int contents = 0;
            List<GroupCall.Entry> entries = new ArrayList<>(messages.size());
            boolean hidesUsers = name.isQueue() && !peers.maySendUsers();
            for (GroupMessage message : messages) {
                int size = message.content().weight();
                boolean withContent = peers.maySend(node, size);
                contents += withContent ? size : 0;
                Message content = withContent ? message.content().get() : null;
                entries.add(
                        GroupCall.Entry.of(message, content != null && hidesUsers ? content.withUser(null) : content));
            }

            send(new GroupCall.Give(name, known.number(), entries), contents);
        }

        @Override
        public void stopped() {
            // Needs no answer: it is repeated for each list of members.
            var _ = peers.ask(node, new GroupCall.Give(name, known.number(), List.of()));
        }

        @Override
        public boolean isExclusive() {
            return known.isExclusive();
        }

        @Override
        public int priority() {
            return known.priority();
        }

        @Override
        public void dismiss() {
            send(new GroupCall.Dismiss(name, known.number()), 0);
        }

        /** @param sent bytes of messages in the call */
        private void send(GroupCall call, int sent) {
            CompletionStage<Void> _ = peers.ask(node, call).handle((answer, fault) -> {
                peers.arrived(node, sent);
                // The member may not have got the messages, and would then never answer them. So it leaves, and other
                // members get them. If its gateway is still there, the next list names the member again.
                // (RemoteMembersTest#aGatewayThatCannotBeReachedLosesItsMessages)
                if (fault != null || answer != GroupAnswer.YES) {
                    executor.execute(() -> leave(node, new GroupCall.Leave(name, known.number(), true)));
                }
                return null;
            });
        }
    }

    /**
     * @param group where the members join and leave
     * @param dispatcher gets their answers
     * @param executor runs a change of the members on the event loop, unless the group has ended
     */
    RemoteMembers(
            GroupName name,
            GroupServices loop,
            GroupPeers peers,
            GroupConnection group,
            GroupDispatcher dispatcher,
            Executor executor) {
        this.name = name;
        this.queue = loop.ports().queues().queueOf(name.filter());
        this.clock = loop::nanoTime;
        this.peers = peers;
        this.group = group;
        this.dispatcher = dispatcher;
        this.executor = executor;
    }

    /** A gateway names all its members. */
    void update(String node, GroupCall.Members call) {
        Gateway gateway = gateways.get(node);
        // A gateway that has restarted numbers its members from 1 again. We would take a new member for the old member
        // with its number, and wait for answers to messages that it has never got.
        // (OtherGatewayTest#aMemberOfARestartedGatewayIsNewAlthoughItHasTheSameNumber)
        if (gateway == null || gateway.incarnation != call.incarnation()) {
            if (gateway != null) {
                leave(gateway);
            }
            gateway = new Gateway(call.incarnation());
            gateways.put(node, gateway);
        }
        gateway.heardAt = clock.getAsLong();
        Set<Long> named = new HashSet<>();
        for (GroupCall.Member each : call.members()) {
            named.add(each.number());
            Member known = gateway.members.get(each.number());
            boolean wasStopped = known != null && known.known.isStopped();
            if (known == null) {
                known = new Member(node, each);
                gateway.members.put(each.number(), known);
                group.join(known, each.order(), each.isStopped(), () -> {});
            } else {
                known.known = each;
            }
            if (each.isStopped()) {
                group.stop(known);
            } else if (wasStopped) {
                group.start(known);
            }
        }
        Gateway present = gateway;
        Set<Long> gone = new HashSet<>(present.members.keySet());
        gone.removeAll(named);
        gone.forEach(number -> leave(present, number, true));
        if (!named.isEmpty()) {
            lost.remove(node);
        }
        removeEmptyGateways();
    }

    /** Whether other gateways have members, or may have some that this one cannot reach. */
    boolean mayExist() {
        return !gateways.isEmpty() || !lost.isEmpty();
    }

    boolean exist() {
        return !gateways.isEmpty();
    }

    private void removeEmptyGateways() {
        gateways.values().removeIf(gateway -> gateway.members.isEmpty());
    }

    private void leave(Gateway gateway, long number, boolean hasUnknownResult) {
        Member member = gateway.members.remove(number);
        if (member != null) {
            if (hasUnknownResult) {
                lost.add(member.node);
            }
            group.leave(member, hasUnknownResult);
        }
    }

    private void leave(Gateway gateway) {
        List.copyOf(gateway.members.keySet()).forEach(number -> leave(gateway, number, true));
    }

    void leave(String node, GroupCall.Leave call) {
        Gateway gateway = gateways.get(node);
        if (gateway != null) {
            leave(gateway, call.member(), call.hasUnknownResult());
            removeEmptyGateways();
        }
    }

    /** Forgets a member that the caller takes out of the group. */
    void remove(String node, long number) {
        Gateway gateway = gateways.get(node);
        if (gateway != null) {
            gateway.members.remove(number);
            removeEmptyGateways();
        }
    }

    /**
     * Lets the other gateways search the group now, because this gateway has lost it or given it up. Needs no answer:
     * their next list of members is refused.
     */
    void tellGone() {
        for (String node : gateways.keySet()) {
            var _ = peers.ask(node, new GroupCall.Dismiss(name, GroupCall.Dismiss.HOLDER));
        }
    }

    @Nullable
    GroupMember find(String node, long number) {
        Gateway gateway = gateways.get(node);
        return gateway == null ? null : gateway.members.get(number);
    }

    void answered(String node, List<Answer> answers) {
        for (Answer answer : answers) {
            GroupMember member = find(node, answer.member());
            if (member != null) {
                dispatcher.answered(member, answer.entry().sourceIn(queue), answer.reason());
            }
        }
    }

    /**
     * To be called once per second. If the members of a dead gateway have full windows, we send them nothing that could
     * fail, and they would keep their messages for ever. Silence alone removes no member, because a slow gateway may
     * still deliver its messages.
     * See {@code OtherGatewayTest#aSilentGatewayLosesItsMessagesUnlessItNamesItsMembersAgain}.
     * See {@code RemoteMembersTest#aMemberKeepsItsMessagesWhileItsGatewayIsSlow}.
     */
    void askSilent() {
        long now = clock.getAsLong();
        gateways.forEach((node, gateway) -> {
            boolean isSilent = TimeUnit.NANOSECONDS.toMillis(now - gateway.heardAt) > ASK_AFTER_MILLIS;
            if (isSilent && !gateway.isAsked) {
                ask(node, gateway);
            }
        });
    }

    private void ask(String node, Gateway gateway) {
        gateway.isAsked = true;
        long heardAt = gateway.heardAt;
        CompletionStage<GroupAnswer> _ = peers.ask(node, GroupCall.Give.check(name))
                .whenCompleteAsync(
                        (answer, fault) -> {
                            gateway.isAsked = false;
                            // A list of members that has arrived since our question takes another connection, and may
                            // be newer than the answer. Its members would lose messages that they work on.
                            // (OtherGatewayTest#aSilentGatewayLosesItsMessagesUnlessItNamesItsMembersAgain)
                            if (answer != GroupAnswer.YES && gateway.heardAt == heardAt) {
                                leave(gateway);
                                removeEmptyGateways();
                            }
                        },
                        executor);
    }
}
