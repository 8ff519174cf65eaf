// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.CONNECTIONS;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.CONNECT_RATE;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.DELAYED;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.MESSAGE_RATE;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.RETAINED_BYTES;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.SESSIONS;
import static org.apache.rocketmq.mqtt.common.internal.access.QuotaKind.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The quotas, rates and deletion of tenants. */
final class TenantRowsTest extends StateTestBase {
    private static final Tenant ACME = new Tenant("acme");

    /** Its names are sorted between those of the other one. */
    private static final Tenant NEIGHBOUR = new Tenant("acme-2");

    @BeforeEach
    void upgrade() {
        join("n1");
    }

    private void join(String node) {
        writer.done(node, new Command.JoinNode(node, 1, node + ":1", null, Set.of(Feature.FLEETS.name())));
    }

    private void limit(String account, QuotaKind kind, long limit) {
        writer.done("n1", new Command.SetQuota(account, kind, limit));
    }

    private Quotas.Page page(Query.ListQuotas query) {
        return ((Answer.QuotaPage) state.query(query)).page();
    }

    private long used(String account, QuotaKind kind) {
        return page(new Query.ListQuotas(account, null, 1)).uses().stream()
                .filter(use -> use.kind() == kind)
                .findAny()
                .orElseThrow()
                .used();
    }

    private Result connect(Tenant tenant, String user, String id) {
        ClientId client = tenant.qualify(new ClientId(id));
        Will will = new Will(tenant.qualify(new TopicName("will")), Payload.of(new byte[1]), Qos.AT_LEAST_ONCE, false);
        return writer.apply(
                "n1",
                new Command.ClaimSession(client, "n1", false, will, Map.of(), 60L)
                        .by(new Person(client, tenant.qualify(user), ""), SessionStore.ANY_EPOCH));
    }

    private Claim connected(Tenant tenant, String user, String id) {
        return ((Result.Claimed) connect(tenant, user, id)).outcome().claim();
    }

    private static Message message(Tenant tenant, String topic) {
        return new Message(
                tenant.qualify(new TopicName(topic)), Payload.of(new byte[1]), Qos.AT_LEAST_ONCE, true, null);
    }

    private Result retain(Tenant tenant, String topic) {
        return writer.apply(
                "n1", new Command.Retain("n1", message(tenant, topic), writer.now, new Origin.Backend(0, false), true));
    }

    private Result delay(Tenant tenant, String timetable, String id) {
        Timetable.Entry entry = new Timetable.Entry(id, "key", "", 0, message(tenant, "t"), false);
        return writer.apply("n1", new Command.AddTimed(timetable, entry, Timetable.Quota.NONE));
    }

    private static String refusedBy(Result result) {
        return ((Result.OverQuota) result).refused().user();
    }

    @Test
    void aThingMustFitItsUserAndItsTenant() {
        limit("*", CONNECTIONS, 0);
        limit(ACME.qualify("*"), CONNECTIONS, 1);
        limit(ACME.prefix(), CONNECTIONS, 2);
        connected(ACME, "ann", "a");
        assertThat(refusedBy(connect(ACME, "ann", "b"))).isEqualTo("$tenant:acme/ann");
        Claim anonymous = connected(ACME, "", "b");
        assertThat(used("$tenant:acme$anonymous", CONNECTIONS)).isOne();
        assertThat(refusedBy(connect(ACME, "bob", "c"))).isEqualTo("$tenant:acme");
        connected(ACME, "bob", "a"); // replaces a connection of the same tenant
        connected(NEIGHBOUR, "ann", "a");
        connected(NEIGHBOUR, "ann", "b");
        writer.done("n1", new Command.ReleaseSession(anonymous, List.of()));
        assertThat(used(ACME.prefix(), CONNECTIONS)).isOne();
        assertThat(used(ACME.prefix(), SESSIONS)).isEqualTo(2);
    }

    @Test
    void thingsWithoutAUserCountForTheirTenant() {
        retain(ACME, "a");
        delay(ACME, "delayed", "1");
        limit(ACME.prefix(), RETAINED_BYTES, 256);
        limit(ACME.prefix(), DELAYED, 1);
        assertThat(refusedBy(retain(ACME, "b"))).isEqualTo(ACME.prefix());
        assertThat(refusedBy(delay(ACME, "delayed", "2"))).isEqualTo(ACME.prefix());
        assertThat(retain(ACME, "a")).isInstanceOf(Result.Retained.class);
    }

    @Test
    void withFormat5ATenantWithoutAQuotaLeavesRoomInATimetable() {
        assertThat(fill(ACME, "receipts", "a")).isEqualTo(16);
        writer.done(
                "n1",
                new Command.JoinNode("n1", 1, "n1:1", null, Set.of(Feature.FLEETS.name(), Feature.FORMAT_5.name())));

        assertThat(fill(ACME, "delayed", "a")).isEqualTo(8);
        assertThat(fill(NEIGHBOUR, "delayed", "b")).isEqualTo(4);
        limit(ACME.prefix(), DELAYED, 9);
        assertThat(fill(ACME, "delayed", "c")).isOne();
        assertThat(fill(Tenant.DEFAULT, "delayed", "d")).isEqualTo(3);
    }

