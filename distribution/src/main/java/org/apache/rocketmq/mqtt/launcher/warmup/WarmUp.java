// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.warmup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.MemoryMetadata;
import org.apache.rocketmq.mqtt.common.internal.port.MemoryRoutes;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.net.ClientLoops;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.cs.warmup.WarmUpClient;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.ds.StoreSettings;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.memory.MemoryRocketMq;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.ClientIdUse;
import org.apache.rocketmq.mqtt.launcher.config.ServerSettings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages through a second MQTT server in this process, which listens on 127.0.0.1 and uses a RocketMQ and
 * metadata in memory. The JVM loads and compiles the code, so that the first clients do not wait for it. The real
 * RocketMQ and metadata receive nothing. Runs in its own thread, beside the rest of the start.
 */
public final class WarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private static final int ROUNDS = 160;

    /** So that no filter uses a bucket. */
    private static final int AMPLE_LIGHT_QUEUES = 100_000;

    /** How long the start waits for the warm-up, when all else is done. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** A slow host needs the warm-up most, and its start takes long anyway. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Void> done;

    private WarmUp(CompletableFuture<Void> done) {
        this.done = done;
    }

    /** For a gateway inside another program, which has warmed up or does not need it. */
    public static WarmUp none() {
        return new WarmUp(CompletableFuture.completedFuture(null));
    }

    public static WarmUp begin() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread thread = new Thread(() -> run(done), "warm-up");
        thread.setDaemon(true);
        thread.start();
        return new WarmUp(done);
    }

    /** Completes when all messages are delivered, or fails. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** Returns when it has ended, or ends it after two seconds. A failure is only logged: clients can use the gateway. */
    public void await() {
        try {
            done.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            done.cancel(false); // the host is slow, and much of the code has run
        } catch (ExecutionException e) {
            LOG.info("the first messages may take longer, because the warm-up failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run(CompletableFuture<Void> done) {
        MemoryRoutes routes = new MemoryRoutes();
        MemoryMetadata metadata = new MemoryMetadata();
        RetainedOrder retained = new RetainedOrder(metadata, Host.system());
        SingleNode node = new SingleNode("warm-up");
        PauseDetector pauses = new PauseDetector();
        try (PrometheusMeters meters = new PrometheusMeters();
                ThreadScheduler scheduler = new ThreadScheduler("warm-up-scheduler");
                MemoryRocketMq rocketMq = new MemoryRocketMq(Host.system());
                ClientLoops loops = new ClientLoops(Host.system(), Network.system(), serverSettings());
                DataServer store = new DataServer(
                        storeSettings(rocketMq.address()),
                        new DataServer.Metadata(
                                routes, metadata, retained, new Gateways(node, new NoPeers(), metadata)),
                        scheduler,
                        pauses,
                        Tracer.NONE,
                        meters)) {
            store.eventLoops().use(loops.group(), loops.network()::newSocket);
            store.start(STEP_TIMEOUT);
            try (MqttServer server = new MqttServer(
                    serverSettings(),
                    ports(store, routes, metadata, retained, node, pauses, meters),
                    loops,
                    devices(store),
                    AutoSubscriptions.NONE)) {
                server.start();
                WarmUpClient.exchange(Host.system(), server.address(), ROUNDS, done);
                done.complete(null);
            }
        } catch (IOException | RuntimeException e) {
            if (!done.completeExceptionally(e)) {
                LOG.debug("the warm-up did not close in order", e);
            }
        }
    }

    /** Sends messages through an MQTT server that accepts everybody. */
    public static void exchange(InetSocketAddress server, int rounds) throws IOException {
        WarmUpClient.exchange(Host.system(), server, rounds, new CompletableFuture<>());
    }

    private static StoreSettings storeSettings(String nameServer) {
        Duration never = Duration.ofHours(1);
        int memory = 1 << 20;
        return new StoreSettings(
                List.of(nameServer),
                new ClusterAccess("", "", "", ClusterAccess.Tls.NONE),
                "warm-up-default",
                "warm-up-dispatch",
                "warm-up-retry",
                "warm-up-notify",
                Set.of(),
                false,
                1,
                Set.of(),
                STEP_TIMEOUT,
                STEP_TIMEOUT,
                PATIENCE,
                memory,
                memory,
                never,
                never,
                false,
                true,
                BrokerChoice.FIRST_LEVEL,
                AMPLE_LIGHT_QUEUES,
                true,
                true,
                0,
                TopicAccess.ALL,
                ClientIdUse.NONE,
                NameBudget.NONE);
    }

    private static ConnectSettings serverSettings() {
        return ServerSettings.ofWarmUp(Listener.tcp("warm-up", "127.0.0.1", 0), WarmUpClient.CONNECTIONS);
    }

    /** Each message passes the admission, so it has the class of the real one. */
    private static DevicePorts devices(DataServer store) {
        DevicePorts none = DevicePorts.NONE;
        return new DevicePorts(
                none.delays(),
                none.receipts(),
                none.replays(),
                none.replies(),
                none.quotas(),
                store.topicAdmission(none.quotas()),
                none.backlogs(),
                none.tenants());
    }

    private static Ports ports(
            DataServer store,
            MemoryRoutes routes,
            MemoryMetadata metadata,
            RetainedOrder retained,
            SingleNode node,
            PauseDetector pauses,
            Meters meters) {
        return new Ports(
                store.store(),
                store.queues(),
                routes,
                metadata,
                metadata,
                metadata,
                retained,
                store.retries(),
                credentials -> CompletableFuture.completedStage(new Authenticator.Accepted("")),
                RuleAuthorizer.open(null, true, meters), // with another class, the JVM would discard the compiled code
                store.memory(),
                meters,
                new NoPeers(),
                node,
                pauses,
                ClientEvents.UNUSED,
                Tracer.NONE);
    }
}
