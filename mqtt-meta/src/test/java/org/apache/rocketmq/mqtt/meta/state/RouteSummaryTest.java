// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.apache.rocketmq.mqtt.meta.state.storage.RouteReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RouteSummaryTest {

    private MetaState state;
    private EntryWriter writer;

    @BeforeEach
    void open(@TempDir Path temp) {
        state = MetaState.open(temp);
        writer = new EntryWriter(state);
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void waitsForAllGatewaysToSupportIt() {
        writer.joinWithFeatures("n1", 1);

        assertThat(summarize("dev")).isInstanceOf(Result.Refused.class);
    }

    @Test
    void aSnapshotHasShapesInPlaceOfTheRoutesOfABranch() {
        join("n1", "n2");
        add("n1", "dev", "dev/1/2", "dev/+/3", "dev0/1");
        add("n2", "de/1", "dev/4/5", "+/1");
        writer.claim("n1", "c", false, null);

        assertThat(summarize("dev")).isEqualTo(Result.DONE);
        assertThat(summarize(RouteShapes.CLIENTS)).isEqualTo(Result.DONE);

        assertThat(snapshot())
                .containsExactlyInAnyOrder(
                        "SUMMARY /dev",
                        "SUMMARY /#",
                        "SHAPE /dev/0/0",
                        "SHAPE /dev/+/0",
                        "FILTER n1/dev",
                        "FILTER n1/dev0/1",
                        "FILTER n2/de/1",
                        "FILTER n2/+/1");
        assertThat(((Answer.StatusCounts) state.query(new Query.Status())).routes())
                .isEqualTo(9);
    }

    @Test
    void aSnapshotThatIsOlderThanASummaryHasAllRoutes() {
        join("n1");
        add("n1", "dev/1", "dev/2", "dev/3");
        RouteReader reader = new RouteReader(state, "n1", 1);
        reader.read();

        summarize("dev");
        reader.read();
        reader.read();

        assertThat(reader.rows).containsExactly("FILTER n1/dev/1", "FILTER n1/dev/2", "FILTER n1/dev/3");
    }

    @Test
    void aLaterPageHasNoSummaryWhoseShapesTheEarlierOnesLack() {
        join("n1");
        add("n1", "dev/1", "zone/1");
        summarize("zone");
        RouteReader reader = new RouteReader(state, "n1", 1);
        reader.read();
        assertThat(reader.rows).containsExactly("SHAPE /zone/0");

        summarize("dev");
        Answer.RouteDelta page = reader.read();
        while (page.next() != null) {
            page = reader.read();
        }

        assertThat(reader.rows).containsExactlyInAnyOrder("SHAPE /zone/0", "SUMMARY /zone", "FILTER n1/dev/1");
        assertThat(reader.catchUp()).contains("SHAPE /dev/0", "SUMMARY /dev");
    }

    @Test
    void countsEachFilterOnceThatChangesBetweenTheSteps() {
        join("n1", "n2");
        String[] many = IntStream.range(0, RouteRows.FILTERS_PER_STEP)
                .mapToObj(i -> "dev/" + i)
                .toArray(String[]::new);
        add("n1", many);
        add("n2", "dev/1/1", "dev/2");
        assertThat(summarize("dev")).isInstanceOf(Result.StillEnding.class);

        remove("n1", many);
        add("n1", "dev/+");
        remove("n2", "dev/1/1");
        add("n2", "dev/3/#");
        assertThat(summarize("dev")).isEqualTo(Result.DONE);
        assertThat(summarize("dev")).isEqualTo(Result.DONE);

        assertThat(snapshot())
                .containsExactlyInAnyOrder("SUMMARY /dev", "SHAPE /dev/0", "SHAPE /dev/+", "SHAPE /dev/0/#");
        remove("n1", "dev/+");
        writer.done("n2", new Command.LeaveNode("n2", 1));
        assertThat(snapshot()).containsExactly("SUMMARY /dev");
    }

    @Test
    void findsTheOwnersOfFiltersAndClients() {
        join("n1", "n2");
        add("n1", "dev/1", "dev/2");
        add("n2", "dev/1");
        writer.claim("n2", "c", false, null);

        Answer.FoundRoutes found = (Answer.FoundRoutes)
                state.query(new Query.FindRoutes(List.of("dev/1", "dev/3", "c"), List.of("c", "dev/2")));

        assertThat(found.rows())
                .containsExactlyInAnyOrder(
                        new RouteRow(Kind.FILTER, "dev/1", "n1", true),
                        new RouteRow(Kind.FILTER, "dev/1", "n2", true),
                        new RouteRow(Kind.PEER, "c", "n2", true),
                        new RouteRow(Kind.PEER, "c", RouteRow.STORED, true));
        assertThat(found.revision()).isEqualTo(RouteReader.latest(state));
    }

    private void join(String... nodes) {
        for (String node : nodes) {
            writer.done(node, new Command.JoinNode(node, 1, node + ":1", null, Set.of(Feature.FLEETS.name())));
        }
    }

    private Result summarize(String branch) {
        return writer.apply("n1", new Command.SummarizeRoutes(branch));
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

    private Set<String> snapshot() {
        return new RouteReader(state, "n1", 2).catchUp();
    }
}
