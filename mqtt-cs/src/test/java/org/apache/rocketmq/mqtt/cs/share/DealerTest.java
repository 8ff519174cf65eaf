// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DealerTest {

    private static final Claim GROUP = new Claim(new ClientId("group"), 1);

    private final List<GroupMessage> finished = new ArrayList<>();
    private boolean writable;
    private int expired;
    private long lastOffset;

    private Dealer dealer(Distribution distribution) {
        Dealer dealer = new Dealer(new Recorder(), distribution, () -> 0);
        dealer.resumed(Set.of());
        return dealer;
    }

    private final class Recorder implements Dealer.Output {
        @Override
        public void finished(GroupMessage message) {
            finished.add(message);
        }

        @Override
        public void expired() {
            expired++;
        }

        @Override
        public void tellMembersSoon() {}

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
            return has.stream().map(each -> each.message().payload().utf8()).toList();
        }
    }

    private GroupMessage message(String topic) {
        long offset = lastOffset++;
        Message message = new Message(
                new TopicName(topic), Payload.ofUtf8(topic + offset), Qos.AT_LEAST_ONCE, false, new ClientId(topic));
        return new GroupMessage(
                GROUP,
                (int) offset + 1,
                Qos.AT_LEAST_ONCE,
                new Delivery.Queued(new QueueName("q"), "b", offset, offset),
                message);
    }

    private void deal(Dealer dealer, String... topics) {
        for (String topic : topics) {
            dealer.deal(message(topic));
        }
        dealer.tellMembers();
    }

    private static Member join(Dealer dealer, String name, int window) {
        Member member = new Member(name, window);
        dealer.join(member);
        return member;
    }

    private static void acknowledge(Dealer dealer, Member member) {
        List<GroupMessage> all = List.copyOf(member.has);
        member.has.clear();
        all.forEach(each -> dealer.done(member, each.source()));
        dealer.tellMembers();
    }

    @Test
    void aFullMemberDoesNotStopTheOthers() {
        Dealer dealer = dealer(Distribution.FREE_WINDOW);
        Member full = join(dealer, "full", 1);
        Member free = join(dealer, "free", 3);
        deal(dealer, "a", "a", "a", "a");
        assertThat(full.has).hasSize(1);
        assertThat(free.has).hasSize(3);
        assertThat(writable).isFalse();

        acknowledge(dealer, free);
        assertThat(writable).isTrue();
        deal(dealer, "a", "a", "a");
        assertThat(free.has).hasSize(3);
        assertThat(full.has).hasSize(1);
    }

    @Test
    void membersThatAreAlwaysReadyGetTheirTurns() {
        Dealer dealer = dealer(Distribution.FREE_WINDOW);
        List<Member> members = List.of(new Member("one", 9), new Member("two", 9), new Member("three", 9));
        members.forEach(dealer::join);
        List<String> got = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            deal(dealer, "a");
            for (Member member : members) {
                if (!member.has.isEmpty()) {
                    got.add(member.name());
                    acknowledge(dealer, member);
                }
            }
        }
        assertThat(got)
                .hasSize(6)
                .startsWith(got.get(3), got.get(4), got.get(5))
                .containsAll(List.of("one", "two", "three"));
    }

    @Test
    void aQuickMemberGetsSeveralMessagesTogether() {
        Dealer dealer = dealer(Distribution.FREE_WINDOW);
        Member quick = join(dealer, "quick", 20);
        deal(dealer, "a");
        acknowledge(dealer, quick);
        Member unknown = join(dealer, "unknown", 20);
        IntStream.range(0, 10).forEach(i -> dealer.deal(message("a")));
        dealer.tellMembers();
        assertThat(quick.has).hasSizeGreaterThanOrEqualTo(8);
        dealer.leave(quick, false);
        dealer.tellMembers();
        assertThat(unknown.has).hasSize(10);
    }

    @Test
    void roundRobinGivesEachMemberItsTurn() {
        Dealer dealer = dealer(Distribution.ROUND_ROBIN);
        Member one = join(dealer, "one", 9);
        Member two = join(dealer, "two", 9);
        deal(dealer, "a", "a", "a", "a");
        assertThat(one.payloads()).containsExactly("a0", "a2");
        assertThat(two.payloads()).containsExactly("a1", "a3");
    }

    @Test
    void stickyKeepsOneMemberUntilItLeaves() {
        Dealer dealer = dealer(Distribution.STICKY);
        Member one = join(dealer, "one", 2);
        Member two = join(dealer, "two", 9);
        deal(dealer, "a", "a", "a");
        assertThat(one.payloads()).containsExactly("a0", "a1");
        assertThat(two.has).isEmpty();
        dealer.leave(one, false);
        dealer.tellMembers();
        assertThat(two.payloads()).containsExactly("a0", "a1", "a2");
    }

    @ParameterizedTest
    @EnumSource(names = {"HASH_TOPIC", "HASH_CLIENT"})
    void hashKeepsATopicOrPublisherWithItsMember(Distribution distribution) {
        Dealer dealer = dealer(distribution);
        Member one = join(dealer, "one", 99);
        Member two = join(dealer, "two", 99);
        for (int i = 0; i < 3; i++) {
            deal(dealer, "a", "b", "c", "d", "e", "f", "g", "h");
        }
        Set<TopicName> ofOne = topics(one);
        assertThat(ofOne).isNotEmpty().doesNotContainAnyElementsOf(topics(two));
        assertThat(one.has.size() + two.has.size()).isEqualTo(24);
    }

    private static Set<TopicName> topics(Member member) {
        Set<TopicName> topics = new HashSet<>();
        member.has.forEach(each -> topics.add(each.message().topic()));
        return topics;
    }

    @Test
    void aTopicStaysWithItsMemberWhileMessagesAreUnfinished() {
        Dealer dealer = dealer(Distribution.FREE_WINDOW);
        dealer.keepOrder(new OrderBy(OrderBy.TOPIC));
        Member one = join(dealer, "one", 2);
        deal(dealer, "a", "a", "a");
        Member two = join(dealer, "two", 2);
        deal(dealer, "b");
        assertThat(one.payloads()).containsExactly("a0", "a1");
        assertThat(two.payloads()).containsExactly("b3");
        acknowledge(dealer, one);
        assertThat(one.payloads().size() + two.payloads().size()).isEqualTo(2);
        assertThat(finished).hasSize(2);
    }

    @Test
    void aMessageThatNobodyAcceptsIsFinished() {
        Dealer dealer = dealer(Distribution.ROUND_ROBIN);
        Member one = join(dealer, "one", 2);
        Member two = join(dealer, "two", 2);
        deal(dealer, "a");
        GroupMessage large = one.has.remove(0);
        dealer.returned(one, large.source(), Reason.TOO_LARGE);
        dealer.tellMembers();
        assertThat(two.has).containsExactly(large);
        dealer.returned(two, large.source(), Reason.TOO_LARGE);
        assertThat(finished).containsExactly(large);
    }

    @Test
    void aRefusedMessageDoesNotStopTheGroupWhileItWaitsForABusyMember() {
        Dealer dealer = dealer(Distribution.FREE_WINDOW);
        Member busy = join(dealer, "busy", 1);
        deal(dealer, "a");
        Member small = join(dealer, "small", 9);
        deal(dealer, "b");
        GroupMessage large = small.has.remove(0);
        dealer.returned(small, large.source(), Reason.TOO_LARGE);
        assertThat(writable).isTrue();
        deal(dealer, "c");
        assertThat(small.payloads()).containsExactly("c2");

        dealer.leave(busy, false);
        dealer.tellMembers();
        assertThat(finished).containsExactly(large);
        assertThat(small.payloads()).containsExactly("c2", "a0");
        assertThat(writable).isTrue();
    }

    @Test
    void anOrderedGroupDoesNotGiveARefusedMessageToTheSameMemberAgain() {
        Dealer dealer = dealer(Distribution.ROUND_ROBIN);
        dealer.keepOrder(new OrderBy(OrderBy.TOPIC));
        Member small = join(dealer, "small", 9);
        Member large = join(dealer, "large", 9);
        deal(dealer, "a", "a");
        dealer.returned(small, small.has.remove(0).source(), Reason.TOO_LARGE);
        deal(dealer, "a");
        assertThat(small.payloads()).containsExactly("a1");
        assertThat(large.has).isEmpty();

        acknowledge(dealer, small);
        assertThat(large.payloads()).containsExactly("a0", "a2");
    }

    /** Members come, go and acknowledge messages at random. Order holds for each topic, and nothing is lost. */
    @ParameterizedTest
    @EnumSource
    void keepsTheOrderOfEachTopicInAnyCase(Distribution distribution) {
        Random random = new Random(14);
        for (int run = 0; run < 50; run++) {
            Dealer dealer = dealer(distribution);
            dealer.keepOrder(new OrderBy(OrderBy.TOPIC));
            finished.clear();
            lastOffset = 0;
            List<Member> members = new ArrayList<>();
            for (int step = 0; step < 300; step++) {
                int choice = random.nextInt(10);
                if (members.isEmpty() || choice == 0) {
                    Member member = new Member("member" + step, 1 + random.nextInt(4));
                    members.add(member);
                    dealer.join(member);
                } else if (choice == 1) {
                    dealer.leave(members.remove(random.nextInt(members.size())), random.nextBoolean());
                } else if (choice < 6 && writable) {
                    dealer.deal(message("t" + random.nextInt(3)));
                } else {
                    Member member = members.get(random.nextInt(members.size()));
                    if (!member.has.isEmpty()) { // clients acknowledge in order
                        dealer.done(member, member.has.remove(0).source());
                    }
                }
                dealer.tellMembers();
            }
            Member last = new Member("last", 9);
            dealer.join(last);
            members.forEach(member -> dealer.leave(member, true));
            dealer.tellMembers();
            while (!last.has.isEmpty()) {
                acknowledge(dealer, last);
            }
            assertThat(finished).as("run %d", run).hasSize((int) lastOffset).doesNotHaveDuplicates();
            for (String topic : List.of("t0", "t1", "t2")) {
                assertThat(finished.stream()
                                .filter(each -> each.message().topic().value().equals(topic))
                                .map(each -> each.source().offset()))
                        .as("run %d, order of %s", run, topic)
                        .isSorted();
            }
        }
    }

    @Test
    void givesNoMessageThatHasExpiredWhileItWaited_MQTT5_3_3_2_5() {
        Dealer dealer = dealer(Distribution.FREE_WINDOW);
        GroupMessage first = message("a");
        GroupMessage late = new GroupMessage(GROUP, first.packetId(), first.qos(), first.source(), first.message(), 1);
        dealer.deal(late);
        deal(dealer, "b");
        Member member = new Member("member", 5);
        dealer.join(member);
        dealer.tellMembers();
        assertThat(member.payloads()).containsExactly("b1");
        assertThat(finished).containsExactly(late);
        assertThat(expired).isOne();
    }
}
