// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.persist.LastChanges;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The requests and answers of a gateway without connections. The test plays the gateway "there". */
final class TakeoversTest {

    private static final ClientId C = new ClientId("c");
    private static final Claim OLD = new Claim(C, 7);
    private static final Claim NEW = new Claim(C, 9);
    private static final SessionChange ACKNOWLEDGED = new SessionChange.Completed(1);

    private final FakePorts fakes = new FakePorts();
    private final SpiedPorts spied = new SpiedPorts(fakes.ports());
    private final InMemoryCluster.Member there = fakes.cluster.join("there");
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final Takeovers takeovers = NodeServices.of(
                    Host.system(),
                    TestSettings.defaults().build(),
                    spied.ports,
                    DevicePorts.NONE,
                    AutoSubscriptions.NONE)
            .takeovers();

    @BeforeEach
    void freezeTime() {
        clock.freezeTime();
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advanceTimeBy(1, TimeUnit.SECONDS);
            clock.runPendingTasks();
        }
    }

    private void oldConnectionLeaves(List<SessionChange> changes) {
        takeovers.unwritten.claimed(OLD);
        takeovers.unwritten.closed(OLD, changes);
    }

    private CompletionStage<List<SessionChange>> askedFor(Claim claim) {
        return there.ask("here", Service.TAKEOVER, Takeovers.encode(claim))
                .thenApply(answer -> LastChanges.decode(answer).changes());
    }

    private CompletableFuture<LastChanges> takeOverFromThere() {
        return takeovers
                .disconnectElsewhere(
                        new Claimed(NEW, true, SessionState.EMPTY, null, "there", OLD.epoch()), clock.eventLoop())
                .toCompletableFuture();
    }

    private CompletionStage<List<SessionChange>> inherited(boolean isPresent, long fencedEpoch) {
        return takeovers.inherited(
                new Claimed(NEW, isPresent, SessionState.EMPTY, null, null, fencedEpoch),
                CompletableFuture.completedStage(LastChanges.NONE));
    }

    @Test
    void aGatewayWithoutALeaseAnswersWhileItsOwnClaimHasNoAnswer() {
        oldConnectionLeaves(List.of(ACKNOWLEDGED));
        CompletableFuture<Void> unusedAnswer = takeovers.unwritten.claimRequested(C, false);
        assertThat(askedFor(NEW)).isNotDone();

        fakes.member.leaseIsSure(false);

        assertThat(askedFor(new Claim(C, -1))).isCompletedWithValue(List.of(ACKNOWLEDGED));
    }

    @Test
    void anAnswerThatIsTooLargeKeepsTheProgress() {
        List<SessionChange> changes = new ArrayList<>(List.of(ACKNOWLEDGED));
        for (int i = 0; i < 1_000; i++) {
            TopicFilter filter = new TopicFilter(i + "x".repeat(1_000));
            changes.add(new SessionChange.Unsubscribed(filter, fakes.store.queueOf(filter)));
        }
        oldConnectionLeaves(changes);

        assertThat(askedFor(NEW)).isCompletedWithValue(List.of(ACKNOWLEDGED));
        assertThat(fakes.meters.discarded("takeover_changes")).isOne();
    }

    @Test
    void anAnswerWhoseProgressIsTooLargeHasNoChanges() {
        Message large = new Message(new TopicName("a"), Payload.of(new byte[1 << 20]), Qos.AT_LEAST_ONCE, true, null);
        oldConnectionLeaves(
                List.of(new SessionChange.Sent(new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Held(large)))));

        assertThat(askedFor(NEW)).isCompletedWithValue(List.of());
    }

    @Test
    void anAnswerThatCannotBeReadDoesNotKeepTheClientOut() {
        there.serve(Service.TAKEOVER, (node, request) -> CompletableFuture.completedStage(Payload.ofUtf8("later")));

        assertThat(takeOverFromThere()).isCompletedWithValue(LastChanges.NONE);
        assertThat(fakes.meters.discarded("takeover_changes")).isOne();
    }

    @Test
    void waitsForTheChangesThatAnUnreachableGatewayLeavesInTheMetadata() {
        fakes.cluster.cut("here", "there");
        spied.answer("findLateEnd", any -> CompletableFuture.completedStage(Optional.empty()));
        CompletableFuture<LastChanges> last = takeOverFromThere();
        passSeconds(2);
        assertThat(last).isNotDone();

        spied.answer("findLateEnd", any -> CompletableFuture.completedStage(Optional.of(List.of(ACKNOWLEDGED))));
        passSeconds(1);

        assertThat(last).isCompletedWithValue(new LastChanges(OLD.epoch(), List.of(ACKNOWLEDGED)));
    }

    @Test
    void aNewSessionInheritsNothingFromTheClaimThatItHasFenced() {
        oldConnectionLeaves(List.of(ACKNOWLEDGED));

        assertThat(inherited(true, OLD.epoch())).isCompletedWithValue(List.of(ACKNOWLEDGED));
        assertThat(inherited(false, OLD.epoch())).isCompletedWithValue(List.of());
    }

    @Test
    void aClaimThatHasFencedNoneDoesNotWaitForChanges() {
        takeovers.unwritten.claimed(OLD);

        assertThat(inherited(true, 0)).isCompletedWithValue(List.of());
    }

    @Test
    void writesTheChangesOfAGatewayWithoutALeaseBeforeItsOwnClaim() {
        Payload last = new LastChanges(OLD.epoch(), List.of(ACKNOWLEDGED)).encode();
        there.serve(Service.TAKEOVER, (node, request) -> CompletableFuture.completedStage(last));
        fakes.cluster.endLease("there");

        CompletionStage<List<SessionChange>> releasedBeforeClaim =
                takeovers.afterRelease(C, clock.eventLoop(), () -> CompletableFuture.completedStage(fakes.released));
        clock.runPendingTasks();

        assertThat(releasedBeforeClaim).isCompletedWithValue(List.of(ACKNOWLEDGED));
        assertThat(spied.arguments("release", Claim.class)).containsExactly(OLD);
    }
}