    private long fill(Tenant tenant, String timetable, String id) {
        return IntStream.range(0, 20)
                .mapToObj(i -> new Timetable.Entry(id + i, "key", "", 0, message(tenant, "t"), false))
                .map(entry -> writer.apply("n1", new Command.AddTimed(timetable, entry, new Timetable.Quota(16, 16))))
                .filter(Result.DONE::equals)
                .count();
    }

    @Test
    void aTenantHasAQuotaOfQueuesFromTheStart() {
        ClientId client = connected(ACME, "ann", "a").client();
        for (int i = 0; i < 1_000; i++) {
            writer.done("n1", new Command.Reserve(QuotaKind.QUEUES, "queue" + i, client, false));
        }
        Command.Reserve further = new Command.Reserve(QuotaKind.QUEUES, "further", client, false);

        assertThat(refusedBy(writer.apply("n1", further))).isEqualTo(ACME.prefix());
        limit(ACME.prefix(), QuotaKind.QUEUES, Quotas.UNLIMITED);
        assertThat(writer.apply("n1", further)).isEqualTo(Result.DONE);
    }

    @Test
    void theUsersOfATenantAreLimited() {
        limit(ACME.prefix(), QuotaKind.USERS, 2);
        Result written = write("user", ACME.qualify("a"), "hash");
        List<AccessStore.Edit> two = Stream.of("b", "c")
                .map(name -> new AccessStore.Edit(ACME.qualify(name), "hash"))
                .toList();

        assertThat(refusedBy(writer.apply("n1", new Command.WriteAccess("user", two))))
                .isEqualTo(ACME.prefix());
        assertThat(used(ACME.prefix(), QuotaKind.USERS)).isOne();
        write("user", ACME.qualify("a"), AccessStore.REVOKED);
        assertThat(List.of(
                        written,
                        writer.apply("n1", new Command.WriteAccess("user", two)),
                        write("user", ACME.qualify("b"), "another hash"),
                        write("user", NEIGHBOUR.qualify("d"), "hash"),
                        write("user", "d", "hash")))
                .containsOnly(new Result.Compared(true));
        assertThat(refusedBy(write("user", ACME.qualify("a"), "hash"))).isEqualTo(ACME.prefix());
        assertThat(writer.apply("n1", new Command.SetQuota("ann", QuotaKind.USERS, 1L)))
                .isInstanceOf(Result.Refused.class);
    }

    @Test
    void listsOneTenantInPagesAndDoesNotCountTheDefaultOne() {
        limit(ACME.prefix(), CONNECTIONS, 5);
        Stream.of(Tenant.DEFAULT, ACME, NEIGHBOUR).forEach(tenant -> {
            connected(tenant, "ann", "a");
            connected(tenant, "", "b");
        });
        Quotas.Page first = page(new Query.ListQuotas(null, null, 4, ACME));
        assertThat(first.uses().stream().map(Quotas.Use::user).distinct())
                .containsExactly("$tenant:acme", "$tenant:acme$anonymous");
        Quotas.Page second = page(new Query.ListQuotas(null, first.next(), 4, ACME));
        assertThat(second.uses()).extracting(Quotas.Use::user).containsOnly("$tenant:acme/ann");
        assertThat(second.next()).isNull();
        assertThat(page(new Query.ListQuotas("ann", null, 1)).uses()).isEmpty();
    }

    @Test
    void refusesConnectsBeyondTheRate() {
        assertThat(writer.apply("n1", new Command.SetQuota(ACME.qualify("ann"), CONNECT_RATE, 2L)))
                .isInstanceOf(Result.Refused.class);
        limit(ACME.prefix(), CONNECT_RATE, 2);
        connected(ACME, "ann", "a");
        connected(ACME, "bob", "b");
        writer.now += 499;
        assertThat(refusedBy(connect(ACME, "ann", "a"))).isEqualTo(ACME.prefix());
        connected(NEIGHBOUR, "ann", "a");
        writer.now += 1;
        connected(ACME, "ann", "c");
        writer.now += 500;
        connected(ACME, "ann", "d");
        assertThat(used(ACME.prefix(), CONNECT_RATE)).isEqualTo(3);
    }

    private long share(String node, int clients, long wanted, long held) {
        Quotas.Demand demand =
                new Quotas.Demand(ACME, MESSAGE_RATE, clients, wanted * 1_000, held * 1_000, held * 1_000);
        return ((Result.Shares) writer.apply(node, new Command.ShareRates(node, List.of(demand))))
                        .shares()
                        .get(0)
                / 1_000;
    }

