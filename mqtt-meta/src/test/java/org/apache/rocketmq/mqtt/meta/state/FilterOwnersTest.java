// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

final class FilterOwnersTest extends StateTestBase {

    private static final Command ROUND = new Command.ExpireNodes(0);
    private static final String ROW = "removed 1d";

    private final String[] many = IntStream.range(0, 2 * FilterOwners.ROUTES_PER_STEP + 100)
            .mapToObj(i -> "dev/" + i)
            .toArray(String[]::new);

    @Test
    void findsEachOwnerWhileTheRowsAreFilledAcrossARestart() {
        join("n1", 5);
        join("n2", 5);
        writer.claim("n1", "client", false, null);
        add("n1", many);
        add("n2", "dev/1", "dev/2", "dev/999");
        assertThat(state.isAnythingDue(writer.now)).isFalse();

        join("n1", 6);
        join("n2", 6);
        remove("n1", "dev/1", "dev/999"); // before and behind the progress
        add("n2", "dev/0", "dev/998");
        assertOwners();

        state.close();
        state = MetaState.open(temp.resolve("state"));
        writer = new EntryWriter(state);
        for (int step = 0; step < 2; step++) {
            assertThat(state.isAnythingDue(writer.now)).isTrue();
            assertOwners();
            writer.done("leader", ROUND);
        }

        assertThat(state.isAnythingDue(writer.now)).isFalse();
        assertOwners();
    }

    private void assertOwners() {
        assertThat(ownersOf("dev/0")).containsExactlyInAnyOrder("n1", "n2");
        assertThat(ownersOf("dev/1")).containsExactly("n2");
        assertThat(ownersOf("dev/998")).containsExactlyInAnyOrder("n1", "n2");
        assertThat(ownersOf("dev/999")).containsExactly("n2");
        assertThat(find(List.of(many), List.of())).hasSize(many.length + 3);
    }

    @Test
    void aMemberWithASnapshotOfAnUnfinishedFillReachesTheSameChecksum() {
        join("n1", 5);
        add("n1", many);
        join("n1", 6);
        state.checkpoint(temp.resolve("copy"));
        try (MetaState copy = MetaState.open(temp.resolve("copy"))) {
            writer.done("leader", ROUND);
            new EntryWriter(copy).done("leader", ROUND);

            try (FrozenState one = state.freeze();
                    FrozenState other = copy.freeze()) {
                assertThat(other.checksum()).isPresent().isEqualTo(one.checksum());
            }
        }
    }

    @Test
    void writesNoRowsThatAnEarlierReleaseWouldNotMaintain() throws RocksDBException {
        join("n1", 5);
        add("n1", "dev/1");
        writer.done("leader", ROUND);

        assertThat(TableDump.of(state, temp.resolve("copy")).keySet()).noneMatch(key -> key.matches("removed 1[de].*"));
    }

    @Test
    void theEndOfANodeLeavesNoRow() throws RocksDBException {
        join("n1", 6);
        add("n1", "dev/1");
        assertThat(TableDump.of(state, temp.resolve("before")).keySet()).anyMatch(key -> key.startsWith(ROW));

        writer.done("n1", new Command.LeaveNode("n1", 1));

        assertThat(TableDump.of(state, temp.resolve("after")).keySet()).noneMatch(key -> key.startsWith(ROW));
    }

    @Test
    void aClientIsFoundOnlyAtTheNodeOfItsLiveClaim() {
        join("n1", 6);
        join("n2", 6);
        writer.claim("n1", "c", false, null);
        writer.claim("n2", "c", false, null);
        assertThat(find(List.of(), List.of("c"))).containsExactlyInAnyOrder(RouteRow.STORED, "n2");

        writer.done("n2", new Command.LeaveNode("n2", 1));

        assertThat(find(List.of(), List.of("c"))).containsExactly(RouteRow.STORED);
    }

    private List<String> ownersOf(String filter) {
        return find(List.of(filter), List.of());
    }

    private List<String> find(List<String> filters, List<String> clients) {
        return ((Answer.FoundRoutes) state.query(new Query.FindRoutes(filters, clients)))
                .rows().stream().map(RouteRow::owner).toList();
    }

    private void join(String node, int format) {
        writer.done(node, new Command.JoinNode(node, 1, node + ":1", null, Feature.namesIn(format)));
    }

    private void add(String node, String... filters) {
        writer.done(
                node,
                new Command.AddRoutes(
                        node, Stream.of(filters).map(TopicFilter::new).toList()));
    }

    private void remove(String node, String... filters) {
        writer.done(
                node,
                new Command.RemoveRoutes(
                        node, Stream.of(filters).map(TopicFilter::new).toList()));
    }
}
