// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.junit.jupiter.api.Test;

final class UnavailableBrokersTest {

    private static final Failure DISK_FULL = new Failure(Cause.DISK_FULL, true, "");
    private static final long SECOND = 1_000_000_000L;

    private final Later scheduler = new Later();
    private final CountingMeters meters = new CountingMeters();
    private final List<CompletableFuture<Void>> probes = new ArrayList<>();
    private final UnavailableBrokers unavailable = new UnavailableBrokers(scheduler, this::probe, meters);
    private final Broker broker = Brokers.named("broker-a");
    private final Exception timeout = new IllegalStateException("no answer");

    @Test
    void probesABrokerWithGrowingPausesUntilItAnswers() {
        unavailable.failed(broker, timeout);
        unavailable.failed(broker, timeout);
        assertThat(broker.takesMessages()).isFalse();
        assertThat(meters.count("mqtt_broker_outages")).isEqualTo(1);
        for (int i = 0; i < 6; i++) {
            scheduler.run();
            probes.get(i).completeExceptionally(timeout);
        }
        assertThat(scheduler.delays).containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L);
        scheduler.run();
        probes.get(6).complete(null);
        assertThat(broker.takesMessages()).isTrue();
    }

    @Test
    void usesABrokerAgainAfterAnyAnswer() {
        unavailable.failed(broker, timeout);
        unavailable.answered(broker);
        assertThat(broker.takesMessages()).isTrue();
        scheduler.run();
        assertThat(probes).isEmpty();
    }

    @Test
    void leavesOutABrokerThatCannotStoreUntilTheProbe() {
        unavailable.leaveOut(broker, DISK_FULL, "disk full");
        unavailable.answered(broker);
        assertThat(broker.takesMessages()).isFalse();
        scheduler.run();
        probes.get(0).complete(null);
        assertThat(broker.takesMessages()).isTrue();
    }

    @Test
    void requiresAProbeAfterASecondFailure() {
        unavailable.failed(broker, timeout);
        unavailable.answered(broker);
        unavailable.failed(broker, timeout);
        unavailable.answered(broker);
        assertThat(broker.takesMessages()).isFalse();
    }

    @Test
    void keepsTheLongPauseUntilAMessageIsStored() {
        unavailable.leaveOut(broker, DISK_FULL, "disk full");
        scheduler.run();
        probes.get(0).complete(null);
        unavailable.leaveOut(broker, DISK_FULL, "disk full");
        scheduler.run();
        probes.get(1).complete(null);
        unavailable.stored(broker);
        unavailable.leaveOut(broker, DISK_FULL, "disk full");
        assertThat(scheduler.delays).containsExactly(1_000L, 2_000L, 1_000L);
    }

    @Test
    void leavesOutABrokerThatAnswersProbesUntilItPassesATrial() {
        AtomicBoolean stores = new AtomicBoolean();
        unavailable.tryWith(tried -> CompletableFuture.completedStage(stores.get()));
        unavailable.leaveOut(broker, DISK_FULL, "disk full");
        for (int i = 0; i < 5; i++) {
            scheduler.run();
            probes.get(i).complete(null);
            assertThat(broker.takesMessages()).isFalse();
        }
        assertThat(scheduler.delays).containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 8_000L, 8_000L);
        stores.set(true);
        scheduler.run();
        probes.get(5).complete(null);
        assertThat(broker.takesMessages()).isTrue();
    }

    @Test
    void noticesThatABrokerThatRefusedHasStoppedAnswering() {
        unavailable.leaveOut(broker, DISK_FULL, "disk full");
        assertThat(broker.answers()).isTrue();
        scheduler.run();
        probes.get(0).completeExceptionally(AsyncRemotingClient.notSent("no connection"));
        assertThat(broker.answers()).isFalse();
        assertThat(causesAt(0)).containsExactly(Cause.AWAY);
    }

    @Test
    void plansOneProbeForABrokerThatFailsAgainAndAgain() {
        unavailable.failed(broker, timeout);
        unavailable.answered(broker);
        unavailable.failed(broker, timeout);
        assertThat(scheduler.tasks).hasSize(1);
    }

    @Test
    void doesNotProbeABrokerThatWasRemovedForGood() {
        unavailable.failed(broker, timeout);
        broker.forget();
        scheduler.run();
        assertThat(probes).isEmpty();
    }

    @Test
    void leavesOutABrokerThatHasRejectedAllSendsForSomeSeconds() {
        SendMonitor monitor = new SendMonitor(unavailable, false);
        monitor.answered(broker, SendResult.BUSY, "busy", 0, 0);
        monitor.answered(broker, SendResult.STORED, null, SECOND, SECOND);
        monitor.answered(broker, SendResult.BUSY, "busy", 2 * SECOND, 2 * SECOND);
        monitor.answered(broker, SendResult.BUSY, "busy", 4 * SECOND, 4 * SECOND);
        monitor.answered(broker, SendResult.ILLEGAL, "too large", 5 * SECOND, 5 * SECOND);
        assertThat(broker.takesMessages()).isTrue();

        monitor.answered(broker, SendResult.FAILED, "UNKNOWN\nERROR", 5 * SECOND, 5 * SECOND);
        assertThat(broker.takesMessages()).isFalse();
        assertThat(broker.problems())
                .extracting(BrokerProblem::text)
                .containsExactly(
                        "broker broker-a@127.0.0.1:1 refuses messages (UNKNOWN ERROR). See its log, and check its disk");
    }

    @Test
    void namesABrokerThatStoresSlowlyButUsesIt() {
        SendMonitor monitor = new SendMonitor(unavailable, false);
        monitor.answered(broker, SendResult.STORED, null, 0, 2 * SECOND);
        assertThat(causesAt(2 * SECOND)).isEmpty();
        monitor.answered(broker, SendResult.STORED, null, 3 * SECOND, 5 * SECOND);
        assertThat(causesAt(5 * SECOND)).containsExactly(Cause.SLOW);
        assertThat(causesAt(100 * SECOND)).as("without further messages").isEmpty();
        assertThat(broker.takesMessages()).isTrue();
        monitor.answered(broker, SendResult.STORED, null, 6 * SECOND, 6 * SECOND);
        assertThat(causesAt(6 * SECOND)).isEmpty();
    }

    @Test
    void leavesOutAMasterWithoutASlaveOnlyIfMessagesNeedOne() {
        SendMonitor monitor = new SendMonitor(unavailable, false);
        monitor.answered(broker, SendResult.STORED_WITHOUT_SLAVE, null, 0, 0);
        monitor.answered(broker, SendResult.STORED_WITHOUT_SLAVE, null, 3 * SECOND, 3 * SECOND);
        assertThat(causesAt(3 * SECOND)).containsExactly(Cause.TOO_FEW_REPLICAS);
        assertThat(broker.takesMessages()).isTrue();

        new SendMonitor(unavailable, true)
                .answered(broker, SendResult.STORED_WITHOUT_SLAVE, null, 4 * SECOND, 4 * SECOND);
        assertThat(broker.takesMessages()).isFalse();
    }

    private List<Cause> causesAt(long nanos) {
        return BrokerDiagnosis.of(broker, nanos).stream()
                .map(BrokerProblem::cause)
                .toList();
    }

    @Test
    void ignoresFailuresWhileTheGatewayStops() {
        unavailable.close();
        unavailable.failed(broker, timeout);
        assertThat(broker.takesMessages()).isTrue();
        assertThat(meters.count("mqtt_broker_outages")).isZero();
        assertThat(scheduler.delays).isEmpty();
    }

    private CompletableFuture<Void> probe(Broker asked) {
        assertThat(asked).isSameAs(broker);
        CompletableFuture<Void> answer = new CompletableFuture<>();
        probes.add(answer);
        return answer;
    }

    private static final class Later implements Scheduler {
        private final List<Long> delays = new ArrayList<>();
        private final List<Runnable> tasks = new ArrayList<>();

        @Override
        public void after(long delayMillis, Runnable task) {
            delays.add(delayMillis);
            tasks.add(task);
        }

        void run() {
            tasks.remove(0).run();
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }
}
