// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.Distribution;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupDispatcherTest {

    private static final Claim GROUP = new Claim(new ClientId("group"), 1);

    private final List<GroupMessage> finished = new ArrayList<>();
    private final MessageCache cache = new FakePorts().newCache();
    private boolean writable;
    private int expired;
    private long lastOffset;

    private GroupDispatcher dispatcher(Distribution distribution) {
        GroupDispatcher dispatcher =
                new GroupDispatcher(Host.system(), new Recorder(), distribution, () -> 0, cache.budget());
        dispatcher.resumed(Set.of());
        return dispatcher;
    }

    private final class Recorder implements GroupDispatcher.Output {
        @Override
        public void finished(GroupMessage message) {
            finished.add(message);
        }

        @Override
        public void givenUp(GroupMessage message, GroupDispatcher.Cause cause) {
            expired += cause == GroupDispatcher.Cause.EXPIRED ? 1 : 0;
            finished.add(message);
        }

        @Override
        public void sendToMembersSoon() {}

        @Override
        public void setWritable(boolean now) {
            writable = now;
        }
    }

    /** Keeps what it gets until the test acknowledges it. */
    private record Member(String name, int window, List<GroupMessage> has) implements GroupMember {
        Member(String name, int window) {
            this(name, window, new ArrayList<>());
        }

        @Override
        public Qos qos() {
            return Qos.AT_LEAST_ONCE;
        }

        @Override
        public boolean isStored() {
            return false;
        }

        @Override
        public void take(List<GroupMessage> messages) {
            has.addAll(messages);
        }

        List<String> payloads() {
            return has.stream().map(each -> each.head().payload().utf8()).toList();
        }
    }

    private GroupMessage message(String topic) {
        long offset = lastOffset++;
        Message message = new Message(
                new TopicName(topic), Payload.ofUtf8(topic + offset), Qos.AT_LEAST_ONCE, false, new ClientId(topic));
        Delivery.Queued source = new Delivery.Queued(new QueueName("q"), "b", offset, offset);
        return new GroupMessage(
                GROUP, (int) offset + 1, Qos.AT_LEAST_ONCE, source, cache.keep(message, source), 0, false, 0);
    }

    private void dispatch(GroupDispatcher dispatcher, String... topics) {
        for (String topic : topics) {
            dispatcher.dispatch(message(topic));
        }
        dispatcher.sendToMembers();
    }

    private static Member join(GroupDispatcher dispatcher, String name, int window) {
        Member member = new Member(name, window);
        dispatcher.join(member, false);
        return member;
    }

    private static void acknowledge(GroupDispatcher dispatcher, Member member) {
        List<GroupMessage> all = List.copyOf(member.has);
        member.has.clear();
        all.forEach(each -> dispatcher.done(member, each.source()));
        dispatcher.sendToMembers();
    }

    @Test
    void aFullMemberDoesNotStopTheOthers() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member full = join(dispatcher, "full", 1);
        Member free = join(dispatcher, "free", 3);
        dispatch(dispatcher, "a", "a", "a", "a");
        assertThat(full.has).hasSize(1);
        assertThat(free.has).hasSize(3);
        assertThat(writable).isFalse();

        acknowledge(dispatcher, free);
        assertThat(writable).isTrue();
        dispatch(dispatcher, "a", "a", "a");
        assertThat(free.has).hasSize(3);
        assertThat(full.has).hasSize(1);
    }

    @Test
    void membersThatAreAlwaysReadyGetTheirTurns() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        List<Member> members = List.of(new Member("one", 9), new Member("two", 9), new Member("three", 9));
        members.forEach(each -> dispatcher.join(each, false));
        List<String> got = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            dispatch(dispatcher, "a");
            for (Member member : members) {
                if (!member.has.isEmpty()) {
                    got.add(member.name());
                    acknowledge(dispatcher, member);
                }
            }
        }
        assertThat(got)
                .hasSize(6)
                .startsWith(got.get(3), got.get(4), got.get(5))
                .containsAll(List.of("one", "two", "three"));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 32})
    void membersThatAcknowledgeAtOnceGetEqualShares(int windowOfOne) {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        List<Member> members = List.of(
                join(dispatcher, "one", windowOfOne), join(dispatcher, "two", 32), join(dispatcher, "three", 20));
        dispatch(dispatcher, "a", "b", "c");
        for (int share = 1; share <= 4; share++) {
            members.forEach(each -> acknowledge(dispatcher, each));
            IntStream.range(0, 3 * share).forEach(i -> dispatcher.dispatch(message("a")));
            dispatcher.sendToMembers();
            assertThat(members).extracting(each -> each.has.size()).containsOnly(share);
        }
    }

    @Test
    void aMemberThatLeavesGivesBackMessagesThatItWasNotSentYet() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member leaving = join(dispatcher, "leaving", 20);
        Member staying = join(dispatcher, "staying", 20);
        IntStream.range(0, 10).forEach(i -> dispatcher.dispatch(message("a")));
        dispatcher.leave(leaving, false);
        dispatcher.sendToMembers();
        assertThat(staying.has).hasSize(10);
    }

    @Test
    void roundRobinGivesEachMemberItsTurn() {
        GroupDispatcher dispatcher = dispatcher(Distribution.ROUND_ROBIN);
        Member one = join(dispatcher, "one", 9);
        Member two = join(dispatcher, "two", 9);
        dispatch(dispatcher, "a", "a", "a", "a");
        assertThat(one.payloads()).containsExactly("a0", "a2");
        assertThat(two.payloads()).containsExactly("a1", "a3");
    }

    @Test
    void stickyKeepsOneMemberUntilItLeaves() {
        GroupDispatcher dispatcher = dispatcher(Distribution.STICKY);
        Member one = join(dispatcher, "one", 2);
        Member two = join(dispatcher, "two", 9);
        dispatch(dispatcher, "a", "a", "a");
        assertThat(one.payloads()).containsExactly("a0", "a1");
        assertThat(two.has).isEmpty();
        dispatcher.leave(one, false);
        dispatcher.sendToMembers();
        assertThat(two.payloads()).containsExactly("a0", "a1", "a2");
    }

    @ParameterizedTest
    @EnumSource(names = {"HASH_TOPIC", "HASH_CLIENT"})
    void hashKeepsATopicOrPublisherWithItsMember(Distribution distribution) {
        GroupDispatcher dispatcher = dispatcher(distribution);
        Member one = join(dispatcher, "one", 99);
        Member two = join(dispatcher, "two", 99);
        for (int i = 0; i < 3; i++) {
            dispatch(dispatcher, "a", "b", "c", "d", "e", "f", "g", "h");
        }
        Set<TopicName> ofOne = topics(one);
        assertThat(ofOne).isNotEmpty().doesNotContainAnyElementsOf(topics(two));
        assertThat(one.has.size() + two.has.size()).isEqualTo(24);
    }

    private static Set<TopicName> topics(Member member) {
        Set<TopicName> topics = new HashSet<>();
        member.has.forEach(each -> topics.add(each.head().topic()));
        return topics;
    }

    @Test
    void aTopicStaysWithItsMemberWhileMessagesAreUnfinished() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        dispatcher.keepOrder(message -> message.topic().value());
        Member one = join(dispatcher, "one", 2);
        dispatch(dispatcher, "a", "a", "a");
        Member two = join(dispatcher, "two", 2);
        dispatch(dispatcher, "b");
        assertThat(one.payloads()).containsExactly("a0", "a1");
        assertThat(two.payloads()).containsExactly("b3");
        acknowledge(dispatcher, one);
        assertThat(one.payloads().size() + two.payloads().size()).isEqualTo(2);
        assertThat(finished).hasSize(2);
    }

    @Test
    void aMessageThatNobodyAcceptsIsFinished() {
        GroupDispatcher dispatcher = dispatcher(Distribution.ROUND_ROBIN);
        Member one = join(dispatcher, "one", 2);
        Member two = join(dispatcher, "two", 2);
        dispatch(dispatcher, "a");
        GroupMessage large = one.has.remove(0);
        dispatcher.returned(one, large.source(), Reason.TOO_LARGE);
        dispatcher.sendToMembers();
        assertThat(two.has).containsExactly(large);
        dispatcher.returned(two, large.source(), Reason.TOO_LARGE);
        assertThat(finished).containsExactly(large);
    }

    @Test
    void aRefusedMessageDoesNotStopTheGroupWhileItWaitsForABusyMember() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member busy = join(dispatcher, "busy", 1);
        dispatch(dispatcher, "a");
        Member small = join(dispatcher, "small", 9);
        dispatch(dispatcher, "b");
        GroupMessage large = small.has.remove(0);
        dispatcher.returned(small, large.source(), Reason.TOO_LARGE);
        assertThat(writable).isTrue();
        dispatch(dispatcher, "c");
        assertThat(small.payloads()).containsExactly("c2");

        dispatcher.leave(busy, false);
        dispatcher.sendToMembers();
        assertThat(finished).containsExactly(large);
        assertThat(small.payloads()).containsExactly("c2", "a0");
        assertThat(writable).isTrue();
    }

    @Test
    void anOrderedGroupDoesNotGiveARefusedMessageToTheSameMemberAgain() {
        GroupDispatcher dispatcher = dispatcher(Distribution.ROUND_ROBIN);
        dispatcher.keepOrder(message -> message.topic().value());
        Member small = join(dispatcher, "small", 9);
        Member large = join(dispatcher, "large", 9);
        dispatch(dispatcher, "a", "a");
        dispatcher.returned(small, small.has.remove(0).source(), Reason.TOO_LARGE);
        dispatch(dispatcher, "a");
        assertThat(small.payloads()).containsExactly("a1");
        assertThat(large.has).isEmpty();

        acknowledge(dispatcher, small);
        assertThat(large.payloads()).containsExactly("a0", "a2");
    }

    /** Members come, go and acknowledge messages at random. Order holds for each topic, and nothing is lost. */
    @ParameterizedTest
    @EnumSource
    void keepsTheOrderOfEachTopicInAnyCase(Distribution distribution) {
        Random random = new Random(14);
        for (int run = 0; run < 50; run++) {
            GroupDispatcher dispatcher = dispatcher(distribution);
            dispatcher.keepOrder(message -> message.topic().value());
            finished.clear();
            lastOffset = 0;
            List<Member> members = new ArrayList<>();
            for (int step = 0; step < 300; step++) {
                int choice = random.nextInt(10);
                if (members.isEmpty() || choice == 0) {
                    Member member = new Member("member" + step, 1 + random.nextInt(4));
                    members.add(member);
                    dispatcher.join(member, false);
                } else if (choice == 1) {
                    dispatcher.leave(members.remove(random.nextInt(members.size())), random.nextBoolean());
                } else if (choice < 6 && writable) {
                    dispatcher.dispatch(message("t" + random.nextInt(3)));
                } else {
                    Member member = members.get(random.nextInt(members.size()));
                    if (!member.has.isEmpty()) { // clients acknowledge in order
                        dispatcher.done(member, member.has.remove(0).source());
                    }
                }
                dispatcher.sendToMembers();
            }
            Member last = new Member("last", 9);
            dispatcher.join(last, false);
            members.forEach(member -> dispatcher.leave(member, true));
            dispatcher.sendToMembers();
            while (!last.has.isEmpty()) {
                acknowledge(dispatcher, last);
            }
            assertThat(finished).as("run %d", run).hasSize((int) lastOffset).doesNotHaveDuplicates();
            for (String topic : List.of("t0", "t1", "t2")) {
                assertThat(finished.stream()
                                .filter(each -> each.head().topic().value().equals(topic))
                                .map(each -> each.source().offset()))
                        .as("run %d, order of %s", run, topic)
                        .isSorted();
            }
        }
    }

    @Test
    void givesNoMessageThatHasExpiredWhileItWaited_MQTT5_3_3_2_5() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        GroupMessage first = message("a");
        GroupMessage late =
                new GroupMessage(GROUP, first.packetId(), first.qos(), first.source(), first.content(), 1, false, 0);
        dispatcher.dispatch(late);
        dispatch(dispatcher, "b");
        Member member = new Member("member", 5);
        dispatcher.join(member, false);
        dispatcher.sendToMembers();
        assertThat(member.payloads()).containsExactly("b1");
        assertThat(finished).containsExactly(late);
        assertThat(expired).isOne();
    }

    private GroupDispatcher queue() {
        GroupDispatcher queue = GroupDispatcher.ofQueue(Host.system(), new Recorder(), () -> 0, cache.budget());
        queue.resumed(Set.of());
        return queue;
    }

    /** Dispatches messages of a megabyte while the group takes them. */
    private void fill(GroupDispatcher dispatcher) {
        Message large = new Message(new TopicName("a"), Payload.of(new byte[1 << 20]), Qos.AT_LEAST_ONCE, false, null);
        while (writable) {
            GroupMessage next = message("a");
            next.content().release();
            dispatcher.dispatch(new GroupMessage(
                    GROUP,
                    next.packetId(),
                    next.qos(),
                    next.source(),
                    cache.keep(large, next.source(), Use.GROUPS),
                    0,
                    false,
                    0));
        }
        dispatcher.sendToMembers();
    }

    @Test
    void limitsTheBytesOfAConsumerAndOfAQueue() {
        GroupDispatcher queue = queue();
        List<Member> consumers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            consumers.add(join(queue, "consumer" + i, 100));
            fill(queue);
        }
        assertThat(consumers).extracting(each -> each.has.size()).containsExactly(16, 16, 16, 16, 0);

        queue.leave(consumers.get(0), false);
        queue.sendToMembers();

        assertThat(consumers.get(4).has).hasSize(16);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumersGetOneMessageAtATimeUntilAnotherQueueFreesMemory(boolean isClosed) {
        cache.budget().add(Use.GROUPS, cache.budget().room(Use.GROUPS) - 800); // room for four heads
        GroupDispatcher first = queue();
        Member slow = join(first, "slow", 100);
        fill(first);
        GroupDispatcher second = queue();
        Member other = join(second, "other", 100);
        fill(second);
        assertThat(slow.has).hasSize(4);
        assertThat(other.has).hasSize(1);

        if (isClosed) {
            first.close();
        } else {
            acknowledge(first, slow);
        }
        second.dispatchWaiting();
        fill(second);

        assertThat(other.has).hasSize(4);
    }

    @Test
    void aMemberThatArrivesBeforeItsMoveIsKnownKeepsItsMessagesAndTheirOrder() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        ExpectedMembers expected = new ExpectedMembers(Host.system(), dispatcher, () -> 0);
        Member before = join(dispatcher, "before", 2);
        dispatch(dispatcher, "a", "a", "a");
        Kept kept = new Kept(7, List.of(before.has.get(0).source()), List.of());

        Member after = new Member("after", 3);
        dispatcher.join(after, true);
        expected.keeps(after, kept);
        dispatcher.start(after);
        expected.moves(before, kept, Duration.ofMinutes(1));
        dispatcher.leave(before, false);
        expected.checkOrder();
        dispatcher.sendToMembers();

        assertThat(after.payloads()).containsExactly("a1", "a2");
        assertThat(dispatcher.heldBy(after)).hasSize(3);
        assertThat(expected.exist()).isFalse();
    }

    @Test
    void waitsForAnUnknownMoveUntilTheGatewaysHaveReported() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        AtomicLong clock = new AtomicLong(10);
        ExpectedMembers expected = new ExpectedMembers(Host.system(), dispatcher, clock::get);
        Member member = join(dispatcher, "member", 2);
        expected.keeps(member, new Kept(7, List.of(), List.of()));
        dispatch(dispatcher, "a");

        clock.addAndGet(Duration.ofMinutes(1).toNanos());
        expected.dropLate();
        expected.reported(9);
        assertThat(dispatcher.heldBy(member)).isEmpty();

        expected.reported(11);
        assertThat(dispatcher.heldBy(member)).hasSize(1);
    }

    private static GroupMessage changed(GroupMessage message, int packetId, Qos qos) {
        return new GroupMessage(GROUP, packetId, qos, message.source(), message.content(), 0, false, 0);
    }

    private GroupMessage dispatchWith(GroupDispatcher dispatcher, Qos qos) {
        GroupMessage next = message("a");
        GroupMessage message = changed(next, next.packetId(), qos);
        dispatcher.dispatch(message);
        dispatcher.sendToMembers();
        return message;
    }

    @Test
    void aMessageAfterTheEndTakesNoMemory() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        GroupMessage late = message("a");
        late.content().release();
        long room = cache.budget().room(Use.GROUPS);
        dispatcher.close();

        dispatcher.dispatch(late.with(cache.keep(late.head(), late.source(), Use.GROUPS)));

        assertThat(cache.budget().room(Use.GROUPS)).isEqualTo(room);
    }

    @Test
    void aMessageWithTwoPacketIdsIsGivenOnceAndFinishedWithBoth() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member member = join(dispatcher, "member", 9);
        GroupMessage first = dispatchWith(dispatcher, Qos.AT_LEAST_ONCE);

        dispatcher.dispatch(changed(first, 7, first.qos()).with(cache.keep(first.head(), first.source())));
        dispatcher.sendToMembers();
        assertThat(member.has).hasSize(1);
        acknowledge(dispatcher, member);

        assertThat(finished).extracting(GroupMessage::packetId).containsExactly(first.packetId(), 7);
    }

    @Test
    void aMessageOfQos2ThatHasLeftTheStoredSessionGoesToNoOtherMember() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member leaving = join(dispatcher, "leaving", 9);
        dispatchWith(dispatcher, Qos.EXACTLY_ONCE);
        GroupMessage stillStored = dispatchWith(dispatcher, Qos.EXACTLY_ONCE);
        Member staying = join(dispatcher, "staying", 9);

        dispatcher.pause();
        dispatcher.leave(leaving, true);
        dispatcher.resumed(Set.of(stillStored.source()));
        dispatcher.sendToMembers();

        assertThat(staying.has).extracting(GroupMessage::source).containsExactly(stillStored.source());
    }

    @Test
    void aMemberThatReturnsDoesNotTakeAMessageFromAnotherMember() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member working = join(dispatcher, "working", 9);
        GroupMessage message = dispatchWith(dispatcher, Qos.AT_LEAST_ONCE);
        Member late = join(dispatcher, "late", 9);

        dispatcher.assign(late, new Kept(7, List.of(message.source()), List.of(message.source())));
        dispatcher.sendToMembers();

        assertThat(late.has).isEmpty();
        assertThat(dispatcher.heldBy(working)).containsExactly(message);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageOfQos0IsGivenAgainOnlyIfItWasCertainlyNotSent_MQTT_4_3_1_1(boolean hasUnknownResult) {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member leaving = join(dispatcher, "leaving", 9);
        dispatchWith(dispatcher, Qos.AT_MOST_ONCE);
        Member staying = join(dispatcher, "staying", 9);

        dispatcher.leave(leaving, hasUnknownResult);
        dispatcher.sendToMembers();

        assertThat(staying.has).hasSize(hasUnknownResult ? 0 : 1);
    }

    @Test
    void anOrderedGroupReadsOnWhileAMessageWaitsForItsMember() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        dispatcher.keepOrder(message -> message.topic().value());
        join(dispatcher, "busy", 1);
        dispatch(dispatcher, "a");
        Member free = join(dispatcher, "free", 1);

        dispatch(dispatcher, "a");

        assertThat(free.has).isEmpty();
        assertThat(writable).isTrue();
    }

    @Test
    void aRefusedMessageWaitsWhileAllMembersAreStopped() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member small = join(dispatcher, "small", 9);
        GroupMessage large = dispatchWith(dispatcher, Qos.AT_LEAST_ONCE);
        Member other = new Member("other", 9);
        dispatcher.join(other, true);
        dispatcher.stop(small);

        dispatcher.returned(small, large.source(), Reason.TOO_LARGE);
        dispatcher.start(other);
        dispatcher.sendToMembers();

        assertThat(other.has).containsExactly(large);
    }

    @Test
    void aSkippedMessageReturnsToItsMemberOnlyIfThereIsNoOther() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member busy = join(dispatcher, "busy", 1);
        dispatch(dispatcher, "a");
        Member skipping = join(dispatcher, "skipping", 9);
        dispatch(dispatcher, "b", "c");
        GroupMessage skipped = skipping.has.remove(0);
        acknowledge(dispatcher, skipping);

        dispatcher.returned(skipping, skipped.source(), Reason.SILENT);
        dispatcher.sendToMembers();
        assertThat(skipping.has).isEmpty();

        dispatcher.leave(busy, false);
        dispatcher.sendToMembers();
        assertThat(skipping.payloads()).containsExactly("a0", "b1");
    }

    @Test
    void aMemberThatAnswersAgainGetsNoSecondCopy() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member member = join(dispatcher, "member", 9);
        dispatch(dispatcher, "a", "a");
        member.has.forEach(each -> dispatcher.returned(member, each.source(), Reason.SILENT));

        dispatcher.done(member, member.has.get(0).source());
        dispatcher.sendToMembers();

        assertThat(dispatcher.heldBy(member)).hasSize(1);
        assertThat(member.payloads()).containsExactly("a0", "a1");
    }

    @Test
    void aFinishedMessageOfQos0DoesNotShowThatTheClientWorks() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member member = join(dispatcher, "member", 9);
        GroupMessage unacknowledged = dispatchWith(dispatcher, Qos.AT_LEAST_ONCE);
        dispatcher.done(member, dispatchWith(dispatcher, Qos.AT_MOST_ONCE).source());

        dispatcher.returned(member, unacknowledged.source(), Reason.SILENT);
        dispatch(dispatcher, "b");

        assertThat(member.payloads()).containsExactly("a0", "a1");
    }

    @Test
    void doesNotWaitForAMemberThatIsAway() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        Member member = join(dispatcher, "member", 9);
        dispatch(dispatcher, "a");
        assertThat(dispatcher.waitsForMembers()).isTrue();

        dispatcher.setAway(member);

        assertThat(dispatcher.waitsForMembers()).isFalse();
    }

    @Test
    void theNextHolderGivesNoMessageWhileEarlierOnesMayComeBack() {
        GroupDispatcher dispatcher = dispatcher(Distribution.FREE_WINDOW);
        ExpectedMembers expected = new ExpectedMembers(Host.system(), dispatcher, () -> 0);
        dispatch(dispatcher, "a", "a");
        expected.inherit(
                new GroupHandover(Map.of(Kept.NO_MOVE, 0L), DeliveryMemory.AbsenceEnd.NONE, List.of(1, 2), List.of(1)));
        Member member = join(dispatcher, "member", 9);

        expected.reported(1);
        dispatcher.sendToMembers();

        assertThat(member.payloads()).containsExactly("a0", "a1");
    }
}
