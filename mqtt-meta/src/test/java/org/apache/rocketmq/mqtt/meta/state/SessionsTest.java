// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.Samples;
import org.apache.rocketmq.mqtt.meta.state.storage.RouteReader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SessionsTest extends StateTestBase {

    @BeforeEach
    void joinAnother() {
        writer.join("n2", 1);
    }

    @Test
    void ignoresChangesOfAnEndedClaimWhileEarlierReleasesMayRun() {
        Claim claim = writer.claim("n1", "c", false, ClaimRequest.LONGEST, null).claim();
        writer.join("n1", 2);

        writer.done("n1", new Command.ReleaseSession(claim, List.of(new SessionChange.Received(1, "late"))));

        assertThat(writer.claim("n1", "c", false, ClaimRequest.LONGEST, null)
                        .state()
                        .received())
                .isEmpty();
    }

    @Test
    void subscribeAddsRoutesToTheNodeOfItsClaimUnlessThatIsFenced() {
        Claim fenced =
                writer.claim("n1", "c", false, ClaimRequest.LONGEST, null).claim();
        Claim claim = writer.claim("n2", "c", false, ClaimRequest.LONGEST, null).claim();
        List<SessionChange> changes = List.of(new SessionChange.Received(1, "key"));

        assertThat(writer.apply("n1", new Command.Subscribe(fenced, changes, List.of(new TopicFilter("old")))))
                .isInstanceOf(Result.Refused.class);
        writer.done("n2", new Command.Subscribe(claim, changes, List.of(new TopicFilter("new"))));

        Query all = new Query.RouteChanges("n1", 1, -1, 100, null, Query.RouteChanges.NO_CLUSTER_STATE);
        assertThat(((Answer.RouteDelta) state.query(all)).rows())
                .filteredOn(row -> row.kind() == RouteRow.Kind.FILTER)
                .containsExactly(new RouteRow(RouteRow.Kind.FILTER, "new", "n2", true));
        assertThat(writer.claim("n1", "c", false, ClaimRequest.LONGEST, null)
                        .state()
                        .received())
                .containsKey(1);
    }

    @Test
    void behavesLikeTheMetadataInMemory() {
        writer.joinWithFeatures("n1", 1);
        writer.joinWithFeatures("n2", 1);
        InMemoryRoutes routes = new InMemoryRoutes();
        InMemoryMetadata memory = new InMemoryMetadata(routes);
        RecordingListener wanted = new RecordingListener();
        routes.listen(wanted);
        Samples samples = new Samples(21);
        Random random = new Random(21);
        List<Claim> claims = new ArrayList<>();
        RouteReader reader = new RouteReader(state, "n1", 7);
        long incarnation = 1;
        for (int i = 0; i < 3000; i++) {
            int choice = random.nextInt(100);
            if (choice < 40 || claims.isEmpty()) {
                ClientId client = samples.client();
                boolean clean = random.nextInt(3) == 0;
                long expirySeconds = samples.expirySeconds();
                Will will = random.nextBoolean() ? samples.will() : null;
                Claimed expected = memory.claim(new ClaimRequest(client, clean, expirySeconds, will, Map.of()))
                        .toCompletableFuture()
                        .join();
                Claimed actual = writer.claim("n1", client.value(), clean, expirySeconds, will);
                assertThat(actual).usingRecursiveComparison().isEqualTo(expected);
                claims.add(actual.claim());
            } else if (choice < 99) {
                // one of the latest claims: with six clients, about half were overtaken or released
                Claim claim = claims.get(Math.max(0, claims.size() - 1 - random.nextInt(10)));
                List<SessionChange> changes = samples.changes();
                int way = random.nextInt(8);
                if (way == 0) {
                    memory.release(claim, changes).toCompletableFuture().join();
                    writer.done("n1", new Command.ReleaseSession(claim, changes));
                } else if (way == 1) {
                    memory.end(claim, changes).toCompletableFuture().join();
                    assertThat(writer.apply("n1", new Command.EndSession("n1", claim, changes)))
                            .isInstanceOf(Result.Ended.class);
                } else if (!isClean(claim)) {
                    Throwable refused = catchThrowable(() ->
                            memory.write(claim, changes).toCompletableFuture().join());
                    Result result = writer.apply("n1", new Command.WriteSession(claim, changes));
                    assertThat(result instanceof Result.Refused).isEqualTo(refused != null);
                }
            } else {
                memory.nodeDied();
                writer.joinWithFeatures("n1", ++incarnation);
            }
            Set<String> expectedPeers = new TreeSet<>();
            for (int peer = 0; peer < 6; peer++) {
                ClientId client = new ClientId("client-" + peer);
                if (routes.hasPeer(client)) {
                    expectedPeers.add(client.value());
                }
            }
            reader.catchUp();
            assertThat(keys(reader, "PEER")).isEqualTo(expectedPeers);
            assertThat(keys(reader, "FILTER")).isEqualTo(wanted.filters);
            assertThat(counts().dueWills()).isEqualTo(memory.due().size());
        }
        assertThat(memory.due()).isNotEmpty();
        for (int client = 0; client < 6; client++) {
            ClientId id = new ClientId("client-" + client);
            SessionState expected = memory.state(id);
            Claimed claimed = writer.claim("n1", id.value(), false, ClaimRequest.LONGEST, null);
            assertThat(claimed.state()).usingRecursiveComparison().isEqualTo(expected);
        }
    }

    /** This state refuses writes to a clean claim; the store in memory does not check them. */
    private boolean isClean(Claim claim) {
        Result result = writer.apply("n1", new Command.WriteSession(claim, List.of()));
        return result instanceof Result.Refused refused && refused.why().contains("is clean");
    }

    private static Set<String> keys(RouteReader reader, String kind) {
        Set<String> keys = new TreeSet<>();
        reader.rows.stream()
                .filter(row -> row.startsWith(kind + " "))
                .forEach(row -> keys.add(row.substring(row.indexOf('/') + 1)));
        return keys;
    }

    @Test
    void claimReturnsThePreviousNode() {
        ClientId client = new ClientId("c");
        Result first = writer.apply("n1", new Command.ClaimSession(client, "n1", true, null, Map.of(), null));
        Result second = writer.apply("n2", new Command.ClaimSession(client, "n2", true, null, Map.of(), null));
        assertThat(((Result.Claimed) first).outcome().previousNode()).isNull();
        assertThat(((Result.Claimed) second).outcome().previousNode()).isEqualTo("n1");
        assertThat(new RouteReader(state, "n1", 10).catchUp()).containsExactly("PEER n2/c");
    }

    @Test
    void refusesAWriteToACleanClaim() {
        Claim claim = writer.claim("n1", "c", true, null).claim();

        assertThat(writer.apply("n1", new Command.WriteSession(claim, List.of())))
                .isEqualTo(new Result.Refused("Claim[client=c, epoch=1] is clean (expected: a claim that stores)"));
    }

    @Test
    void claimReturnsTheOtherNodeOfTheClient() {
        assertThat(writer.claim("n1", "c", false, null).previousNode()).isNull();
        assertThat(writer.claim("n1", "c", false, null).previousNode()).isNull();
        assertThat(writer.claim("n2", "c", false, null).previousNode()).isEqualTo("n1");
        Claim released = writer.claim("n1", "c", false, null).claim();
        writer.done("n1", new Command.ReleaseSession(released, List.of()));
        assertThat(writer.claim("n2", "c", true, null).previousNode()).isNull();

        writer.join("n2", 2);
        assertThat(writer.claim("n1", "c", true, null).previousNode()).isNull();
        writer.now += 100;
        writer.done("n2", new Command.RenewNode("n2", 2));
        writer.done("leader", new Command.ExpireNodes(writer.now));
        assertThat(writer.claim("n2", "c", true, null).previousNode())
                .as("of a dead node")
                .isNull();
    }

    @Test
    void refusesTheClaimOfANodeWithoutALease() {
        assertThat(writer.apply("n3", new Command.ClaimSession(new ClientId("c"), "n3", true, null, Map.of(), null)))
                .isEqualTo(new Result.Refused("node n3 has not joined, or was taken for dead"));
        assertThat(counts().claims()).isZero();
    }

    @Test
    void expiresOldSessionsWithTheirRoutes() {
        for (int i = 0; i < 10; i++) {
            Claim claim = writer.claim("n1", "c" + i, false, null).claim();
            writer.now = 1000L * i;
            writer.done("n1", new Command.ReleaseSession(claim, List.of(subscribed("f/" + i), subscribed("all"))));
        }
        writer.claim("n1", "c1", false, null);

        assertThat(expire(5000, 2)).isEqualTo(2);
        assertThat(expire(5000, 100)).isEqualTo(2);
        assertThat(expire(5000, 100)).isZero();

        assertThat(counts().sessions()).isEqualTo(6);
        assertThat(new RouteReader(state, "n1", 100).catchUp())
                .contains("FILTER /all", "FILTER /f/1", "FILTER /f/5", "PEER /c1", "PEER /c5")
                .doesNotContain("FILTER /f/0", "FILTER /f/4", "PEER /c0", "PEER /c4");
        assertThat(writer.claim("n1", "c4", false, null).isPresent()).isFalse();
        assertThat(writer.claim("n1", "c5", false, null).isPresent()).isTrue();
        assertThat(expire(Long.MAX_VALUE, 100)).isEqualTo(4);
        assertThat(counts().sessions()).isEqualTo(3);
    }

    @Test
    void expiresNothingForALimitOfZero() {
        writer.done(
                "n1",
                new Command.ReleaseSession(writer.claim("n1", "c", false, null).claim(), List.of()));

        assertThat(expire(Long.MAX_VALUE, 0)).isZero();
        assertThat(expire(Long.MAX_VALUE, -1)).isZero();
    }

    @Test
    void countsEverything() {
        Claim stored = writer.claim("n1", "stored", false, null).claim();
        writer.done("n1", new Command.WriteSession(stored, List.of(subscribed("a"), subscribed("b"))));
        writer.claim("n2", "clean", true, new Samples(1).will());
        writer.claim("n1", "clean", true, null);
        writer.done("n1", new Command.AddRoutes("n1", List.of(new TopicFilter("a"))));

        // routes: the session with its two filters, both clients on their node, and the filter of n1
        assertThat(counts()).isEqualTo(new Answer.StatusCounts(1, 2, 0, 6, 2, 1, state.appliedIndex()));
    }

    private int expire(long before, int most) {
        return ((Result.Expired) writer.apply("leader", new Command.ExpireSessions(before, most))).sessions();
    }

    private Answer.StatusCounts counts() {
        return (Answer.StatusCounts) state.query(new Query.Status());
    }

    private static SessionChange subscribed(String filter) {
        return new SessionChange.Subscribed(
                new TopicFilter(filter), Qos.AT_LEAST_ONCE, new QueueName("q"), new StartPoint(Map.of("b", 1L)));
    }

    /** The filters in an in-memory route table. */
    private static final class RecordingListener implements RouteListener {

        final Set<String> filters = new TreeSet<>();

        @Override
        public void added(TopicFilter filter) {
            filters.add(filter.value());
        }

        @Override
        public void removed(TopicFilter filter) {
            filters.remove(filter.value());
        }
    }
}
