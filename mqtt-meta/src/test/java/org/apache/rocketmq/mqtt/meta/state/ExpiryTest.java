// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.Message;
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
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.Samples;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

/** What happens to ended claims as time passes: delayed wills and the ends of sessions. */
final class ExpiryTest extends StateTestBase {

    private static final long NEVER = Long.MAX_VALUE;

    @Test
    void willIsDueAfterItsDelayAndTheSessionEndsLater_MQTT5_3_1_2_8() {
        Claim claim = writer.claim("n1", "c", false, 100, will(10)).claim();
        assertThat(end(claim)).isNull();
        assertThat(state.nextDueMillis()).isEqualTo(11_000);

        passTo(10_999);
        assertThat(wills("n1")).isEmpty();
        passTo(11_000);
        assertThat(wills("n1")).extracting(DueWill::claim).containsExactly(claim);
        assertThat(counts()).isEqualTo(new Answer.StatusCounts(1, 0, 0, 1, 1, 1, state.appliedIndex()));
        assertThat(state.nextDueMillis()).isEqualTo(101_000);

        passTo(101_000);
        assertThat(wills("n1")).hasSize(1);
        assertThat(counts()).isEqualTo(new Answer.StatusCounts(0, 0, 0, 0, 1, 1, state.appliedIndex()));
        assertThat(state.nextDueMillis()).isEqualTo(NEVER);
    }

    @Test
    void endOfTheSessionMakesADelayedWillDue_MQTT5_3_1_2_8() {
        Claim claim = writer.claim("n1", "c", false, 10, will(100)).claim();
        assertThat(end(claim)).isNull();

        passTo(11_000);

        assertThat(wills("n1")).extracting(DueWill::claim).containsExactly(claim);
        assertThat(counts().sessions()).isZero();
    }

    @Test
    void oldSessionLeavesItsDelayedWill() {
        Claim claim = writer.claim("n1", "c", false, ClaimRequest.LONGEST, will(1_000_000))
                .claim();
        assertThat(end(claim)).isNull();

        assertThat(writer.apply("leader", new Command.ExpireSessions(NEVER, 10)))
                .isEqualTo(new Result.Expired(1));

        assertThat(wills("n1")).extracting(DueWill::claim).containsExactly(claim);
        assertThat(state.nextDueMillis()).isEqualTo(NEVER);
    }

    @Test
    void findsWhatIsDueEarlierThanEverythingBefore() {
        end(writer.claim("n1", "late", false, 100, null).claim());
        assertThat(state.isAnythingDue(100_999)).isFalse();
        assertThat(state.isAnythingDue(101_000)).isTrue();
        passTo(2_000);

        end(writer.claim("n1", "early", false, 10, null).claim());

        assertThat(state.isAnythingDue(11_999)).isFalse();
        assertThat(state.isAnythingDue(12_000)).isTrue();
        passTo(12_000);
        assertThat(counts().sessions()).isEqualTo(1);
        assertThat(state.isAnythingDue(12_000)).isFalse();
    }

    @Test
    void repeatedEndChangesNothing() {
        Claim claim = writer.claim("n1", "c", false, 100, will(10)).claim();
        assertThat(end(claim)).isNull();
        writer.now += 5_000;

        assertThat(end(claim)).isNull();

        assertThat(state.nextDueMillis()).isEqualTo(11_000);
        passTo(11_000);
        assertThat(end(claim)).as("the node is told of the will").isNull();
        assertThat(counts().dueWills()).isEqualTo(1);
    }

    @Test
    void disconnectStartsTheExpiryThatItChooses_MQTT5_3_1_2_23() {
        Claim claim = writer.claim("n1", "c", false, 100, will(0)).claim();

        writer.done("n1", new Command.ReleaseSession(claim, List.of(new SessionChange.ExpiresAfter(7))));

        assertThat(state.nextDueMillis()).isEqualTo(8_000);
        passTo(8_000);
        assertThat(counts()).isEqualTo(new Answer.StatusCounts(0, 0, 0, 0, 1, 0, state.appliedIndex()));
    }

