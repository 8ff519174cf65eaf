// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.CONNECTIONS;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.DELAYED;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.EXCHANGES;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.GROUPS;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.QUEUES;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.REPLAYS;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.RETAINED_BYTES;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.SESSIONS;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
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
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class QuotasTest extends StateTestBase {
    private static final ClientId A = new ClientId("a");

    private void limit(String user, QuotaKind kind, long limit) {
        writer.done("n1", new Command.SetQuota(user, kind, limit));
    }

    private Quotas.Page list(@Nullable String user, @Nullable String after, int most) {
        return ((Answer.QuotaPage) state.query(new Query.ListQuotas(user, after, most))).page();
    }

    private long used(String user, QuotaKind kind) {
        return list(user, null, 1).uses().stream()
                .filter(use -> use.kind() == kind)
                .findAny()
                .orElseThrow()
                .used();
    }

    private Result connect(String node, String user, String id, long expirySeconds, @Nullable Will will) {
        ClientId client = new ClientId(id);
        return writer.apply(
                node,
                new Command.ClaimSession(client, node, expirySeconds == 0, will, Map.of(), expirySeconds)
                        .by(new Person(client, user, ""), SessionStore.ANY_EPOCH));
    }

    private Claim connected(String user, String id, long expirySeconds) {
        return claimOf(connect("n1", user, id, expirySeconds, null));
    }

    private static Claim claimOf(Result result) {
        return ((Result.Claimed) result).outcome().claim();
    }

    private void release(Claim claim) {
        writer.done("n1", new Command.ReleaseSession(claim, List.of()));
    }

    private void pass(long millis) {
        writer.now += millis;
        writer.done("n1", new Command.ExpireNodes(0));
    }

    private static Message message(String topic, int bytes) {
        return new Message(new TopicName(topic), Payload.of(new byte[bytes]), Qos.AT_LEAST_ONCE, true, A);
    }

    private Result retain(Message message, Origin origin) {
        return writer.apply("n1", new Command.Retain("n1", message, writer.now, origin, true));
    }

    private static void assertRefused(QuotaKind kind, Result result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Result.OverQuota.class,
                        over -> assertThat(over.refused().kind()).isEqualTo(kind));
    }

    private List<String> quotaRows() throws Exception {
        return TableDump.of(state, temp.resolve("copy")).keySet().stream()
                .filter(key -> key.matches("removed (07|3[0-5]).*"))
                .toList();
    }

    @Test
    void writesNothingWithoutALimit() throws Exception {
        retain(message("t", 1), new Origin.Published(connected("ann", "a", 60)));
        writer.done("n1", new Command.Reserve(GROUPS, "$share/g/t", A, false));
        assertThat(quotaRows()).isEmpty();
    }

    @Test
    void holdsAcrossNodesButLetsAClientReplaceItsOwnConnection() {
        writer.join("n2", 1);
        limit("*", CONNECTIONS, 1);
        limit("fleet", CONNECTIONS, Quotas.UNLIMITED);
        connected("ann", "a", 0);
        connected("fleet", "f1", 0);
        connected("fleet", "f2", 0);
        assertRefused(CONNECTIONS, connect("n2", "ann", "b", 0, null));
        assertRefused(CONNECTIONS, connect("n2", "ann", "f1", 0, null));
        assertThat(used("fleet", CONNECTIONS)).isEqualTo(2);

        limit("ann", CONNECTIONS, 0);
        assertThat(connect("n2", "ann", "a", 0, null)).isInstanceOf(Result.Claimed.class);
        assertThat(used("ann", CONNECTIONS)).isOne();
        assertThat(((Answer.QuotaRefusals) state.query(new Query.QuotaRefusals())).refusals())
                .containsExactly(new Quotas.Refused("ann", CONNECTIONS, 1, "f1", writer.now, 2));
    }

    @Test
    void countsOlderClaimsInSteps() {
        IntStream.range(0, 1_100).forEach(i -> connected("", "c" + i, 60));
        limit("*", SESSIONS, 5);
        connected("", "c999", 60);
        assertThat(state.isAnythingDue(writer.now)).isTrue();
        pass(1);
        assertThat(used(Quotas.ANONYMOUS, SESSIONS)).isEqualTo(1_100);
        assertThat(state.isAnythingDue(writer.now)).isFalse();
    }

    @Test
    void listsInPages() {
        Stream.of("c", "a", "b").forEach(user -> limit(user, TOPICS, 1));
        Quotas.Page first = list(null, null, 2);
        assertThat(first.uses()).extracting(Quotas.Use::user).containsExactly("a", "b");
        assertThat(list(null, first.next(), 2))
                .isEqualTo(new Quotas.Page(List.of(new Quotas.Use("c", TOPICS, 0, 1, true)), null));
    }

    @Test
    void retainedBytesFollowReplacementAndExpiry() {
        limit("ann", RETAINED_BYTES, 1_024);
        Origin origin = new Origin.Published(connected("ann", "a", 0));
        retain(message("t", 900), origin);
        assertRefused(RETAINED_BYTES, retain(message("u", 1), origin));
        retain(message("t", 1), origin);
        retain(message("u", 1).with(PublishProperties.NONE.expiringAt(writer.now + 5)), origin);
        assertThat(used("ann", RETAINED_BYTES)).isEqualTo(512);
        pass(5);
        retain(message("t", 0), origin);
        assertThat(used("ann", RETAINED_BYTES)).isZero();
    }

    @Test
    void aWillAndADelayedMessageCountForTheirAbsentAuthor() throws Exception {
        limit("ann", RETAINED_BYTES, 0);
        limit("ann", DELAYED, 1);
        Message message = message("t", 1);
        Claim claim = claimOf(
                connect("n1", "ann", "a", 0, new Will(message.topic(), message.payload(), message.qos(), true)));
        Timetable.Entry entry = new Timetable.Entry("id", "key", "a", 0, message, false, new Person(A, "ann", ""));
        writer.done("n1", new Command.AddTimed("delayed", entry, Timetable.Quota.NONE));
        writer.apply("n1", new Command.EndSession("n1", claim, List.of()));
        assertRefused(RETAINED_BYTES, retain(message, new Origin.OfWill(claim, 0, false)));
        writer.done("n1", new Command.WillPublished(claim));

        connected("bob", "a", 0);
        writer.done("n1", new Command.TakeDuty("n1", 1, "delayed"));
        writer.apply("n1", new Command.BeginTimed("n1", 1, "delayed", List.of("id")));
        assertRefused(RETAINED_BYTES, retain(message, new Origin.Backend(0, false)));
        writer.done("n1", new Command.FinishTimed("delayed", "id"));
        assertThat(used("ann", DELAYED)).isZero();
        assertThat(quotaRows()).noneMatch(key -> key.matches("removed 3[23].*"));
    }

    @Test
    void afterACrashOnlyWhatWasCreatedCounts() {
        List<QuotaKind> kinds = List.of(GROUPS, QUEUES, EXCHANGES, TOPICS, REPLAYS);
        Claim claim = connected("ann", "a", 600);
        for (QuotaKind kind : kinds) {
            limit("ann", kind, 2);
            writer.done("n1", new Command.Reserve(kind, "never/" + kind, A, false));
        }
        writer.done("n1", new Command.Reserve(TOPICS, "topic", A, false));
        writer.done("n1", new Command.SaveBookmarks(Map.of("topic", 1L)));
        writer.done("n1", new Command.Reserve(GROUPS, "$share/g/t", A, false));
        writer.claim("n1", "$share/g/t", false, 600, null);
        writer.done("n1", new Command.Reserve(REPLAYS, "$stream/s/t", A, false));
        writer.done(
                "n1",
                new Command.WriteSession(
                        claim,
                        List.of(new SessionChange.Subscribed(
                                new TopicFilter("$stream/s/t"),
                                Qos.AT_LEAST_ONCE,
                                new QueueName("%LMQ%t"),
                                StartPoint.EARLIEST))));

        writer.join("n1", 2);
        pass(CountedThings.RESERVATION_MILLIS);
        assertThat(kinds.stream().map(kind -> used("ann", kind))).containsExactly(1L, 0L, 0L, 1L, 1L);
        writer.done("n1", new Command.SaveBookmarks(Map.of("topic", -1L)));
        pass(600_000);
        assertThat(kinds.stream().map(kind -> used("ann", kind))).containsOnly(0L);
    }

    @Test
    void countsEqualTheClaimsAfterRandomTakeoversMovesAndCrashes() throws Exception {
        limit("*", CONNECTIONS, 3);
        limit("*", SESSIONS, 4);
        Random random = new Random(1);
        Claim last = connected("u0", "c0", 0);
        for (int step = 0; step < 2_000; step++) {
            String id = "c" + random.nextInt(16);
            switch (random.nextInt(12)) {
                case 0 -> writer.join("n1", 2L + step);
                case 1 -> pass(random.nextInt(4_000));
                case 2 -> release(last);
                case 3 -> writer.apply("n1", new Command.ParkSession(last, List.of(), Payload.EMPTY, 500));
                case 4 -> writer.apply("n1", new Command.UnparkSession("n1", last, Payload.EMPTY, step));
                default -> {
                    Result result = connect("n1", "u" + random.nextInt(2), id, 5L * random.nextInt(2), null);
                    last = result instanceof Result.Claimed ? claimOf(result) : last;
                }
            }
            Answer.StatusCounts real = (Answer.StatusCounts) state.query(new Query.Status());
            assertThat(used("u0", CONNECTIONS) + used("u1", CONNECTIONS)).isEqualTo(real.claims());
            assertThat(used("u0", SESSIONS) + used("u1", SESSIONS)).isEqualTo(real.sessions());
            assertThat(list(null, null, 10).uses()).allMatch(use -> use.used() <= use.limit());
        }
        writer.done("n1", new Command.SetQuota("*", CONNECTIONS, null));
        writer.done("n1", new Command.SetQuota("*", SESSIONS, null));
        writer.join("n1", 1);
        pass(10_000);
        pass(10_000);
        assertThat(quotaRows()).noneMatch(key -> key.matches("removed 3[12].*"));
    }
}
