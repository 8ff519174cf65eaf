// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.memory.GroupMove;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One member of a group that the test plays. The payload of a message is its log position. */
final class SharedSubscriptionTest {
    private static final TopicFilter FILTER = new TopicFilter("$share/g/a");

    private final ScriptedSession session = new ScriptedSession();

    /** What the member has told its group. */
    private final List<String> told = new ArrayList<>();

    @AfterEach
    void close() {
        session.close();
    }

    private SharedSubscription join(int qos) {
        return session.delivery.share(new Group(), new Subscription(FILTER, Qos.of(qos)));
    }

    private static Delivery.Queued source(int position) {
        return new Delivery.Queued(ScriptedSession.queueOf("a"), "x", position, position);
    }

    private void give(SharedSubscription member, int position, int qos) {
        Message message = ScriptedSession.message("a", String.valueOf(position), qos);
        member.take(List.of(new GroupMessage(
                new Claim(new ClientId("group"), 1),
                position,
                Qos.of(qos),
                source(position),
                session.delivery.context.loop.cache.keep(message, source(position)),
                0,
                false,
                0)));
        session.run();
    }

    @Test
    void returnsAMessageThatComesAfterTheUnsubscribe() {
        SharedSubscription member = join(1);
        give(member, 1, 1);
        member.stop();

        give(member, 2, 1);

        assertThat(session.received()).containsExactly("1");
        assertThat(told).containsExactly("stop", "UNSENT 2");
    }

    @Test
    void returnsAMessageThatComesAfterItsDeparture() {
        SharedSubscription member = join(1);
        assertThat(member.departure()).isNotNull();

        give(member, 1, 1);

        assertThat(told).containsExactly("UNSENT 1");
    }

    @Test
    void leavesItsGroupOnlyWhenItsLastMessageIsAcknowledged_MQTT_3_10_4_3() {
        SharedSubscription member = join(1);
        give(member, 1, 1);
        member.stop();
        assertThat(told).containsExactly("stop");

        session.delivery.pubAck(1);

        assertThat(told).containsExactly("stop", "done 1", "leave");
    }

    @Test
    void sendsNothingBeforeTheSubAck() {
        SharedSubscription member = join(1);
        member.awaitConfirmation();
        give(member, 1, 1);
        assertThat(session.received()).isEmpty();

        member.confirmed();

        assertThat(session.received()).containsExactly("1");
    }

    @Test
    void aCleanSessionReturnsAWaitingMessageWhenItsQosRisesTo2() {
        session.writer.isStored = false;
        SharedSubscription member = join(1);
        member.awaitConfirmation();
        give(member, 1, 2);

        member.grant(new Subscription(FILTER, Qos.EXACTLY_ONCE));
        member.confirmed();

        assertThat(session.received()).isEmpty();
        assertThat(told).containsExactly("UNSENT 1");
    }

    @Test
    void doesNotSendAMessageOfQos2ThatItsWriteHasNotTaken() {
        give(join(2), 1, 2);

        session.writer.completeFlushes();

        assertThat(session.received()).isEmpty();
        assertThat(told).containsExactly("UNSENT 1");
        assertThat(session.delivery.window.room()).isEqualTo(ScriptedSession.WINDOW);
    }

    @Test
    void theSessionStoresNothingOfAMessageThatItsGroupKeeps() {
        give(join(1), 1, 1);

        session.delivery.pubAck(1);

        assertThat(session.writer.changes).noneMatch(SessionChange.Completed.class::isInstance);
    }

    @Test
    void aLateAcknowledgementEndsAMessageThatWasGivenBack() {
        SharedSubscription member = join(1);
        give(member, 1, 1);
        assertThat(member.giveBack(1)).isTrue();

        session.delivery.pubAck(1);

        assertThat(told).containsExactly("SILENT 1", "done 1");
    }

    @Test
    void aStalledMemberGivesAllMessagesBackInTheirOrderAndStartsAgainAtAnAcknowledgement() {
        SharedSubscription member = join(1);
        IntStream.rangeClosed(1, ScriptedSession.WINDOW + 1).forEach(i -> give(member, i, 1));

        member.stall();
        assertThat(told).containsExactly("SILENT 1", "SILENT 2", "SILENT 3", "SILENT 4", "stop", "UNSENT 5");

        session.delivery.pubAck(1);
        assertThat(told).endsWith("done 1", "start");
    }

    @Test
    void anAcknowledgementDoesNotStartAStalledMemberThatIsAboutToMove() {
        SharedSubscription member = join(1);
        IntStream.rangeClosed(1, ScriptedSession.WINDOW + 1).forEach(i -> give(member, i, 1));
        member.stall();
        member.pause();

        session.delivery.pubAck(1);
        assertThat(told).doesNotContain("start");

        member.proceed();
        assertThat(told).endsWith("start");
    }

    @Test
    void aMoveWouldGiveMessagesBackUntilTheGroupHasConfirmedThePause() {
        SharedSubscription member = join(1);
        member.pause();
        assertThat(member.wouldGiveBack()).isTrue();

        member.stopped();
        session.run();

        assertThat(member.wouldGiveBack()).isFalse();
    }

    @Test
    void newMessagesWaitForThoseThatAreReadAfterAMove() {
        CompletableFuture<Optional<StoredMessage>> read = new CompletableFuture<>();
        session.brokers.reads.put("x", read);
        SharedSubscription member = join(1);
        member.arrived(moveWithUnsent(1));
        give(member, 2, 1);
        assertThat(session.received()).isEmpty();

        read.complete(Optional.of(new StoredMessage(ScriptedSession.message("a", "1", 1), 1, 1, 0)));

        assertThat(session.received()).containsExactly("1", "2");
    }

    @Test
    void aStoredSessionWithQos2AsksItsGroupForTheUnsentMessagesOfAMove() {
        SharedSubscription member = join(2);

        member.arrived(moveWithUnsent(1));
        session.run();

        assertThat(Objects.requireNonNull(member.arrival()).again()).containsExactly(source(1));
        assertThat(told).isEmpty();
    }

    @Test
    void theTimeOutsOfAGroupRepeatNoOtherMessageToAClientOfMqtt5_MQTT5_4_4_0_1() {
        join(1);
        session.subscribe("b", 1);
        session.queue("b", "x").storeAndRead("m", 1);

        for (int i = 0; i < 5; i++) {
            session.delivery.noticed(LinkActivity.PACKET);
            session.pass(TestSettings.defaults().retryAfter);
        }

        assertThat(session.received()).containsExactly("m");
    }

    private static GroupMove moveWithUnsent(int position) {
        return new GroupMove(FILTER, 1, List.of(), List.of(new GroupMove.Unsent(source(position), false)));
    }

    private final class Group implements SharedGroup {
        @Override
        public void done(GroupMember member, Delivery.Queued message) {
            told.add("done " + message.place());
        }

        @Override
        public void returned(GroupMember member, Delivery.Queued message, Reason reason) {
            told.add(reason + " " + message.place());
        }

        @Override
        public void stop(GroupMember member) {
            told.add("stop");
        }

        @Override
        public void start(GroupMember member) {
            told.add("start");
        }

        @Override
        public void leave(GroupMember member, boolean hasUnknownResult) {
            told.add("leave");
        }

        @Override
        public void moves(GroupMember member, Kept kept, Duration patience, boolean hasUnknownResult) {
            told.add("moves");
        }

        @Override
        public void keeps(GroupMember member, Kept kept) {
            told.add("keeps");
        }
    }
}
