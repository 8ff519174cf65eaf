// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RouteReplicaTest {

    private final RouteReplica replica = new RouteReplica("self", new CountingMeters(), Host.system());
    private final List<String> events = new ArrayList<>();

    @Test
    void findsOtherNodesWithSubscribers() {
        snapshot(filter("a", "self"), filter("a", "n2"), filter("a", RouteRow.STORED), filter("b", "self"));
        changes(filter("a", "n3"), filter("c", RouteRow.STORED));

        assertThat(others("a")).containsExactlyInAnyOrder("n2", "n3");
        assertThat(others("b")).isEmpty();
        assertThat(others("c")).isEmpty();
        assertThat(others("d")).isEmpty();

        changes(gone(filter("a", "n2")), gone(filter("a", "self")));
        assertThat(others("a")).containsExactly("n3");
        changes(gone(filter("a", "n3")));
        assertThat(others("a")).isEmpty();
        assertThat(matches("a")).as("of stored sessions").hasSize(1);
    }

    @Test
    void keepsTheFiltersOfANodeThatMayServeClientsWithoutALease() {
        List<String> withoutLease = new ArrayList<>(List.of("n2"));
        replica.keepFiltersWhile(withoutLease::contains);
        snapshot(filter("a", "n2"), filter("b", "n2"), filter("c", "n3"));

        changes(gone(filter("a", "n2")), gone(filter("b", "n2")), gone(filter("c", "n3")));
        assertThat(matches("a")).hasSize(1);
        assertThat(others("a")).isEmpty();
        assertThat(matches("c")).isEmpty();

        withoutLease.clear();
        changes(filter("b", "n2"));
        assertThat(matches("a")).isEmpty();
        assertThat(matches("b")).hasSize(1);
    }

    @Test
    void findsOtherNodesWithTheClient() {
        snapshot(peer("c1", "n2"), peer("c1", RouteRow.STORED), peer("c2", "self"));

        assertThat(peers("c1")).containsExactly("n2");
        assertThat(peers("c2")).isEmpty();
        assertThat(peers("c3")).isEmpty();

        changes(peer("c2", "n2"), gone(peer("c2", "self")), peer("c1", "n3"));
        assertThat(peers("c2")).containsExactly("n2");
        assertThat(peers("c1")).containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void reportsNewOwnersAfterTheFirstSnapshot() {
        replica.listen(new RecordingListener());
        RouteRow.Cursor next = new RouteRow.Cursor(1, filter("a", "n2"));
        replica.apply(delta(true, next, filter("a", "n2")), true);
        replica.apply(delta(true, null, peer("c", "n2")), false);
        assertThat(events).containsExactly("+a");

        events.clear();
        changes(
                filter("a", "n2"),
                filter("a", "n3"),
                filter("b", "n2"),
                filter("c", "self"),
                filter("a", RouteRow.STORED));
        changes(peer("c", "n2"), peer("c", "n3"), peer("d", "self"), peer("d", RouteRow.STORED));
        changes(gone(filter("a", "n3")), filter("a", "n3"));

        assertThat(events).containsExactly("a:n3", "+b", "b:n2", "+c", "client c:n3", "a:n3");
    }

    @Test
    void reportsOnlyTheDifferencesOfALaterSnapshot() {
        snapshot(filter("a", "n2"), filter("b", "n2"), peer("c", "n2"));
        replica.listen(new RecordingListener());
        events.clear();

        snapshot(filter("a", "n2"), filter("a", "n3"), filter("d", "n2"), peer("c", "n2"));

        assertThat(events).containsExactly("a:n3", "+d", "d:n2", "-b");
        assertThat(others("b")).isEmpty();
    }

    @Test
    void reportsAFilterOfANodeAndOfStoredSessionsOnce() {
        snapshot(filter("a", RouteRow.STORED), filter("b", RouteRow.STORED), filter("a", "self"), filter("c", "self"));
        replica.listen(new RecordingListener());
        assertThat(events).containsExactlyInAnyOrder("+a", "+b", "+c");

        events.clear();
        changes(gone(filter("a", "self")), filter("c", RouteRow.STORED), gone(filter("c", "self")));
        changes(filter("b", "self"), gone(filter("b", RouteRow.STORED)), gone(filter("a", RouteRow.STORED)));
        assertThat(events).containsExactly("-a");
    }

    @Test
    void laterSnapshotRemovesAtItsEndWhatNeitherPagesNorChangesHad() {
        snapshot(filter("moved", RouteRow.STORED), filter("old", RouteRow.STORED), peer("old", RouteRow.STORED));
        replica.listen(new RecordingListener());
        events.clear();

        RouteRow kept = peer("kept", RouteRow.STORED);
        replica.apply(delta(true, new RouteRow.Cursor(1, kept), kept), true);
        changes(filter("new", RouteRow.STORED));
        assertThat(events).containsExactly("+new");
        replica.apply(delta(true, null, filter("moved", "self")), false);

        assertThat(events).containsExactly("+new", "-old");
        assertThat(replica.hasPeer(new ClientId("old"))).isFalse();
        assertThat(replica.hasPeer(new ClientId("kept"))).isTrue();
    }

    @Test
    void asksForASummaryOfACrowdedBranchAndThenDropsItsRoutes() {
        replica.limit(2);
        snapshot(filter("dev/1", "n2"), filter("dev/2", RouteRow.STORED), filter("+/1", "n2"));
        assertThat(replica.crowdedBranch()).isNull();
        changes(filter("dev/3", "self"));
        assertThat(replica.crowdedBranch()).isEqualTo("dev");
        replica.listen(new RecordingListener());
        events.clear();

        changes(shape("dev/3"), summary("dev"));

        assertThat(replica.crowdedBranch()).isNull();
        assertThat(events).startsWith("+dev/0").containsExactlyInAnyOrder("+dev/0", "-dev/1", "-dev/2", "-dev/3");
        assertThat(matches("dev/1")).extracting(TopicFilter::value).containsExactlyInAnyOrder("dev/1", "+/1");
    }

    @Test
    void assumesAFilterOfAKnownShapeUntilTheAnswerComes() {
        snapshot(shape("dev/1/cmd"), summary("dev"));

        assertThat(replica.knows(new TopicName("dev/7/up"))).as("no shape").isTrue();
        assertThat(matches("dev/7/up")).isEmpty();
        assertThat(replica.knows(new TopicName("dev/7/cmd"))).isFalse();
        assertThat(replica.knows(new TopicName("dev/8/cmd"))).isFalse();
        assertThat(matches("dev/8/cmd")).hasSize(1);
        assertThat(replica.match(new TopicName("dev/8/cmd"), false, filter -> {}))
                .isFalse();
        assertThat(replica.others(new TopicFilter("dev/7/cmd"), node -> {})).isFalse();

        replica.answer(replica.questions(), List.of(filter("dev/7/cmd", "n2"), filter("dev/7/cmd", "self")));

        assertThat(replica.knows(new TopicName("dev/8/cmd"))).isTrue();
        assertThat(replica.match(new TopicName("dev/8/cmd"), false, filter -> {}))
                .isTrue();
        assertThat(matches("dev/8/cmd")).isEmpty();
        assertThat(others("dev/7/cmd")).containsExactly("n2");
        changes(filter("dev/8/cmd", "n3"), gone(filter("dev/7/cmd", "n2")), gone(filter("dev/7/cmd", "self")));
        assertThat(others("dev/8/cmd")).containsExactly("n3");
        assertThat(matches("dev/7/cmd")).isEmpty();
    }

    @Test
    void changesSinceAQuestionCorrectItsAnswer() {
        snapshot(summary(RouteShapes.CLIENTS));
        assertThat(replica.knows(new TopicName("a/p2p/c"))).isFalse();
        List<RouteCache.Entry> asked = replica.questions();

        changes(peer("c", "n3"), gone(peer("c", "n2")));
        replica.answer(asked, List.of(peer("c", "n2")));
        replica.answer(asked, List.of());

        assertThat(peers("c")).containsExactly("n3");
    }

    @Test
    void forgetsTheAnswersThatAreNotUsed() {
        replica.limit(2);
        snapshot(shape("dev/1"), summary("dev"));
        List<TopicName> topics =
                Stream.of("dev/1", "dev/2", "dev/3").map(TopicName::new).toList();
        assertThat(topics).noneMatch(replica::knows);
        replica.answer(replica.questions(), List.of());
        replica.makeRoom(0);
        assertThat(matches("dev/1")).isEmpty();

        replica.makeRoom(0);

        assertThat(topics.stream().map(replica::knows)).containsExactly(true, false, true);
    }

    @Test
    void aFullCacheKeepsAnAnswerWhileItsCallerWaitsForTheNextQuery() {
        replica.limit(0);
        snapshot(summary(RouteShapes.CLIENTS));
        assertThat(replica.knows(Kind.PEER, "unknown")).isFalse();
        replica.answer(replica.questions(), List.of());

        for (int query = 0; query < 2; query++) {
            replica.makeRoom(0);
            assertThat(replica.hasPeer(new ClientId("unknown"))).isFalse();
        }
    }

    @Test
    void keepsRoomForItsOwnRoutesAfterMissedChanges() {
        replica.limit(0);
        snapshot(summary(RouteShapes.CLIENTS));
        changes(peer("own", "self"));

        snapshot(summary(RouteShapes.CLIENTS));
        assertThat(replica.knows(Kind.PEER, "other")).isFalse();
        replica.answer(replica.questions(), List.of(peer("own", "self")));

        replica.makeRoom(1);
        replica.makeRoom(1);
        assertThat(List.of("own", "other")).allMatch(client -> replica.knows(Kind.PEER, client));
        replica.makeRoom(0);
        replica.makeRoom(0);
        assertThat(Stream.of("own", "other").filter(client -> replica.knows(Kind.PEER, client)))
                .hasSize(1);
    }

    @Test
    void listsItsOwnClientsButAsksForTheirOtherNodes() {
        snapshot(summary(RouteShapes.CLIENTS));
        changes(peer("own", "self"), peer("other", "n2"));

        assertThat(replica.lists(new ClientId("own"))).isTrue();
        assertThat(replica.lists(new ClientId("other"))).isFalse();
        assertThat(replica.knows(Kind.PEER, "own")).isFalse();
    }

    @Test
    void keepsSummarizedFiltersOfANodeThatMayServeClientsWithoutALease() {
        replica.keepFiltersWhile("n2"::equals);
        snapshot(shape("dev/1"), summary("dev"));

        changes(gone(filter("dev/1", "n2")));
        assertThat(matches("dev/1")).hasSize(1);
        changes(gone(shape("dev/1")), summary("other"));
        assertThat(matches("dev/1")).hasSize(1);
    }

    @Test
    void findsOwnClientsAtOtherNodesAfterMissedChanges() {
        snapshot(summary(RouteShapes.CLIENTS));
        changes(peer("own", "self"));
        assertThat(replica.knows(Kind.PEER, "late")).isFalse();
        List<RouteCache.Entry> outdated = replica.questions();
        replica.listen(new RecordingListener());
        replica.onChanges(() -> {}, () -> events.add("gap"));

        snapshot(summary(RouteShapes.CLIENTS));
        replica.answer(outdated, List.of());
        assertThat(replica.hasPeer(new ClientId("late"))).isTrue();
        replica.answer(replica.questions(), List.of(peer("own", "n2")));

        assertThat(events).containsExactly("gap", "client own:n2");
    }

    @Test
    void listsABranchAgainIfRestoredMetadataHasNoSummary() {
        snapshot(shape("dev/1"), summary("dev"));

        snapshot(filter("dev/1", "n2"));

        assertThat(others("dev/1")).containsExactly("n2");
        assertThat(matches("dev/2")).isEmpty();
    }

    private static RouteRow shape(String filter) {
        return new RouteRow(Kind.SHAPE, RouteShapes.of(filter), RouteRow.STORED, true);
    }

    private static RouteRow summary(String branch) {
        return new RouteRow(Kind.SUMMARY, branch, RouteRow.STORED, true);
    }

    private void snapshot(RouteRow... rows) {
        replica.apply(delta(true, null, rows), true);
    }

    private void changes(RouteRow... rows) {
        replica.apply(delta(false, null, rows), true);
    }

    private static RouteDelta delta(boolean isSnapshot, RouteRow.@Nullable Cursor next, RouteRow... rows) {
        return new RouteDelta(isSnapshot, List.of(rows), 1, next, 1, true, false, null);
    }

    private static RouteRow filter(String filter, String owner) {
        return new RouteRow(Kind.FILTER, filter, owner, true);
    }

    private static RouteRow peer(String client, String owner) {
        return new RouteRow(Kind.PEER, client, owner, true);
    }

    private static RouteRow gone(RouteRow row) {
        return new RouteRow(row.kind(), row.key(), row.owner(), false);
    }

    private List<String> others(String filter) {
        List<String> nodes = new ArrayList<>();
        replica.others(new TopicFilter(filter), nodes::add);
        return nodes;
    }

    private List<String> peers(String client) {
        List<String> nodes = new ArrayList<>();
        replica.others(new ClientId(client), nodes::add);
        return nodes;
    }

    private List<TopicFilter> matches(String topic) {
        Stream.Builder<TopicFilter> found = Stream.builder();
        replica.match(new TopicName(topic), found::add);
        return found.build().toList();
    }

    private final class RecordingListener implements RouteListener {

        @Override
        public void added(TopicFilter filter) {
            events.add("+" + filter.value());
        }

        @Override
        public void removed(TopicFilter filter) {
            events.add("-" + filter.value());
        }

        @Override
        public void joined(TopicFilter filter, String node) {
            assertThat(others(filter.value())).contains(node);
            events.add(filter.value() + ":" + node);
        }

        @Override
        public void joined(ClientId client, String node) {
            assertThat(peers(client.value())).contains(node);
            events.add("client " + client.value() + ":" + node);
        }
    }
}