    @Test
    void aNodeGetsOnlyWhatOthersHaveGivenUp() {
        join("n2");
        limit(ACME.prefix(), MESSAGE_RATE, 100);
        assertThat(share("n1", 1, 0, 0)).isEqualTo(50);
        assertThat(share("n1", 1, 400, 50)).isEqualTo(100);
        assertThat(share("n2", 3, 400, 0)).isZero();
        assertThat(share("n1", 1, 400, 100)).isEqualTo(25);
        assertThat(share("n2", 3, 400, 0)).as("the answer may be lost").isZero();
        assertThat(share("n1", 1, 400, 25)).isEqualTo(25);
        assertThat(share("n2", 3, 400, 0)).isEqualTo(75);
        assertThat(used(ACME.prefix(), MESSAGE_RATE)).isEqualTo(25);
        writer.done("n2", new Command.LeaveNode("n2", 1));
        assertThat(share("n1", 1, 400, 25)).isEqualTo(100);
    }

    private Result write(String kind, String name, @Nullable String value) {
        return writer.apply("n1", new Command.WriteAccess(kind, List.of(new AccessStore.Edit(name, value))));
    }

    private Result save(String name) {
        return writer.apply("n1", new Command.SaveBookmarksIf(Map.of(), Map.of(name, 1L)));
    }

    private void fill(Tenant tenant, int clients) {
        write(Tenants.KIND, tenant.name(), "ACTIVE 1");
        IntStream.range(0, clients).forEach(i -> connected(tenant, "ann", "c" + i));
        writer.done("n1", new Command.ReleaseSession(connected(tenant, "", "absent"), List.of()));
        writer.apply("n1", new Command.EndSession("n1", connected(tenant, "ann", "dead"), List.of()));
        writer.claim("n1", tenant.qualify(new ClientId("$share/g/t")).value(), false, null);
        retain(tenant, "t");
        retain(tenant, "$amqp/t");
        delay(tenant, "delayed", tenant.name().length() + "d");
        delay(tenant, Receipts.TIMETABLE, tenant.name().length() + "r");
        save("ban/user/" + tenant.qualify("eve"));
        Stream.of("user", "rules", "token", "operator").forEach(kind -> write(kind, tenant.qualify("x"), "v"));
        writer.done(
                "n1",
                new Command.Reserve(TOPICS, "topic-claim/" + tenant + "%t", tenant.qualify(new ClientId("c0")), false));
        limit(tenant.prefix(), MESSAGE_RATE, 10);
        limit(tenant.qualify("*"), CONNECTIONS, 0);
        refusedBy(connect(tenant, "bob", "refused"));
    }

    /** Logs and the memory of removals are left out. They end by themselves. */
    private List<String> rowsWith(String text, String copy) throws Exception {
        String hex = HexFormat.of().formatHex(Keys.of(text));
        return TableDump.of(state, temp.resolve(copy)).entrySet().stream()
                .map(Object::toString)
                .filter(row -> row.contains(hex) && !row.matches("(changes |senders |removed 21).*"))
                .toList();
    }

    private Result removeFrom(Result.Remaining from) {
        return writer.apply("n1", new Command.RemoveTenant("n1", ACME, from));
    }

    @Test
    void deletionLeavesNothingAndTakesNothingOfOthers() throws Exception {
        fill(ACME, TenantRemoval.ROWS_PER_ENTRY + 1);
        fill(NEIGHBOUR, 1);
        share("n1", 1, 1, 0);
        List<String> ofNeighbour = rowsWith(NEIGHBOUR.prefix(), "before");
        assertThat(removeFrom(Result.Remaining.ALL)).isInstanceOf(Result.Refused.class);
        write(Tenants.KIND, "acme", "DELETING 1");
        assertThat(removeFrom(Result.Remaining.ALL)).isInstanceOf(Result.Remaining.class);
        Result result = Result.Remaining.ALL; // as after a crash
        while (result instanceof Result.Remaining from) {
            result = removeFrom(from);
        }
        assertThat(result).isEqualTo(Result.DONE);
        write(Tenants.KIND, "acme", null);

        assertThat(List.of(
                        connect(ACME, "ann", "late"),
                        delay(ACME, "delayed", "late"),
                        save("ban/user/" + ACME.qualify("late")),
                        write("user", ACME.qualify("late"), "v"),
                        writer.apply("n1", new Command.SetQuota(ACME.prefix(), SESSIONS, 1L))))
                .hasOnlyElementsOfType(Result.Refused.class);
        retain(ACME, "late");
        assertThat(rowsWith(ACME.prefix(), "after")).hasSameElementsAs(ofNeighbour);

        write(Tenants.KIND, "acme", "ACTIVE 2");
        assertThat(((Result.Claimed) connect(ACME, "bob", "absent")).outcome().isPresent())
                .isFalse();
        assertThat(used(ACME.prefix(), SESSIONS)).isOne();
    }
}
