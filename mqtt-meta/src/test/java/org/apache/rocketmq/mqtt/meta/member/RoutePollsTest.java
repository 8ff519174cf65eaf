// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RoutePollsTest {

    /** No test waits this long. */
    private static final int LONG_MILLIS = 60_000;

    @TempDir
    private Path directory;

    private MetaMember member;
    private RoutePolls polls;
    private long sequence;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory), Host.system());
        member.start(Duration.ofSeconds(20));
        polls = member.routePolls();
        apply(new Command.JoinNode("n1", 1, "", null), new Command.JoinNode("n2", 1, "", null));
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    @Test
    void barrierWaitsForAllLiveNodes() {
        CompletableFuture<Boolean> barrier = polls.barrier(0, LONG_MILLIS).toCompletableFuture();
        poll("n1", 0);
        poll("n3", 0);
        assertThat(barrier).isNotDone();

        poll("n2", 0);

        assertThat(done(barrier)).isTrue();
    }

    @Test
    void barrierIgnoresANodeThatHasLeft() {
        poll("n1", 0);
        apply(new Command.LeaveNode("n2", 1));

        assertThat(done(polls.barrier(0, LONG_MILLIS))).isTrue();
    }

    @Test
    void aWaitingBarrierFollowsTheNodesThatJoinAndLeave() {
        poll("n1", 0);
        CompletableFuture<Boolean> barrier = polls.barrier(0, LONG_MILLIS).toCompletableFuture();
        apply(new Command.JoinNode("n3", 1, "", null));
        poll("n2", 0);
        assertThat(barrier).isNotDone();

        apply(new Command.LeaveNode("n3", 1));
        poll("n1", 0);
        poll("n2", 0);

        assertThat(done(barrier)).isTrue();
    }

    @Test
    void barrierEndsAtItsTime() {
        poll("n1", 0);

        assertThat(done(polls.barrier(0, 50))).isFalse();
    }

    @Test
    void pollCompletesWhenTheClusterStateChanges() {
        long known = clusterState(poll("n1", -1)).revision();
        CompletionStage<RouteDelta> held = polls.poll(new Query.RouteChanges("n1", 1, 0, 9, null, known), LONG_MILLIS);

        apply(new Command.TakeDuty("n2", 1, "d"));

        assertThat(clusterState(done(held)).duties()).containsEntry("d", "n2");
    }

    @Test
    void pollCompletesWhenADelayedWillIsDue() {
        apply(new Command.LeaveNode("n2", 1));
        ClientId client = new ClientId("c");
        Will will = new Will(
                new TopicName("t"), Payload.EMPTY, Qos.AT_MOST_ONCE, false, 1, Will.NEVER, PublishProperties.NONE);
        apply(new Command.ClaimSession(client, "n1", true, will, Map.of(), 100L));
        long epoch = Objects.requireNonNull(
                        ((Answer.FoundClient) member.ask(new Query.FindClient(client, true))).client())
                .epoch();
        apply(new Command.EndSession("n1", new Claim(client, epoch), List.of()));
        RouteDelta known = poll("n1", -1);
        Query.RouteChanges changes =
                new Query.RouteChanges("n1", 1, known.latest(), 9, null, Query.RouteChanges.NO_CLUSTER_STATE);
        RouteDelta answer = known.hasWills() ? known : done(polls.poll(changes, LONG_MILLIS));
        assertThat(answer.hasWills()).isTrue();
    }

    private static ClusterState clusterState(RouteDelta delta) {
        return Objects.requireNonNull(delta.clusterState());
    }

    private RouteDelta poll(String node, long clusterStateSince) {
        return done(polls.poll(new Query.RouteChanges(node, 1, 0, 9, null, clusterStateSince), 0));
    }

    private void apply(Command... commands) {
        Entry entry = new Entry(0, "test", ++sequence, List.of(commands));
        done(member.submit(MetaCodec.ENTRY.encode(entry)));
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
