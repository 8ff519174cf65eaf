// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence.Rule;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which retained message wins when a topic has several writers. */
final class PrecedenceTest extends StateTestBase {
    private static final TopicName TOPIC = new TopicName("t");

    @BeforeEach
    void useAllFeatures() {
        join("n1");
    }

    /** Many claims end in several entries. */
    @ParameterizedTest
    @ValueSource(ints = {0, NodeRemains.ROWS_PER_ENTRY + 1})
    void theWillOfADeadNodeIsHeldSinceItsLastRenewal(int others) {
        join("n2");
        for (int i = 0; i < others; i++) {
            writer.claim("n2", "c" + i, true, null);
        }
        connect("n2", "old", "offline");
        writer.now = 9_000;
        writer.done("n1", new Command.RenewNode("n1", 1));

        writer.apply("leader", new Command.ExpireNodes(5_000));
        writer.done("leader", new Command.ExpireNodes(5_000));

        assertThat(dueWills()).extracting(DueWill::heldSinceMillis).containsExactly(1_000L);
    }

    @Test
    void aDrainedWillIsHeldSinceItsDrain() {
        Claim claim = connect("n1", "old", "offline");
        writer.done("n1", new Command.DelayWill(claim, 60_000));
        writer.now = 3_000;
        writer.apply("n1", new Command.EndSession("n1", claim, List.of()));
        writer.now = 63_000;
        writer.done("leader", new Command.ExpireNodes(0));

        assertThat(dueWills()).extracting(DueWill::heldSinceMillis).containsExactly(1_000L);
    }

    @Test
    void anElectionDoesNotMoveTheTimeOfADrain() {
        writer.setClockLag(500 + Command.SetClockLag.MARGIN_MILLIS);
        Claim claim = connect("n1", "old", "offline");
        writer.done("n1", new Command.DelayWill(claim, 60_000));
        writer.apply("n1", new Command.EndSession("n1", claim, List.of()));
        writer.setClockLag(2_000);
        writer.now = 63_000;
        writer.done("leader", new Command.ExpireNodes(0));

        assertThat(dueWills()).extracting(DueWill::heldSinceMillis).containsExactly(1_500L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"online", ""})
    void aHeldWillReplacesOnlyWhatIsOlderThanItsEnd(String value) {
        Claim old = connect("n1", "old", "offline");
        publish(connect("n1", "new", "gone"), value);

        assertThat(will(old, Rule.HELD_WILL, 999)).isZero();
        assertThat(will(old, Rule.HELD_WILL, 1_001)).isPositive();
    }

    @Test
    void aHeldWillReplacesItsOwnMessageAndOtherWills() {
        Claim first = connect("n1", "first", "offline");
        Claim second = connect("n1", "second", "offline");
        publish(first, "online");

        assertThat(will(first, Rule.HELD_WILL, 999)).isPositive();
        assertThat(will(second, Rule.HELD_WILL, 999)).isPositive();
    }

    @Test
    void anotherWillYieldsOnlyToAClientWithTheSameWill() {
        Claim old = connect("n1", "old", "offline");
        publish(connect("n1", "same", "offline"), "online");
        assertThat(will(old, Rule.WILL, 999)).isZero();

        publish(connect("n1", "other", "other is offline"), "other is online");
        assertThat(will(old, Rule.WILL, 999)).isPositive();
    }

    @Test
    void tellsWhenTheWriterChanges() {
        Claim first = connect("n1", "first", "offline");
        Claim second = connect("n1", "second", "offline");

        assertThat(List.of(publish(first, "1"), publish(first, ""), publish(first, ""), publish(second, "2")))
                .extracting(Result.Retained::followsOther)
                .containsExactly(false, false, false, true);
    }

    @Test
    void aServiceThatSubscribersGetLastReplacesADevice() {
        publish(connect("n1", "device", "offline"), "new");

        assertThat(ofService(Rule.SERVICE, 900)).isEqualTo(Result.DONE);
        assertThat(ofService(Rule.DELIVERED_SERVICE, 900)).isInstanceOf(Result.Retained.class);
        assertThat(ofService(Rule.DELIVERED_SERVICE, 800)).isEqualTo(Result.DONE);
    }