    /** The leader notices the end of a session some time later. */
    @Test
    void claimDoesNotResumeAnExpiredSession_MQTT5_3_1_2_23() {
        Claim early = writer.claim("n1", "c", false, 10, will(20)).claim();
        assertThat(end(early)).isNull();
        writer.now = 11_000;

        Claimed late = writer.claim("n1", "c", false, 10, null);

        assertThat(late.isPresent()).isFalse();
        assertThat(late.overtaken()).usingRecursiveComparison().isEqualTo(new DueWill(early, will(20)));
        assertThat(counts()).isEqualTo(new Answer.StatusCounts(1, 1, 0, 2, 1, 1, state.appliedIndex()));
        assertThat(state.nextDueMillis()).isEqualTo(NEVER);
    }

    @Test
    void claimReceivesAWillWhoseDelayIsOver_MQTT5_3_1_2_8() {
        assertThat(end(writer.claim("n1", "c", false, 100, will(10)).claim())).isNull();
        writer.now = 11_000;

        Claimed late = writer.claim("n1", "c", false, 100, null);

        assertThat(late.isPresent()).isTrue();
        assertThat(late.overtaken()).isNotNull();
    }

    @Test
    void delayedWillOfADeadNodeWaitsForTheNextNode() {
        Claim claim = writer.claim("n1", "c", false, 100, will(10)).claim();
        writer.done("leader", new Command.ExpireNodes(NEVER));
        assertThat(counts().dueWills()).isZero();

        passTo(11_000);
        assertThat(counts()).isEqualTo(new Answer.StatusCounts(1, 0, 0, 1, 0, 1, state.appliedIndex()));

        writer.join("n1", 1);
        assertThat(wills("n1")).extracting(DueWill::claim).containsExactly(claim);
    }

    @Test
    void oneEntryEndsALimitedNumberOfSessions() {
        for (int i = 0; i < 1_001; i++) {
            end(writer.claim("n1", "c" + i, false, 10, null).claim());
        }
        passTo(11_000);
        assertThat(counts().sessions()).isEqualTo(1);
        assertThat(state.nextDueMillis()).as("the leader goes on").isEqualTo(11_000);

        passTo(11_000);

        assertThat(counts().sessions()).isZero();
    }

    @Test
    void countsAreRightAndNoRowRemains() throws RocksDBException {
        for (int node = 0; node < 3; node++) {
            writer.done("s", new Command.JoinNode("node-" + node, 0, "", null));
        }
        Samples samples = new Samples(31);
        for (int i = 1; i <= 6_000; i++) {
            writer.now += 100;
            writer.apply("s", samples.command());
            if (i % 1_000 == 0) {
                assertCounts(TableDump.of(state, temp.resolve("copy" + i)));
            }
        }
        assertThat(counts().sessions()).isPositive();
        assertThat(counts().retained()).isPositive();

        writer.done("leader", new Command.ExpireNodes(NEVER));
        writer.apply("leader", new Command.ExpireSessions(NEVER, 1_000));
        writer.done("last", new Command.JoinNode("last", 1, "", null, Samples.FEATURES));
        wills("last").forEach(due -> writer.done("last", new Command.WillPublished(due.claim())));
        Samples.topics().forEach(topic -> writer.done("last", new Command.PutRetained(removal(topic))));
        for (int i = 0; i < 60; i++) { // all entries that samples can add
            writer.apply("last", new Command.CancelTimed("duty-" + i % 3, "id-" + i / 3));
            writer.done("last", new Command.FinishTimed("duty-" + i % 3, "id-" + i / 3));
        }
        passTo(writer.now + 2 * RetainedRows.MEMORY_MILLIS + TimetableRows.MEMORY_MILLIS);
        writer.apply("leader", new Command.ExpireNodes(0));

        assertThat(counts()).isEqualTo(new Answer.StatusCounts(0, 0, 0, 0, 1, 0, state.appliedIndex()));
        assertThat(TableDump.of(state, temp.resolve("last")).keySet())
                .filteredOn(row -> !row.matches("removed 05647574792d3.(00|ff)+")) // the totals of a timetable
                .noneMatch(row -> row.matches("(claims|sessions|idle|retained|removed|routes|due|due-of) .*"));
        assertThat(state.nextDueMillis()).isEqualTo(NEVER);
    }

