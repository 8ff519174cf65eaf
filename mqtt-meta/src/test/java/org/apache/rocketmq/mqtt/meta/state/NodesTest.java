// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.storage.RouteReader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The runs of nodes: what each leaves behind, and which sender may act for it. */
final class NodesTest extends StateTestBase {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradedInstallationIsNotNew(boolean isUpgraded) {
        if (isUpgraded) {
            writer.done("n1", new Command.JoinNode("n1", 1, "n1:1", null, Set.of(Feature.FLEETS.name())));
        }

        writer.done(
                "n1",
                new Command.JoinNode("n1", 2, "n1:1", null, Set.of(Feature.FLEETS.name(), Feature.FORMAT_5.name())));

        Answer found = state.query(new Query.FindAccess(AccessStore.RULES, List.of(AccessStore.NEW_RULES)));
        assertThat(((Answer.AccessPage) found).rows()).hasSize(isUpgraded ? 0 : 1);
    }

    @Test
    void newRunOfANodeEndsWhatTheOldOneHad() {
        Claim stored = writer.claim("n1", "stored", false, will("stored")).claim();
        Claim clean = writer.claim("n1", "clean", true, will("clean")).claim();
        writer.claim("n1", "bare", true, null);
        writer.done("n1", new Command.AddRoutes("n1", filters("a", "b/#")));

        writer.join("n1", 2);

        assertThat(new RouteReader(state, "n1", 2).catchUp()).containsExactly("PEER /stored");
        assertThat(wills("n1", 2)).extracting(DueWill::claim).containsExactly(stored, clean);
        assertThat(writer.apply("n1", new Command.WriteSession(stored, List.of())))
                .isInstanceOf(Result.Refused.class);
        assertThat(writer.claim("n1", "clean", false, null).overtaken()).isNull();
        assertThat(writer.claim("n1", "stored", false, null).isPresent()).isTrue();
    }

    @Test
    void joiningAgainInTheSameRunOnlyRenews() {
        Claim claim = writer.claim("n1", "c", false, will("w")).claim();
        writer.now = 5000;
        writer.join("n1", 1);

        writer.done("leader", new Command.ExpireNodes(5000));

        writer.done("n1", new Command.WriteSession(claim, List.of()));
        assertThat(wills("n1", 1)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"6, 0", "5, 2"})
    void aNodeThatIsNotReadyGetsNoDueWills(int format, int ofIdleNode) {
        Set<String> features = Feature.namesIn(format);
        for (String node : List.of("n1", "n2", "n3")) {
            writer.done(node, new Command.JoinNode(node, 2, node + ":1", null, features));
        }
        writer.done("n2", new Command.TakeDuty("n2", 2, ClusterState.readiness("n2")));
        for (int client = 0; client < 4; client++) {
            writer.claim("n1", "c" + client, true, will("w"));
        }

        writer.done("n1", new Command.LeaveNode("n1", 2));
        writer.done("leader", new Command.ExpireNodes(0));

        assertThat(wills("n3", 2)).hasSize(ofIdleNode);
        assertThat(wills("n2", 2)).hasSize(4 - ofIdleNode);
    }

    @Test
    void featuresAreAddedOnlyToARunThatLives() {
        writer.done("n1", new Command.JoinNode("n1", 2, "n1:1", null, Feature.namesIn(6)));
        writer.done("n2", new Command.JoinNode("n2", 2, "n2:1", null, Feature.namesIn(6)));
        Claim claim = writer.claim("n1", "c", false, null).claim();

        assertThat(writer.apply("n2", new Command.AddFeatures("n2", 1, Feature.namesIn(7))))
                .isInstanceOf(Result.Refused.class);
        writer.done("n1", new Command.AddFeatures("n1", 2, Feature.namesIn(7)));
        assertThat(state.uses(Feature.FORMAT_7)).isFalse();
        writer.done("n2", new Command.AddFeatures("n2", 2, Feature.namesIn(7)));

        assertThat(state.uses(Feature.FORMAT_7)).isTrue();
        writer.done("n1", new Command.WriteSession(claim, List.of()));
    }

    @Test
    void willMovesToAnotherNodeWhenItsNodeDies() {
        writer.join("n2", 1);
        Claim ended = writer.claim("n1", "c", true, will("w")).claim();
        Command end = new Command.EndSession("n1", ended, List.of());
        Result.Ended first = (Result.Ended) writer.apply("n1", end);
        assertThat(first.due()).isNotNull();
        assertThat(writer.apply("n1", end)).usingRecursiveComparison().isEqualTo(first);
        assertThat(wills("n1", 1)).as("it knows").isEmpty();
        assertThat(counts().claims()).isZero();
        assertThat(writer.claim("n2", "c", true, null).overtaken()).isNull();
        assertThat(writer.apply("n2", end)).as("in another's name").isInstanceOf(Result.Refused.class);

        writer.done("n1", new Command.LeaveNode("n1", 1));

        assertThat(wills("n2", 1)).extracting(DueWill::claim).containsExactly(ended);
        writer.join("n1", 2);
        assertThat(writer.apply("n1", new Command.EndSession("n1", ended, List.of())))
                .isEqualTo(new Result.Ended(null));
    }