    @Test
    void aComparedServiceLearnsOfADeviceAndReplacesOnlyThatWrite() {
        Claim device = connect("n1", "device", "offline");
        long revision = publish(device, "new").revision();

        Precedence.Rival rival = ((Result.Yielded) compared(900, 0)).rival();

        assertThat(rival.revision()).isEqualTo(revision);
        assertThat(rival.isOfClient()).isTrue();
        publish(device, "");
        Precedence.Rival removal = ((Result.Yielded) compared(900, rival.atMillis() + 1)).rival();
        assertThat(removal).isEqualTo(new Precedence.Rival(rival.atMillis() + 1, 0, true));
        assertThat(compared(900, removal.atMillis() + 1)).isInstanceOf(Result.Retained.class);
    }

    @Test
    void aComparedServiceYieldsToAnotherOnlyIfThatIsLater() {
        compared(900, 0);
        long revision = ((Result.Retained) compared(900, 0)).revision();

        assertThat(compared(899, 5_000)).isEqualTo(new Result.Yielded(new Precedence.Rival(900, revision, false)));
    }

    private Result compared(long storedAt, long yieldsFrom) {
        return ofService(new Precedence(Rule.COMPARED_SERVICE, yieldsFrom), storedAt);
    }

    @Test
    void aServiceDoesNotReplaceADeviceAfterTheLeaseOfItsReaderHasEnded() {
        join("n2");
        publish(connect("n2", "device", "offline"), "new");
        writer.done("n1", new Command.LeaveNode("n1", 1));

        assertThat(ofService(Rule.DELIVERED_SERVICE, 900)).isEqualTo(Result.DONE);
    }

    @Test
    void aMessageOfQos0OutlastsItsClaimUntilTheNextConnectionWrites() {
        Claim old = connect("n1", "c", "offline");
        Claim next = connect("n1", "c", "offline");
        Message message = new Message(TOPIC, Payload.ofUtf8("late"), Qos.AT_MOST_ONCE, true, old.client());
        Command late = new Command.Retain(
                "n1", message, 2_000, new Origin.Published(old), true, new Precedence(Rule.AT_MOST_ONCE, 0));

        assertThat(writer.apply("n1", late)).isInstanceOf(Result.Retained.class);
        publish(next, "new");
        assertThat(writer.apply("n1", late)).isInstanceOf(Result.Refused.class);
    }

    @Test
    void aLaterPageHasTheValuesOfTheFirst() {
        Claim claim = connect("n1", "c", "offline");
        long first = publish(claim, "1").revision();
        publish(claim, "2");
        publish(claim, "3");

        Answer page = state.query(new Query.FindRetained(new TopicFilter("#"), null, 1_000, true, true, first));

        assertThat(((Answer.RetainedPage) page).page().messages())
                .extracting(Message::revision)
                .containsExactly(first);
    }

    private void join(String node) {
        writer.done(
                node,
                new Command.JoinNode(
                        node,
                        1,
                        node + ":1",
                        null,
                        Arrays.stream(Feature.values()).map(Feature::name).collect(Collectors.toSet())));
    }

    private List<DueWill> dueWills() {
        return ((Answer.WillPage) state.query(new Query.DueWills("n1", 1, 0, 10, true))).wills();
    }

    private Claim connect(String node, String client, String will) {
        return writer.claim(node, client, true, 0, new Will(TOPIC, Payload.ofUtf8(will), Qos.AT_LEAST_ONCE, true))
                .claim();
    }

    private Result.Retained publish(Claim claim, String value) {
        return retain(claim, value, new Origin.Published(claim), Precedence.ALWAYS);
    }

    private long will(Claim claim, Rule rule, long endedAt) {
        return retain(claim, "offline", new Origin.OfWill(claim, 0, false), new Precedence(rule, endedAt))
                .revision();
    }

    private Result.Retained retain(Claim claim, String value, Origin origin, Precedence precedence) {
        Message message = new Message(TOPIC, Payload.ofUtf8(value), Qos.AT_LEAST_ONCE, true, claim.client());
        return (Result.Retained)
                writer.apply("n1", new Command.Retain("n1", message, writer.now, origin, true, precedence));
    }

    private Result ofService(Rule rule, long storedAt) {
        return ofService(new Precedence(rule, 0), storedAt);
    }

    private Result ofService(Precedence precedence, long storedAt) {
        Message message = new Message(TOPIC, Payload.ofUtf8("set"), Qos.AT_LEAST_ONCE, true, null);
        return writer.apply(
                "n1", new Command.Retain("n1", message, storedAt, new Origin.Backend(storedAt), false, precedence));
    }
}