    private static Message removal(String topic) {
        return new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_MOST_ONCE, true, null);
    }

    private void assertCounts(Map<String, String> rows) {
        long idle = count(rows, "idle");
        assertThat(counts())
                .isEqualTo(new Answer.StatusCounts(
                        count(rows, "sessions"),
                        count(rows, "claims") - idle,
                        count(rows, "retained"),
                        count(rows, "routes"),
                        count(rows, "nodes"),
                        count(rows, "due"),
                        state.appliedIndex()));
    }

    private static long count(Map<String, String> rows, String table) {
        return rows.keySet().stream().filter(row -> row.startsWith(table + " ")).count();
    }

    private void passTo(long millis) {
        writer.now = millis;
        writer.done("leader", new Command.ExpireNodes(0));
    }

    @Test
    void limitForSessionsDoesNotEndAQueue() {
        end(declare("durable", new QueueSettings(true, false, "", 0, 0)));
        end(writer.claim("n1", "c", false, ClaimRequest.LONGEST, null).claim());

        assertThat(writer.apply("leader", new Command.ExpireSessions(NEVER, 10)))
                .isEqualTo(new Result.Expired(1));

        assertThat(state.nextDueMillis()).isEqualTo(NEVER);
        assertThat(claimQueue("durable").isPresent()).isTrue();
    }

    @Test
    void temporaryQueuesExpireAfterTheEndOfTheirGateway() {
        declare("expiring", new QueueSettings(true, false, "", 1_500, 0));
        declare("exclusive", new QueueSettings(false, false, "owner", 0, 0));
        declare("auto-delete", new QueueSettings(false, true, "", 0, 0));

        writer.done("n1", new Command.LeaveNode("n1", 1));

        for (long dueMillis : List.of(3_000L, 61_000L, 86_401_000L)) {
            assertThat(state.nextDueMillis()).isEqualTo(dueMillis);
            passTo(dueMillis);
        }
        assertThat(counts().sessions()).isZero();
    }

    private Claimed claimQueue(String name) {
        return writer.claim("n1", QueueIds.sessionOf(name).value(), false, ClaimRequest.LONGEST, null);
    }

    private Claim declare(String name, QueueSettings settings) {
        Claim claim = claimQueue(name).claim();
        List<TopicFilter> marks = new QueueDefinition(settings, List.of(), List.of()).pseudoFilters();
        for (TopicFilter mark : marks) {
            SessionChange marked =
                    new SessionChange.Subscribed(mark, Qos.AT_MOST_ONCE, new QueueName("q"), StartPoint.EARLIEST);
            writer.done("n1", new Command.WriteSession(claim, List.of(marked)));
        }
        return claim;
    }

    private @Nullable DueWill end(Claim claim) {
        return ((Result.Ended) writer.apply("n1", new Command.EndSession("n1", claim, List.of()))).due();
    }

    private static Will will(long delaySeconds) {
        return new Will(
                new TopicName("will"),
                Payload.EMPTY,
                Qos.AT_LEAST_ONCE,
                false,
                delaySeconds,
                Will.NEVER,
                PublishProperties.NONE);
    }

    private List<DueWill> wills(String node) {
        return ((Answer.WillPage) state.query(new Query.DueWills(node, 1, 0, 1 << 20, true))).wills();
    }

    private Answer.StatusCounts counts() {
        return (Answer.StatusCounts) state.query(new Query.Status());
    }
}
