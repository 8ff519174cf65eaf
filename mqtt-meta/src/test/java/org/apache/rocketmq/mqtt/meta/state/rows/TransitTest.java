// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.StateTestBase;
import org.apache.rocketmq.mqtt.meta.state.TableDump;
import org.apache.rocketmq.mqtt.meta.state.storage.RouteReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parked and drained claims as time passes. Each begins at second 1, with a patience or delay of 60 seconds. */
final class TransitTest extends StateTestBase {
    private static final ClientId CLIENT = new ClientId("c");
    private static final Payload SEAL = Payload.ofUtf8("seal");
    private static final TopicFilter FILTER = new TopicFilter("f");
    private static final Command.ClaimSession RETURN = new Command.ClaimSession(CLIENT, "n1", true, null, Map.of(), 0L);

    @ParameterizedTest
    @CsvSource({"0, 0, 61", "0, 30, 61", "5, 0, 61", "5, 30, 66", "100, 30, 91"})
    void willDelayAndExpiryBeginAfterThePatience(long expiry, long delay, long dueSecond) throws Exception {
        park(claim(expiry, delay));
        passTo(60_999);
        assertThat(writer.apply("leader", new Command.ExpireSessions(writer.now, 10)))
                .isEqualTo(new Result.Expired(0));
        assertThat(state.nextDueMillis()).isEqualTo(61_000);
        if (dueSecond > 61) {
            passTo(61_000);
        }

        assertWillIsDueAt(dueSecond);
        assertNothingStays();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 61", "0, 90, 61", "5, 90, 61", "100, 30, 61", "100, 90, 91", "70, 90, 71"})
    void drainedWillWaitsForTheLongerDelayAlsoIfItsNodeEnds(long expiry, long delay, long dueSecond) throws Exception {
        writer.done("n1", new Command.DelayWill(claim(expiry, delay), 60_000));
        writer.done("n1", new Command.LeaveNode("n1", 1));
        writer.join("n1", 1);

        assertWillIsDueAt(dueSecond);
        assertNothingStays();
    }

    @ParameterizedTest
    @CsvSource({"0, 60999, false", "5, 60999, false", "100, 60999, false", "0, 61000, true", "100, 61000, true"})
    void onlyAReturnInTimeCancelsADrainedWill(long expiry, long atMillis, boolean isDue) throws Exception {
        drain(expiry);
        passTo(30_000);
        writer.now = atMillis;

        Claimed next = claimed(RETURN);

        assertThat(next.overtaken() != null).isEqualTo(isDue);
        writer.done("n1", new Command.ReleaseSession(next.claim(), List.of()));
        assertNothingStays();
        assertThat(wills()).isEmpty();
    }

    @Test
    void drainedWillOutlivesItsSessionUnseen() {
        drain(100);
        assertThat(writer.apply("leader", new Command.ExpireSessions(2_000, 10)))
                .isEqualTo(new Result.Expired(1));

        assertThat(list(true, true)).isEmpty();
        assertThat(((Answer.FoundClient) state.query(new Query.FindClient(CLIENT, true))).client())
                .isNull();
        assertWillIsDueAt(61);
    }

    @Test
    void operatorNeitherCancelsAWillNorOvertakesAParkedClient() {
        drain(100);
        assertThat(claimed(new Command.ClaimForOperator(RETURN)).overtaken()).isNotNull();

        park(claim(0, 0));
        assertThat(writer.apply("n1", new Command.ClaimForOperator(RETURN))).isEqualTo(new Result.Moving());
    }

    @Test
    void parkedClientCountsAsConnectedWithoutAnyNode() {
        park(claim(0, 0));
        writer.done("n1", new Command.LeaveNode("n1", 1));

        assertThat(list(true, false)).singleElement().matches(Answer.Client::isParked);
        assertThat(list(false, true)).isEmpty();
        assertThat(state.query(new Query.Status()))
                .isEqualTo(new Answer.StatusCounts(0, 1, 0, 2, 0, 0, state.appliedIndex()));
    }

    @Test
    void resumedSessionWithoutExpiryEndsOnlyWithItsConnection() throws Exception {
        claim(100, 0);
        Claim parked = park(claim(0, 0));
        passTo(60_000);

        Claim next = unpark(parked).claim();

        writer.done("n1", new Command.WriteSession(next, List.of(new SessionChange.Received(1, "key"))));
        writer.done("n1", new Command.ReleaseSession(next, List.of()));
        assertNothingStays();
    }

    @Test
    void routesNeverLapse() {
        Claim claim = claim(0, 0);
        writer.done("n1", new Command.AddRoutes("n1", List.of(FILTER)));
        RouteReader reader = new RouteReader(state, "n1", 1);
        reader.catchUp();

        park(claim);
        writer.done("n1", new Command.LeaveNode("n1", 1));
        writer.join("n1", 1);
        writer.done("n1", new Command.AddRoutes("n1", List.of(FILTER)));
        unpark(claim);

        while (!reader.read().rows().isEmpty()) {
            assertThat(reader.rows).anyMatch(row -> row.endsWith("/c")).anyMatch(row -> row.endsWith("/f"));
        }
        assertThat(reader.rows).containsExactly("FILTER n1/f", "PEER n1/c");
    }

    @Test
    void claimLeavesAnUnparkedSessionAMoment() {
        Claim moved = unpark(park(claim(0, 0))).claim();
        assertThat(writer.apply("n1", RETURN)).isEqualTo(new Result.Moving());

        writer.now += Result.Moving.ARRIVAL_MILLIS;
        assertThat(claimed(RETURN).claim().epoch()).isEqualTo(moved.epoch() + 1);
    }

    @Test
    void onlyTheAbandonedAttemptEnds() throws Exception {
        unpark(park(claim(0, 0)));

        writer.done("n1", new Command.AbandonUnpark("n1", CLIENT, 6));
        assertThat(wills()).isEmpty();
        writer.done("n1", new Command.AbandonUnpark("n1", CLIENT, 7));
        assertThat(wills()).hasSize(1);
        assertNothingStays();
    }

    private Claim claim(long expirySeconds, long delaySeconds) {
        Will will = new Will(
                new TopicName("will"),
                Payload.EMPTY,
                Qos.AT_LEAST_ONCE,
                false,
                delaySeconds,
                Will.NEVER,
                PublishProperties.NONE);
        return writer.claim("n1", "c", false, expirySeconds, will).claim();
    }

    private Claim park(Claim claim) {
        SessionChange subscribed =
                new SessionChange.Subscribed(FILTER, Qos.AT_MOST_ONCE, new QueueName("q"), StartPoint.EARLIEST);
        writer.done("n1", new Command.ParkSession(claim, List.of(subscribed), SEAL, 60_000));
        return claim;
    }

    private Claimed unpark(Claim parked) {
        return claimed(new Command.UnparkSession("n1", parked, SEAL, 7));
    }

    private void drain(long expirySeconds) {
        Claim claim = claim(expirySeconds, 0);
        writer.done("n1", new Command.DelayWill(claim, 60_000));
        assertThat(writer.apply("n1", new Command.EndSession("n1", claim, List.of())))
                .isEqualTo(new Result.Ended(null));
    }

    private Claimed claimed(Command command) {
        return ((Result.Claimed) writer.apply("n1", command)).outcome();
    }

    private void assertWillIsDueAt(long second) {
        passTo(second * 1_000 - 1);
        assertThat(wills()).isEmpty();
        passTo(second * 1_000);
        assertThat(wills()).hasSize(1);
    }

    private void assertNothingStays() throws Exception {
        passTo(1_000_000);
        assertThat(TableDump.of(state, temp.resolve("dump")).keySet())
                .noneMatch(row -> row.matches("(claims|sessions|idle|removed|routes) .*"));
        Answer.StatusCounts counts = (Answer.StatusCounts) state.query(new Query.Status());
        assertThat(List.of(counts.sessions(), counts.claims())).containsOnly(0L);
    }

    private void passTo(long millis) {
        writer.now = millis;
        writer.done("leader", new Command.ExpireNodes(0));
    }

    private List<Answer.Client> list(boolean connected, boolean absent) {
        return ((Answer.ClientPage) state.query(new Query.ListClients("", null, 10, connected, absent, null)))
                .clients();
    }

    private List<DueWill> wills() {
        return ((Answer.WillPage) state.query(new Query.DueWills("n1", 1, 0, 1 << 20, true))).wills();
    }
}
