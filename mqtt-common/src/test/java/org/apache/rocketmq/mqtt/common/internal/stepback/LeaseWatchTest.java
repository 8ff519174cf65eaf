// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.stepback;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseNotices;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LeaseWatchTest {

    private static final Duration LEASE = Duration.ofSeconds(10);

    private final ManualHost host = new ManualHost();
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final Map<String, Gateway> gateways = new HashMap<>();
    private final List<String> senders = new ArrayList<>();
    private final Gateway a = new Gateway("a");
    private final Gateway b = new Gateway("b");
    private final Gateway c = new Gateway("c");
    private final Gateway d = new Gateway("d");

    @Test
    void learnsFromAPeerThatItsLeaseHasEnded() {
        d.reachesBroker = false;
        cluster.endLease("d");
        pass(1);

        assertThat(d.newRuns).isOne();
    }

    @Test
    void learnsItThroughRocketMqIfNoPeerIsReached() {
        cutFromPeers("d");
        cluster.endLease("d");
        pass(2);

        assertThat(d.newRuns).isOne();
        pass(60);
        assertThat(d.newRuns).isOne();
        assertThat(senders).containsExactly("a", "b");
        assertThat(d.cutOff).contains("its lease has ended");

        d.member.leaseIsSure(true);
        pass(1);
        assertThat(d.cutOff).isNull();
    }

    @Test
    void anotherGatewayTellsItIfTheSendersAreCutOffToo() {
        cutFromPeers("d");
        a.member.leaseIsSure(false);
        b.member.leaseIsSure(false);
        cluster.endLease("d");
        pass(3);
        assertThat(d.newRuns).isZero();

        cluster.endLease("a");
        pass(2);
        assertThat(d.newRuns).isOne();
    }

    @Test
    void theNoticeIsSentWhenTheBrokerIsBack() {
        cutFromPeers("d");
        a.reachesBroker = false;
        b.reachesBroker = false;
        cluster.endLease("d");
        pass(30);
        assertThat(d.newRuns).isZero();

        b.reachesBroker = true;
        pass(2);
        assertThat(d.newRuns).isOne();
    }

    @Test
    void theNoticeOfAnEarlierRunEndsNothing() {
        cutFromPeers("d");
        d.member.leaseIsSure(false);
        d.feed.add(d.run - 1);
        pass(60);

        assertThat(d.newRuns).isZero();
    }

    @Test
    void staysIfMetadataAndRocketMqAreAwayForAll() {
        for (Gateway each : gateways.values()) {
            each.member.leaseIsSure(false);
            each.reachesBroker = false;
        }
        pass(120);

        assertThat(List.of(a, b, c, d)).allMatch(each -> each.newRuns == 0);
    }

    @Test
    void givesUpAfterAFurtherLeaseIfItReachesNothing() {
        cutFromPeers("d");
        d.reachesBroker = false;
        d.member.leaseIsSure(false);
        pass(9);
        d.reachesBroker = true;
        pass(1);
        d.reachesBroker = false;
        pass(9);
        assertThat(d.newRuns).isZero();

        pass(2);
        assertThat(d.newRuns).isOne();
    }

    @Test
    void theOnlyGatewayKeepsItsClients() {
        List.of("a", "b", "c").forEach(cluster::kill);
        d.reachesBroker = false;
        d.member.leaseIsSure(false);
        pass(120);

        assertThat(d.newRuns).isZero();
    }

    private void cutFromPeers(String name) {
        gateways.keySet().stream().filter(other -> !other.equals(name)).forEach(other -> cluster.cut(name, other));
    }

    private void pass(int seconds) {
        host.pass(Duration.ofSeconds(seconds));
    }

    private final class Gateway implements LeaseNotices, LeaseWatch.Work, Scheduler {
        final InMemoryCluster.Member member;
        final long run;
        final List<Long> feed = new ArrayList<>();
        LongConsumer onEnded = ended -> {};
        boolean reachesBroker = true;
        int newRuns;

        @Nullable
        String cutOff;

        Gateway(String name) {
            member = cluster.join(name);
            run = member.find(name).map(Nodes.Node::incarnation).orElseThrow();
            gateways.put(name, this);
            var _ = new LeaseWatch(this, member, member, routes(), this, LEASE, this);
        }

        private RouteCopy routes() {
            return (RouteCopy) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {RouteCopy.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "run" -> run;
                        case "hasEnded" ->
                            CompletableFuture.completedStage(
                                    member.find((String) arguments[0]).isEmpty());
                        default -> null;
                    });
        }

        @Override
        public void startNewRun() {
            newRuns++;
        }

        @Override
        public void cutOff(@Nullable String reason) {
            cutOff = reason;
        }

        @Override
        public CompletionStage<Void> send(String node, long ended) {
            if (!reachesBroker) {
                return CompletableFuture.failedStage(new IllegalStateException("no broker"));
            }
            senders.add(member.self());
            gateways.computeIfPresent(node, (name, other) -> {
                other.feed.add(ended);
                return other;
            });
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void listen(LongConsumer listener) {
            onEnded = listener;
        }

        @Override
        public void startReading() {
            if (reachesBroker) {
                feed.forEach(onEnded::accept);
            }
        }

        @Override
        public boolean canArrive() {
            return reachesBroker;
        }

        @Override
        public void after(long delayMillis, Runnable task) {
            var _ = host.after(Duration.ofMillis(delayMillis), task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            after(pauseMillis, () -> {
                task.run();
                var _ = every(pauseMillis, task);
            });
            return () -> {};
        }
    }
}
