// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Ended;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Opened;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.storage.RouteReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The node "dead" has more clients than one entry ends, each with a will and a filter. */
final class NodeRemainsTest {

    private static final int CLIENTS = 2 * NodeRemains.ROWS_PER_ENTRY + 100;
    private static final Set<String> FEATURES = Set.of(Feature.SENT_AHEAD.name(), Feature.STEPWISE_ENDS.name());
    private static final Result STILL_ENDING = new Result.StillEnding();
    private static final Will WILL =
            new Will(new TopicName("status"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, false);

    /** It ends last. */
    private static final String LAST = "z";

    @TempDir
    private Path temp;

    private MetaState state;
    private EntryWriter writer;

    @BeforeEach
    void open() {
        state = MetaState.open(temp);
        writer = new EntryWriter(state);
    }

    @AfterEach
    void close() {
        state.close();
    }

    private Result join(String node, long incarnation, Set<String> features) {
        return writer.apply(node, new Command.JoinNode(node, incarnation, node + ":1", null, features));
    }

    /** @return the claim of {@link #LAST} */
    private Claim fill(Set<String> features) {
        assertThat(join("dead", 1, features)).isEqualTo(Result.DONE);
        List<TopicFilter> filters = new ArrayList<>();
        for (int i = 1; i < CLIENTS; i++) {
            writer.claim("dead", "c" + i, false, WILL);
            filters.add(new TopicFilter("dev/" + i));
        }
        Claim last = writer.claim("dead", LAST, false, WILL).claim();
        writer.done("dead", new Command.AddRoutes("dead", filters));
        writer.now += 100;
        assertThat(join("live", 1, features)).isEqualTo(Result.DONE);
        return last;
    }

    private Result expire() {
        return writer.apply("leader", new Command.ExpireNodes(writer.now));
    }

    private void expireInBoundedEntries() {
        for (Result result = STILL_ENDING; result.equals(STILL_ENDING); ) {
            long before = RouteReader.latest(state);
            result = expire();
            assertThat(RouteReader.latest(state) - before).isLessThanOrEqualTo(NodeRemains.ROWS_PER_ENTRY);
            assertThat(state.isAnythingDue(writer.now)).isEqualTo(result.equals(STILL_ENDING));
            assertThat(state.hasRemainsOfNodes()).isEqualTo(result.equals(STILL_ENDING) || counts().dueWills() > 0);
        }
    }

    private Answer.StatusCounts counts() {
        return (Answer.StatusCounts) state.query(new Query.Status());
    }

    private Answer.WillPage wills(String node, long incarnation) {
        return (Answer.WillPage) state.query(new Query.DueWills(node, incarnation, 0, Integer.MAX_VALUE, true));
    }

    private boolean hasWills(String node) {
        return ((Answer.RouteDelta) state.query(new Query.RouteChanges(node, 1, -1, 1, null, -1))).hasWills();
    }

    @Test
    void handsTheConnectionsOutInPagesUntilTheyAreRemoved() {
        Set<String> features = Feature.namesIn(7);
        assertThat(join("dead", 1, features)).isEqualTo(Result.DONE);
        ClientEvent.Connection connection = new ClientEvent.Connection("", "::1", 1883, "5.0", 60, true, 0, 0);
        List<Opened> all = IntStream.range(0, CLIENTS)
                .mapToObj(
                        number -> writer.claim("dead", "c" + number, true, null).claim())
                .map(claim -> new Opened(claim.client(), claim.epoch(), "dead", connection))
                .toList();
        writer.done("dead", new Command.AddConnections(all));
        writer.now += 100;
        assertThat(join("live", 1, features)).isEqualTo(Result.DONE);
        assertThat(takeEnded()).isEmpty();
        long now = writer.now;
        close();
        open();
        writer.now = now;
        expireInBoundedEntries();

        List<Opened> first = takeEnded();
        List<Opened> second = takeEnded();
        assertThat(List.of(first, second)).noneMatch(List::isEmpty);
        assertThat(Stream.concat(first.stream(), second.stream()).toList()).isEqualTo(all);
        assertThat(takeEnded()).isEmpty();

        writer.done(
                "live",
                new Command.RemoveConnections(first.stream().map(Opened::epoch).toList()));
        writer.now += ConnectionRows.REPORT_MILLIS;
        assertThat(takeEnded()).isEqualTo(second);
    }

    private List<Opened> takeEnded() {
        Result taken = writer.apply("live", new Command.TakeEndedConnections());
        return ((Result.EndedConnections) taken)
                .connections().stream().map(Ended::opened).toList();
    }

    @Test
    void endsClientsAndThenFiltersInBoundedEntriesAlsoAfterARestart() {
        fill(FEATURES);

        assertThat(expire()).isEqualTo(STILL_ENDING);
        assertThat(counts().claims()).isEqualTo(CLIENTS - NodeRemains.ROWS_PER_ENTRY);
        long now = writer.now;
        close();
        open();
        writer.now = now;
        assertThat(hasWills("live")).isTrue();
        expireInBoundedEntries();

        assertThat(counts().claims()).isZero();
        assertThat(counts().routes()).as("of stored sessions").isEqualTo(CLIENTS);
        assertThat(wills("live", 1).untried()).hasSize(CLIENTS);
        wills("live", 1).wills().forEach(will -> writer.done("live", new Command.WillPublished(will.claim())));
        assertThat(hasWills("live")).isFalse();
    }

    @Test
    void endsAllInOneEntryLikeEarlierMembersWhileTheFeatureIsNotInUse() {
        fill(Set.of());

        assertThat(expire()).isEqualTo(Result.DONE);

        assertThat(wills("live", 1).wills()).hasSize(CLIENTS);
        assertThat(wills("live", 1).untried()).isEmpty();
    }

    @Test
    void fencesAClaimAtOnceAndKeepsItsWill() {
        Claim last = fill(FEATURES);
        assertThat(expire()).isEqualTo(STILL_ENDING);

        assertThat(writer.apply("dead", new Command.WriteSession(last, List.of())))
                .isInstanceOf(Result.Refused.class);
        writer.done("dead", new Command.ReleaseSession(last, List.of()));
        expireInBoundedEntries();

        assertThat(wills("live", 1).wills()).extracting(DueWill::claim).contains(last);
    }

    @Test
    void clientThatReturnsMeanwhileWaitsForNoDeadNodeAndKeepsItsNewClaim() {
        Claim last = fill(FEATURES);
        assertThat(expire()).isEqualTo(STILL_ENDING);

        Claimed back = writer.claim("live", LAST, false, 60, null);
        expireInBoundedEntries();

        assertThat(back.previousNode()).isNull();
        assertThat(back.fencedEpoch()).isZero();
        assertThat(back.overtaken()).extracting(DueWill::claim).isEqualTo(last);
        assertThat(wills("live", 1).wills()).hasSize(CLIENTS - 1);
        writer.done("live", new Command.WriteSession(back.claim(), List.of()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void claimNamesANodeThatHasLostItsLease(boolean hasEndedAll) {
        Claim last = fill(Set.of(Feature.SENT_AHEAD.name(), Feature.STEPWISE_ENDS.name(), Feature.FLEETS.name()));
        assertThat(expire()).isEqualTo(STILL_ENDING);
        if (hasEndedAll) {
            expireInBoundedEntries();
        }

        Claimed back = writer.claim("live", LAST, false, 60, null);

        assertThat(back.previousNode()).isEqualTo("dead");
        assertThat(back.fencedEpoch()).isEqualTo(last.epoch());
    }

    @Test
    void nextRunJoinsAfterTheLastStep() {
        fill(FEATURES);

        assertThat(join("dead", 2, FEATURES)).isEqualTo(STILL_ENDING);
        assertThat(expire()).isEqualTo(STILL_ENDING);
        assertThat(join("dead", 2, FEATURES)).isEqualTo(STILL_ENDING);
        expireInBoundedEntries();

        assertThat(join("dead", 2, FEATURES)).isEqualTo(Result.DONE);
        assertThat(counts().nodes()).isEqualTo(2);
        assertThat(wills("live", 1).wills()).hasSize(CLIENTS);
    }

    @Test
    void willsThatANodeMayHaveTriedPassInStepsAndNeedASearch() {
        fill(FEATURES);
        expireInBoundedEntries();
        writer.now += 100;
        expireInBoundedEntries(); // the last node dies

        assertThat(join("next", 1, FEATURES)).isEqualTo(Result.DONE);
        assertThat(expire()).isEqualTo(STILL_ENDING);
        assertThat(wills("next", 1).wills()).hasSize(NodeRemains.ROWS_PER_ENTRY);
        expireInBoundedEntries();

        assertThat(wills("next", 1).wills()).hasSize(CLIENTS);
        assertThat(wills("next", 1).untried()).isEmpty();
        assertThat(counts().sessions()).isEqualTo(CLIENTS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRunningNodePublishesTheFewWillsOfOneThatStartsAgain(boolean isUpgraded) {
        Set<String> features = isUpgraded ? FEATURES : Set.of();
        assertThat(join("dead", 1, features)).isEqualTo(Result.DONE);
        assertThat(join("live", 1, features)).isEqualTo(Result.DONE);
        writer.claim("dead", LAST, false, WILL);

        writer.done("next process", new Command.JoinNode("dead", 2, "dead:1", null, features));

        assertThat(wills("live", 1).wills()).hasSize(isUpgraded ? 1 : 0);
        assertThat(wills("dead", 2).wills()).hasSize(isUpgraded ? 0 : 1);
    }
}