    @Test
    void endOfAnOldClaimKeepsTheWillWithTheNewOwner() {
        writer.join("n2", 1);
        Claim early = writer.claim("n1", "c", true, will("w")).claim();
        assertThat(writer.claim("n2", "c", true, null).overtaken()).isNotNull();

        assertThat(writer.apply("n1", new Command.EndSession("n1", early, List.of())))
                .isEqualTo(new Result.Ended(null));

        assertThat(counts().dueWills()).isEqualTo(1);
        assertThat(counts().claims()).isEqualTo(1);
    }

    @Test
    void receivedWillIsNotReportedWhileItsOwnerLives() {
        writer.join("n2", 1);
        writer.claim("n1", "c", true, will("w"));
        DueWill overtaken = writer.claim("n2", "c", true, null).overtaken();
        assertThat(overtaken).isNotNull();
        assertThat(wills("n1", 1)).isEmpty();
        assertThat(wills("n2", 1)).isEmpty();
        assertThat(delta("n2").hasWills()).isFalse();

        writer.join("n2", 2);

        assertThat(wills("n1", 1)).isEmpty();
        assertThat(wills("n2", 2)).extracting(DueWill::claim).containsExactly(overtaken.claim());
        writer.done("n2", new Command.WillPublished(overtaken.claim()));
        assertThat(wills("n2", 2)).isEmpty();
    }

