// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.health.Outage;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.jspecify.annotations.Nullable;

/** Brokers without a server, for tests. */
public final class Brokers {
    /** Never closed. A static field, since RocketMQ's client reports a leak if it is garbage collected. */
    private static final AsyncRemotingClient NOT_CONNECTED = new AsyncRemotingClient(
            Host.system(), Network.system(), List.of("127.0.0.1:1"), TestSettings.OPEN.credentials(), address -> {});

    private Brokers() {}

    public static Broker named(String name) {
        return new Broker(Host.system(), name, "127.0.0.1:1", null);
    }

    /** A broker that first reported this end of its commit log. */
    public static Broker knownTo(long commitLogOffset) {
        Broker broker = named("broker-a");
        broker.reaches(commitLogOffset);
        return broker;
    }

    /** The broker answers a poll, so that it {@linkplain Broker#isKnown is known}. */
    public static Broker polled(Broker broker, long commitLogOffset) {
        broker.reaches(commitLogOffset);
        broker.reported(BrokerProgress.of(0, commitLogOffset, Map.of(), false));
        return broker;
    }

    /** The broker reports the end of its commit log. True if that starts a log generation. */
    public static boolean endsAt(Broker broker, long commitLogOffset) {
        CommitLogState loss = lossAt(broker, commitLogOffset);
        boolean isLoss = loss != null && broker.begin(loss);
        broker.reaches(commitLogOffset);
        broker.doubts.checked(broker.doubts.absences(), commitLogOffset);
        return isLoss;
    }

    static @Nullable CommitLogState lossAt(Broker broker, long commitLogOffset) {
        return broker.logState().lossAt(commitLogOffset, broker.mark(), System.currentTimeMillis());
    }

    /** A request to the broker has timed out. */
    public static void reachQuota(Broker broker) {
        broker.lightQueues.reachedQuota(broker.host().nanos());
    }

    public static void wasSilent(Broker broker) {
        broker.doubts.wasSilent();
    }

    public static void leaveOut(Broker broker) {
        broker.outage.update(outage -> outage.after(Failure.NO_CONNECTION));
    }

    static void useAgain(Broker broker) {
        broker.outage.update(Outage::end);
    }

    /** The broker has told its version. */
    public static Broker ofRocketMq(Broker broker) {
        broker.isRocketMq = true;
        return broker;
    }

    public static void isSafeBefore(Broker broker, long position) {
        broker.safeEnd.set(position);
    }

    public static void moveTo(Broker broker, String master) {
        broker.moveTo(master);
    }

    public static void addSlave(Broker broker, String address) {
        broker.listed(Map.of(0L, broker.address(), 1L, address), true);
    }

    /** The name server does not list the broker any more. */
    public static void remove(Broker broker) {
        broker.listed(Map.of(), false);
    }

    public static void changeCapabilities(Broker broker, UnaryOperator<BrokerCapabilities> change) {
        broker.capabilities.update(change);
    }

    /** The broker has told that it needs a file for each light queue. */
    public static void keepQueuesInFiles(Broker broker) {
        broker.isRocketMq = true;
        broker.lightQueues.setBudget(
                new LightQueueBudget(true, LightQueueBudget.UNLIMITED, false, false, false, false, ""));
    }

    public static void loseSends(Broker broker) {
        broker.interruptedSends().connectionEnded();
    }

    /** Calls that fail, without a connection. */
    public static BrokerCalls silent() {
        return new BrokerCalls(
                new BrokerConnections(
                        NOT_CONNECTED,
                        NOT_CONNECTED,
                        broker -> CompletableFuture.completedStage(null),
                        unavailable(),
                        new CountingMeters()),
                TestClusters.NO_HOOKS);
    }

    static UnavailableBrokers unavailable() {
        ThreadScheduler closed = new ThreadScheduler("test-outages");
        closed.close();
        return new UnavailableBrokers(closed, broker -> CompletableFuture.completedStage(null), new CountingMeters());
    }

    /** Reads the ends of commit logs from servers. */
    public static final class Ends implements AutoCloseable {
        private final AsyncRemotingClient client = new AsyncRemotingClient(
                Host.system(),
                Network.system(),
                List.of("127.0.0.1:1"),
                TestSettings.OPEN.credentials(),
                address -> {});
        private final BrokerCalls calls = new BrokerCalls(
                new BrokerConnections(
                        client,
                        client,
                        broker -> CompletableFuture.completedStage(null),
                        unavailable(),
                        new CountingMeters()),
                TestClusters.NO_HOOKS);

        public long of(String address) {
            return Long.parseLong(calls.admin()
                    .runtimeInfo(new Broker(Host.system(), "asked", address, null))
                    .toCompletableFuture()
                    .join()
                    .getOrDefault("commitLogMaxOffset", "-1"));
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
