// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.topic.ReservedKeys;
import org.apache.rocketmq.mqtt.common.model.ClientId;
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
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.AbsentSession;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a move from the root to the only further partition, and the claims of that partition at the root. */
final class HomeRowsTest extends StateTestBase {

    private static final ClientId CLIENT = new ClientId("c");
    private static final TopicFilter FILTER = new TopicFilter("t/+");
    private static final Command CLAIM = new Command.ClaimSession(CLIENT, "n1", false, null, Map.of(), 600L);
    private static final Command LOCATE = new Command.LocateSession(CLIENT);
    private static final SessionChange RESERVED = new SessionChange.Received(1, ReservedKeys.reserve("k"));
    private static final Result.Copied FIRST_COPY = new Result.Copied(1, 1);

    private MetaState homeState;
    private EntryWriter home;

    @BeforeEach
    void openHome() {
        homeState = MetaState.open(temp.resolve("home"));
        home = new EntryWriter(homeState);
        home.now = 5_000_000;
        home.join("n1", 1);
        assertThat(home.apply("n1", new Command.Divide(1, 2, false, 0))).isInstanceOf(Result.Divided.class);
    }

    @AfterEach
    void closeHome() {
        homeState.close();
    }

    @Test
    void aSessionKeepsItsStateItsRoutesAndItsTimeOfExpiry() {
        Claim before = subscribe();
        writer.done("n1", new Command.ReleaseSession(before, List.of()));
        divideRoot();
        writer.now += 100_000;

        long token = token(home.apply("n1", CLAIM));
        AbsentSession session = offered(writer.apply("n1", CLAIM));
        assertThat(home.apply("n1", new Command.CopySession(CLIENT, token, session)))
                .isEqualTo(FIRST_COPY);
        assertThat(home.apply("n1", CLAIM)).as("while the root has a copy").isEqualTo(new Result.Awaited(token));
        writer.done("n1", new Command.DropSession(CLIENT, session.epoch(), FIRST_COPY));
        home.done("n1", new Command.SettleSession(CLIENT, token, 0));

        assertThat(List.of(counts(state).sessions(), counts(state).routes())).containsExactly(0L, 0L);
        assertThat(List.of(counts(homeState).sessions(), counts(homeState).routes()))
                .containsExactly(1L, 2L);
        assertThat(homeState.nextDueMillis()).isEqualTo(home.now + 500_000);
        SessionStore.Claimed resumed = home.claim("n1", "c", false, 600, null);
        assertThat(resumed.isPresent()).isTrue();
        assertThat(resumed.state().subscriptions()).containsOnlyKeys(FILTER);
        assertThat(resumed.claim().epoch()).isGreaterThan(before.epoch());
        assertThat(Homes.ofEpoch(resumed.claim().epoch())).isEqualTo(1);
    }

    @Test
    void aDelayedCopyDoesNotBringADeletedSessionBack() {
        writer.done("n1", new Command.ReleaseSession(subscribe(), List.of()));
        divideRoot();
        long token = token(home.apply("n1", LOCATE));
        Command copy = new Command.CopySession(CLIENT, token, offered(writer.apply("n1", LOCATE)));
        assertThat(home.apply("n1", copy)).isEqualTo(FIRST_COPY);
        home.done("n1", new Command.SettleSession(CLIENT, token, 0));
        home.done(
                "n1",
                new Command.ReleaseSession(home.claim("n1", "c", true, 0, null).claim(), List.of()));

        assertThat(token(home.apply("n1", LOCATE))).isNotEqualTo(token);
        assertThat(home.apply("n1", copy)).isEqualTo(new Result.Compared(false));
        assertThat(counts(homeState).sessions()).isZero();
    }

    @Test
    void theRootKeepsAClientWhileItIsConnectedOrItsWillWaits() {
        Will delayed = new Will(
                new TopicName("w"), Payload.EMPTY, Qos.AT_MOST_ONCE, false, 60, Will.NEVER, PublishProperties.NONE);
        Claim first = subscribe();
        divideRoot();

        SessionStore.Claimed second = writer.claim("n1", "c", false, 600, delayed);
        assertThat(second.claim().epoch()).isEqualTo(first.epoch() + 1);
        assertThat(writer.apply("n1", new Command.EndSession("n1", second.claim(), List.of())))
                .isEqualTo(new Result.Ended(null));
        assertThat(writer.apply("n1", LOCATE)).isEqualTo(Result.DONE);
        assertThat(((Answer.ClientPage) state.query(new Query.ListLeaving(null))).clients())
                .map(Answer.Client::id)
                .containsExactly(CLIENT);

        writer.now += 60_000;
        writer.done("n1", new Command.ExpireNodes(0));
        assertThat(offered(writer.apply("n1", LOCATE)).absentMillis()).isEqualTo(60_000);
    }

    @Test
    void aSettledHomeAsksOnlyForTheSessionsThatItAwaits() {
        long token = token(home.apply("n1", LOCATE));
        assertThat(home.apply("n1", new Command.Divide(1, 2, true, 0))).isInstanceOf(Result.Divided.class);

        assertThat(home.apply("n1", CLAIM)).isEqualTo(new Result.Awaited(token));
        assertThat(home.claim("n1", "other", false, null).isPresent()).isFalse();
    }

    @Test
    void aRootThatIsRestoredInAHundredYearsStillMakesItsOwnClaims() {
        try (MetaState root = MetaState.open(temp.resolve("root"))) {
            long now = Instant.parse("2130-01-01T00:00:00Z").toEpochMilli();
            root.apply(1, 0, new Entry(now, "leader", 1, List.of(new Command.Restored(3))));
            EntryWriter restored = new EntryWriter(root);
            restored.now = now;
            restored.join("n1", 1);

            assertThat(Homes.ofEpoch(
                            restored.claim("n1", "c", false, null).claim().epoch()))
                    .isEqualTo(Homes.ROOT);
        }
    }

