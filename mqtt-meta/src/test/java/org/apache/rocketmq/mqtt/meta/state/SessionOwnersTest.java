// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.Test;

final class SessionOwnersTest extends StateTestBase {

    private static final ClientId CLIENT = new ClientId("c");
    private static final Person OWNER = new Person(CLIENT, "a", "192.0.2.1", LoginRules.of("allow both"), -7);
    private static final Person OTHER = new Person(CLIENT, "b", "192.0.2.2");
    private static final Command.ClaimSession RESUME =
            new Command.ClaimSession(CLIENT, "n1", false, null, Map.of(), 60L);

    /** Through the formats of the log and of the reply. */
    private Result send(Command command) {
        Result result = writer.apply("n1", MetaCodec.COMMAND.decode(MetaCodec.COMMAND.encode(command)));
        return MetaCodec.REPLY
                .decode(MetaCodec.REPLY.encode(new Reply(0, List.of(result))))
                .results()
                .get(0);
    }

    private Claim granted(Command command) {
        return ((Result.Claimed) send(command)).outcome().claim();
    }

    private SessionStore.Occupied occupied(Command command) {
        return ((Result.Occupied) send(command)).session();
    }

    private Claim storeSession(Command.ClaimSession first) {
        writer.joinWithFeatures("n1", 1);
        Claim claim = granted(first);
        writer.done(
                "n1",
                new Command.ReleaseSession(
                        claim,
                        List.of(new SessionChange.Subscribed(
                                new TopicFilter("f"), Qos.AT_LEAST_ONCE, new QueueName("q"), StartPoint.EARLIEST))));
        return claim;
    }

    @Test
    void theSameUserNeedsOneCommandAndAnApprovalHoldsForOneEpoch() {
        Claim first = storeSession(RESUME.by(OWNER, 0));
        Claim second = granted(RESUME.by(OWNER, 0));
        assertThat(occupied(RESUME.by(OTHER, first.epoch())).claim()).isEqualTo(second);
        granted(RESUME.by(OTHER, second.epoch()));
        assertThat(occupied(RESUME.by(OWNER, 0)).holder()).isEqualTo(OTHER);
    }

    @Test
    void anOperatorAndAMoveKeepTheOwner() {
        storeSession(RESUME.by(OWNER, 0));
        Claim edited = granted(new Command.ClaimForOperator(RESUME));
        writer.done("n1", new Command.ParkSession(edited, List.of(), Payload.ofUtf8("seal"), 1_000));
        assertThat(occupied(new Command.OvertakeSession(RESUME.by(OTHER, 0))).holder())
                .isEqualTo(OWNER);
        granted(new Command.UnparkSession("n1", edited, Payload.ofUtf8("seal"), 1));
        assertThat(occupied(new Command.OvertakeSession(RESUME.by(OTHER, 0))).holder())
                .isEqualTo(OWNER);
    }

    @Test
    void aSessionOfAnEarlierReleaseShowsOnlyItsFilters() {
        storeSession(RESUME);
        SessionStore.Occupied found = occupied(RESUME.by(OTHER, 0));
        assertThat(found.holder()).isNull();
        assertThat(found.state().subscriptions()).containsOnlyKeys(new TopicFilter("f"));
    }

    @Test
    void anExpiredSessionHasNoOwner() {
        storeSession(RESUME.by(OWNER, 0));
        writer.now += 60_000;
        assertThat(send(RESUME.by(OTHER, 0))).isInstanceOf(Result.Claimed.class);
    }

    @Test
    void aClaimForTheOwnSessionGetsNoOtherSessionAndNoUnusedId() {
        writer.joinWithFeatures("n1", 1);
        Command.ClaimSession own = RESUME.by(OWNER, SessionStore.OWN_SESSION);
        assertThat(occupied(own)).isEqualTo(SessionStore.Occupied.unused(CLIENT));

        storeSession(RESUME.by(OWNER, 0));
        assertThat(occupied(RESUME.by(OTHER, SessionStore.OWN_SESSION)).holder())
                .isEqualTo(OWNER);
        writer.done("n1", new Command.ReleaseSession(granted(own), List.of()));

        writer.now += 60_000;
        assertThat(occupied(own)).isEqualTo(SessionStore.Occupied.unused(CLIENT));
    }

    @Test
    void aDueWillHasTheLoginOfItsAuthor() {
        writer.joinWithFeatures("n1", 1);
        Will will = new Will(new TopicName("w"), Payload.EMPTY, Qos.AT_MOST_ONCE, false);
        Claim claim = granted(new Command.ClaimSession(CLIENT, "n1", true, will, Map.of(), 0L, OWNER, 0));
        for (int i = 0; i < 2; i++) { // the second answer comes from the table
            assertThat(((Result.Ended) send(new Command.EndSession("n1", claim, List.of()))).due())
                    .extracting(due -> due.author())
                    .isEqualTo(OWNER);
        }
    }

    @Test
    void theSameUserWithOtherRulesNeedsAnApproval() {
        storeSession(RESUME.by(OWNER, 0));
        Person sibling = new Person(CLIENT, OWNER.user(), OWNER.address(), LoginRules.of("deny both topic=f"));
        assertThat(occupied(RESUME.by(sibling, 0)).holder()).isEqualTo(OWNER);
    }
}