    @Test
    void willsOfADeadNodeAreSharedAmongThoseThatLive() {
        writer.join("n2", 1);
        writer.join("n3", 1);
        for (int i = 0; i < 10; i++) {
            writer.claim("n1", "c" + i, i % 2 == 0, will("w" + i));
        }
        writer.claim("n1", "c0", true, null);
        writer.now += 10_000;
        writer.done("n2", new Command.RenewNode("n2", 1));
        writer.done("n3", new Command.RenewNode("n3", 1));

        writer.done("leader", new Command.ExpireNodes(writer.now));

        List<DueWill> all = new ArrayList<>(wills("n2", 1));
        assertThat(all).isNotEmpty();
        all.addAll(wills("n3", 1));
        assertThat(all)
                .extracting(due -> due.claim().client().value())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 10).mapToObj(i -> "c" + i).toList());
        assertThat(new RouteReader(state, "n2", 100).catchUp())
                .containsExactly("PEER /c1", "PEER /c3", "PEER /c5", "PEER /c7", "PEER /c9");
        assertThat(delta("n1").isJoined()).isFalse();
        assertThat(delta("n2").hasWills()).isTrue();
    }

    @Test
    void willsWaitForTheNextNodeThatJoins() {
        Claim claim = writer.claim("n1", "c", true, will("w")).claim();
        writer.done("leader", new Command.ExpireNodes(Long.MAX_VALUE));
        assertThat(wills("n1", 1)).isEmpty();

        writer.join("n2", 1);

        assertThat(wills("n2", 1)).extracting(DueWill::claim).containsExactly(claim);
        writer.join("n1", 2);
        assertThat(wills("n1", 2)).isEmpty();
    }

    @Test
    void deadNodeMustJoinAgain() {
        writer.done("leader", new Command.ExpireNodes(Long.MAX_VALUE));

        assertThat(writer.apply("n1", new Command.RenewNode("n1", 1))).isInstanceOf(Result.Refused.class);
        assertThat(writer.apply("n1", new Command.ClaimSession(new ClientId("c"), "n1", true, null, Map.of(), null)))
                .isInstanceOf(Result.Refused.class);
        assertThat(writer.apply("n1", new Command.AddRoutes("n1", filters("a"))))
                .isInstanceOf(Result.Refused.class);

        writer.join("n1", 2);
        writer.claim("n1", "c", true, null);
        assertThat(writer.apply("n1", new Command.RenewNode("n1", 1))).isInstanceOf(Result.Refused.class);
        writer.done("n1", new Command.RenewNode("n1", 2));
    }

    @Test
    void delayedCommandsOfAnEarlierRunHaveNoEffect() {
        writer.done("n1-second-run", new Command.JoinNode("n1", 2, "", null));

        assertThat(writer.apply("n1", new Command.ClaimSession(new ClientId("c"), "n1", true, null, Map.of(), null)))
                .isInstanceOf(Result.Refused.class);
        assertThat(writer.apply("n1", new Command.PutRetained(will("late").message(new ClientId("c")))))
                .isInstanceOf(Result.Refused.class);
        assertThat(counts().claims()).isZero();
        assertThat(counts().retained()).isZero();
    }

    @Test
    void willsComeInPages() {
        for (int i = 0; i < 25; i++) {
            writer.claim("n1", "c" + i, true, will("x".repeat(100)));
        }
        writer.join("n1", 2);

        List<DueWill> found = new ArrayList<>();
        Answer.WillPage page;
        do {
            long after =
                    found.isEmpty() ? 0 : found.get(found.size() - 1).claim().epoch();
            page = (Answer.WillPage) state.query(new Query.DueWills("n1", 2, after, 300, false));
            assertThat(page.wills()).hasSizeBetween(1, 3);
            found.addAll(page.wills());
        } while (!page.isLast());

        assertThat(found).hasSize(25).doesNotHaveDuplicates();
    }

    @Test
    void pagesOfWillsCountTheirProperties() {
        Will large = new Will(
                new TopicName("will"),
                Payload.EMPTY,
                Qos.AT_LEAST_ONCE,
                false,
                0,
                Will.NEVER,
                new PublishProperties(false, 0, "x".repeat(1_000), null, null, List.of()));
        writer.claim("n1", "a", true, 0, large);
        writer.claim("n1", "b", true, 0, large);
        writer.join("n1", 2);

        Answer.WillPage page = (Answer.WillPage) state.query(new Query.DueWills("n1", 2, 0, 1_000, true));

        assertThat(page.wills()).hasSize(1);
        assertThat(page.isLast()).isFalse();
    }

    @Test
    void refusesTheNameOfALiveNodeUnlessItsProcessHasStopped() {
        Command elsewhere = new Command.JoinNode("n1", 2, "other:1", "other:1");
        assertThat(writer.apply("second", elsewhere)).isEqualTo(new Result.NameTaken("n1:1"));
        writer.done("n1", new Command.RenewNode("n1", 1));

        writer.done("third", new Command.JoinNode("n1", 3, "other:2", "n1:1"));
        assertThat(writer.apply("n1", new Command.RenewNode("n1", 1))).isInstanceOf(Result.Refused.class);
        writer.done("third", new Command.JoinNode("n1", 4, "other:2", "x"));
        assertThat(writer.apply("second", elsewhere)).isEqualTo(new Result.NameTaken("other:2"));

        writer.done("leader", new Command.ExpireNodes(Long.MAX_VALUE));
        writer.done("second", elsewhere);
    }

    @Test
    void refusesInvalidNodeNames() {
        assertThat(writer.apply("s", new Command.JoinNode("", 1, "", null))).isInstanceOf(Result.Refused.class);
        assertThat(writer.apply("s", new Command.JoinNode("a\0b", 1, "", null))).isInstanceOf(Result.Refused.class);
    }

    @Test
    void repeatedEntryGetsTheSameReply() {
        Entry claim = new Entry(
                1000,
                "n1",
                50,
                List.of(
                        new Command.ClaimSession(new ClientId("c"), "n1", true, will("w"), Map.of(), null),
                        new Command.ClaimSession(new ClientId("c"), "n1", true, will("w"), Map.of(), null)));
        Reply first = state.apply(1, 100, claim);
        long revision = RouteReader.latest(state);

        Reply again = state.apply(1, 101, claim);

        assertThat(again).usingRecursiveComparison().isEqualTo(first);
        assertThat(RouteReader.latest(state)).isEqualTo(revision);
        assertThat(state.appliedIndex()).isEqualTo(101);
        assertThat(counts().dueWills()).isEqualTo(1);
    }

    @Test
    void refusesALateEntry() {
        Entry early = new Entry(1000, "s", 1, List.of(retain("early")));
        state.apply(1, 100, early);
        state.apply(1, 101, new Entry(1000, "s", 2, List.of(retain("late"))));

        Reply again = state.apply(1, 102, early);

        assertThat(again.results()).containsExactly(new Result.Refused("entry 1 of s came after its entry 2"));
        Answer.RetainedPage found =
                (Answer.RetainedPage) state.query(new Query.FindRetained(new TopicFilter("t"), null, 1, false, false));
        assertThat(found.page().messages().get(0).payload().utf8()).isEqualTo("late");
    }

    @Test
    void deletesSendersAfterAnHour() {
        long begin = writer.now;
        state.apply(1, 100, new Entry(begin, "s", 5, List.of()));
        long last = begin + SenderRows.MEMORY_MILLIS;
        state.apply(1, 101, new Entry(last, "leader", 1, List.of(new Command.ExpireNodes(0))));
        assertThat(state.apply(1, 102, new Entry(0, "s", 4, List.of(retain("x"))))
                        .results())
                .hasOnlyElementsOfType(Result.Refused.class);

        state.apply(1, 103, new Entry(last + 1, "leader", 2, List.of(new Command.ExpireNodes(0))));

        assertThat(state.apply(1, 104, new Entry(0, "s", 4, List.of(retain("x"))))
                        .results())
                .containsExactly(Result.DONE);
    }

    @Test
    void refusesTheRepeatedEntryOfAForgottenSender() {
        writer.done("n1", new Command.JoinNode("n1", 1, "", null, Set.of(Feature.FLEETS.name())));
        Entry repeated = new Entry(0, "s", 2, List.of(retain("x")));
        state.apply(1, 100, new Entry(0, "s", 1, List.of()));
        assertThat(state.apply(1, 101, repeated).results()).containsExactly(Result.DONE);

        state.apply(1, 102, new Entry(2 * SenderRows.MEMORY_MILLIS, "leader", 1, List.of(new Command.ExpireNodes(0))));

        assertThat(state.apply(1, 103, repeated).results()).hasOnlyElementsOfType(Result.Refused.class);
        assertThat(state.apply(1, 104, new Entry(0, "s", 3, List.of(retain("y"))))
                        .results())
                .containsExactly(Result.DONE);
        assertThat(state.apply(1, 105, new Entry(0, "n1", 99, List.of(retain("z"))))
                        .results())
                .as("a sender with a lease")
                .containsExactly(Result.DONE);
    }

    @Test
    void removesALeavingNodeAtOnce() {
        writer.join("n2", 1);
        Claim stored = writer.claim("n1", "stored", false, will("w")).claim();
        writer.done("n1", new Command.AddRoutes("n1", filters("a")));
        writer.done("n1", new Command.TakeDuty("n1", 1, "d"));

        writer.done("n1", new Command.LeaveNode("n1", 1));

        assertThat(clusterState().nodes()).extracting(Node::name).containsExactly("n2");
        assertThat(clusterState().duties()).isEmpty();
        assertThat(wills("n2", 1)).extracting(DueWill::claim).containsExactly(stored);
        assertThat(new RouteReader(state, "n2", 9).catchUp()).containsExactly("PEER /stored");
        assertThat(counts().nodes()).isEqualTo(1);
        assertThat(writer.apply("n1", new Command.RenewNode("n1", 1))).isInstanceOf(Result.Refused.class);
        writer.done("n1", new Command.LeaveNode("n1", 1));
    }

    @Test
    void ignoresTheLeavingOfAnEarlierRun() {
        writer.join("n1", 2);

        writer.done("n1", new Command.LeaveNode("n1", 1));

        writer.done("n1", new Command.RenewNode("n1", 2));
    }

    @Test
    void clockNeverDecreases() {
        writer.now = 50_000;
        writer.done("n1", new Command.RenewNode("n1", 1));
        writer.now = 20_000;
        writer.join("n2", 1);

        writer.done("leader", new Command.ExpireNodes(50_000));

        assertThat(clusterState().nodes()).hasSize(2);
        assertThat(state.clockMillis()).isEqualTo(50_000);
        assertThat(((Answer.ClusterView) state.query(new Query.Cluster())).nodes())
                .extracting(Answer.Living::silentMillis)
                .containsExactly(0L, 0L);
    }

    private ClusterState clusterState() {
        return Objects.requireNonNull(clusterStateSince(-1));
    }

    private @Nullable ClusterState clusterStateSince(long revision) {
        return ((Answer.RouteDelta) state.query(new Query.RouteChanges("n1", 1, 0, 1, null, revision))).clusterState();
    }

    private static Command retain(String payload) {
        return new Command.PutRetained(new Will(new TopicName("t"), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, true)
                .message(new ClientId("c")));
    }

    private static Will will(String payload) {
        return new Will(new TopicName("will"), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false);
    }

    private static List<TopicFilter> filters(String... filters) {
        return List.of(filters).stream().map(TopicFilter::new).toList();
    }

    private Answer.RouteDelta delta(String node) {
        return (Answer.RouteDelta) state.query(new Query.RouteChanges(node, 1, 0, 1, null, -1));
    }

    private Answer.StatusCounts counts() {
        return (Answer.StatusCounts) state.query(new Query.Status());
    }

    private List<DueWill> wills(String node, long incarnation) {
        Answer.WillPage page = (Answer.WillPage) state.query(new Query.DueWills(node, incarnation, 0, 1 << 20, false));
        assertThat(page.isLast()).isTrue();
        return page.wills();
    }
}