    @Test
    void aRestoredPartitionKeepsItsNumberAndSkipsItsEpochs() {
        assertThat(home.apply("n1", new Command.Divide(1, 2, true, 0))).isInstanceOf(Result.Divided.class);
        long before = home.claim("n1", "c", false, null).claim().epoch();
        homeState.close();
        homeState = MetaState.open(temp.resolve("home"));
        long index = homeState.appliedIndex() + 1;
        homeState.apply(1, index, new Entry(5_060_000, "leader", 1, List.of(new Command.Restored(3))));
        home = new EntryWriter(homeState);

        long after = home.claim("n1", "c", false, null).claim().epoch();
        assertThat(Homes.ofEpoch(after)).isEqualTo(1);
        assertThat(after - before).isGreaterThan(50_000_000);
        assertThat(home.apply("n1", new Command.Divide(2, 3, false, 0))).isInstanceOf(Result.Refused.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyASessionThatWasInTheBackupOfItsHomeForgetsItsReservedKeys(boolean arrivesBeforeBackup) {
        Claim claim = subscribe();
        writer.done("n1", new Command.ReleaseSession(claim, List.of(RESERVED)));
        divideRoot();
        if (!arrivesBeforeBackup) {
            restoreHome();
        }
        long token = token(home.apply("n1", LOCATE));
        assertThat(home.apply("n1", new Command.CopySession(CLIENT, token, offered(writer.apply("n1", LOCATE)))))
                .isEqualTo(FIRST_COPY);
        home.done("n1", new Command.SettleSession(CLIENT, token, 0));
        if (arrivesBeforeBackup) {
            restoreHome();
        }

        assertThat(home.claim("n1", "c", false, 600, null).state().received()).hasSize(arrivesBeforeBackup ? 0 : 1);
    }

    private void restoreHome() {
        long now = home.now;
        homeState.apply(1, homeState.appliedIndex() + 1, new Entry(now, "leader", 1, List.of(new Command.Restored(3))));
        home = new EntryWriter(homeState);
        home.now = now;
    }

    @Test
    void aLaterClaimOfAnotherPartitionFencesTheRetainedMessagesOfAnEarlierOne() {
        Claim earlier = new Claim(CLIENT, Homes.nextEpoch(Homes.firstEpoch(1), 1));
        Claim later = new Claim(CLIENT, Homes.nextEpoch(earlier.epoch(), 1));

        assertThat(retain("n1", earlier, "a")).isInstanceOf(Result.Retained.class);
        assertThat(retain("n1", later, "b")).isInstanceOf(Result.Retained.class);
        assertThat(retain("n1", earlier, "a")).isInstanceOf(Result.Refused.class);
        assertThat(retain("without-lease", later, "b")).isInstanceOf(Result.Refused.class);

        writer.now += ForeignClaims.MEMORY_MILLIS;
        writer.done("n1", new Command.ExpireNodes(0));
        assertThat(retain("n1", earlier, "a")).as("after the row is deleted").isInstanceOf(Result.Retained.class);
    }

    @Test
    void aDelayedCopyOfARetainedMessageDoesNotUndoItsRemoval() {
        TopicName topic = new TopicName("t");
        Claim claim = subscribe();
        assertThat(retain("n1", claim, "t")).isInstanceOf(Result.Retained.class);
        divideRoot();
        assertThat(retain("n1", claim, "t")).isInstanceOf(Result.Elsewhere.class);
        Command copy = new Command.CopyRetained(((Answer.LeavingPage) state.query(new Query.FindLeavingRetained(topic)))
                .rows()
                .get(0));
        assertThat(home.apply("n1", copy)).isEqualTo(FIRST_COPY);
        assertThat(counts(homeState).retained()).isOne();

        Message removal = new Message(topic, Payload.EMPTY, Qos.AT_LEAST_ONCE, true, CLIENT);
        assertThat(home.apply("n1", new Command.Retain("n1", removal, home.now, new Origin.Published(claim), true)))
                .isInstanceOf(Result.Retained.class);
        home.now += 2 * RetainedRows.MEMORY_MILLIS;
        home.done("n1", new Command.RenewNode("n1", 1));
        home.done("n1", new Command.ExpireNodes(0));
        assertThat(home.apply("n1", copy)).isInstanceOf(Result.Copied.class);

        assertThat(counts(homeState).retained()).isZero();
    }

    private Result retain(String node, Claim claim, String topic) {
        Message message = new Message(new TopicName(topic), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, true, CLIENT);
        return writer.apply(node, new Command.Retain(node, message, writer.now, new Origin.Published(claim), true));
    }

    private Claim subscribe() {
        Claim claim = writer.claim("n1", "c", false, 600, null).claim();
        writer.done(
                "n1",
                new Command.WriteSession(
                        claim,
                        List.of(new SessionChange.Subscribed(
                                FILTER, Qos.AT_LEAST_ONCE, new QueueName("q"), StartPoint.EARLIEST))));
        return claim;
    }

    private void divideRoot() {
        assertThat(writer.apply("n1", new Command.Divide(Homes.ROOT, 2, false, 0)))
                .isInstanceOf(Result.Divided.class);
    }

    private static long token(Result result) {
        return ((Result.Awaited) result).token();
    }

    private static AbsentSession offered(Result result) {
        return Objects.requireNonNull(((Result.Elsewhere) result).session());
    }

    private static Answer.StatusCounts counts(MetaState of) {
        return (Answer.StatusCounts) of.query(new Query.Status());
    }
}
