// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.namesrv.NamesrvController;
import org.apache.rocketmq.remoting.common.TlsMode;
import org.apache.rocketmq.remoting.netty.TlsSystemConfig;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.body.BrokerMemberGroup;
import org.apache.rocketmq.store.StoreStatsService;
import org.apache.rocketmq.store.config.StorePathConfigHelper;
import org.jspecify.annotations.Nullable;

/**
 * A name server and a broker in this JVM, on 127.0.0.1 only. With the property {@code namesrvAddr} there is only a
 * broker, which registers with that name server. Owns their threads and the data folder until {@link #close()}.
 * Acknowledged messages survive a crash of the process, but not of the machine.
 *
 * <p>The start sets RocketMQ's remoting version for the whole JVM, and switches TLS off unless the system property
 * {@code tls.server.mode} is set.
 */
public final class EmbeddedRocketMq implements AutoCloseable {

    private static final Duration REGISTRATION_LIMIT = Duration.ofSeconds(60);

    private final @Nullable NamesrvController nameServer;
    private final BrokerController broker;

    private EmbeddedRocketMq(@Nullable NamesrvController nameServer, BrokerController broker) {
        this.nameServer = nameServer;
        this.broker = broker;
    }

    /**
     * Returns when all stored messages are in their light queues, the name server knows the broker, and the broker
     * answers all requests. After a failure, threads of RocketMQ may keep running.
     *
     * @throws EmbeddedStartException if a port is in use, the data folder is not usable, or a property is wrong
     */
    public static EmbeddedRocketMq start(EmbeddedOptions options) {
        prepareJvm();
        Settings settings = new Settings(options);
        requireFree("name server", options.nameServerPort());
        requireFree("broker", options.brokerPort());
        requireFree("broker (its second port)", options.brokerPort() == 0 ? 0 : options.brokerPort() - 2);
        try {
            Files.createDirectories(settings.dataFolder);
        } catch (IOException e) {
            throw new EmbeddedStartException("data folder " + settings.dataFolder + " cannot be made: " + e, e);
        }
        requireUnused(settings);
        CompletableFuture<Void> library = RocksFiles.loadLibrary(settings.dataFolder);
        NamesrvController nameServer = settings.joinsNameServer ? null : startNameServer(settings);
        try {
            if (nameServer != null) {
                settings.broker.setNamesrvAddr(
                        address(nameServer.getNettyServerConfig().getListenPort()));
            }
            BrokerController broker = startBroker(settings, nameServer, library);
            EmbeddedRocketMq both = new EmbeddedRocketMq(nameServer, broker);
            both.awaitReady();
            return both;
        } catch (Exception e) {
            EmbeddedStartException failure = failed("broker", e);
            throw nameServer == null ? failure : stopped(nameServer::shutdown, failure);
        }
    }

    /** What a RocketMQ client takes as its name server address: "127.0.0.1:port". */
    public String namesrvAddr() {
        return broker.getBrokerConfig().getNamesrvAddr();
    }

    /** "127.0.0.1:port" */
    public String brokerAddr() {
        return address(brokerPort());
    }

    public int nameServerPort() {
        String address = namesrvAddr();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    public int brokerPort() {
        return broker.getNettyServerConfig().getListenPort();
    }

    Set<String> consumedQueues() {
        return ((QuickBroker) broker).consumedQueues();
    }

    public String brokerName() {
        return broker.getBrokerConfig().getBrokerName();
    }

    /**
     * Stops both; the data folder can be used again. This takes about 7 s because of fixed waiting times in RocketMQ.
     * One of its threads keeps running, so that a program has to end with {@code System.exit}.
     */
    @Override
    public void close() {
        broker.shutdown();
        if (nameServer != null) {
            nameServer.shutdown();
        }
    }

    private static void prepareJvm() {
        System.setProperty(RemotingCommand.REMOTING_VERSION_KEY, Integer.toString(MQVersion.CURRENT_VERSION));
        TlsSystemConfig.tlsTestModeEnable = false;
        if (System.getProperty(TlsSystemConfig.TLS_SERVER_MODE) == null) {
            TlsSystemConfig.tlsMode = TlsMode.DISABLED;
        }
    }

    private static NamesrvController startNameServer(Settings settings) {
        NamesrvController controller =
                new NamesrvController(settings.nameServer, settings.nameServerServer, settings.nameServerClient);
        try {
            initialize("name server", controller::initialize);
            controller.start();
            return controller;
        } catch (Exception e) {
            throw stopped(controller::shutdown, failed("name server", e));
        }
    }

    private static BrokerController startBroker(
            Settings settings, @Nullable NamesrvController nameServer, CompletableFuture<Void> library) {
        BrokerController controller = new QuickBroker(
                settings,
                nameServer == null
                        ? List.of()
                        : List.of(nameServer.getRemotingClient()::shutdown, nameServer.getRemotingServer()::shutdown));
        String what = "broker with data folder " + settings.dataFolder;
        try {
            library.join();
        } catch (CompletionException e) {
            throw EmbeddedStartException.of(
                    "RocksDB cannot be loaded (expected: Linux with glibc or macOS, on x86-64 or ARM64, and a data"
                            + " folder that allows programs)",
                    e);
        }
        try {
            initialize(what, () -> RocksFiles.keepLog(settings.dataFolder, controller::initialize));
        } catch (Exception e) {
            throw failed(what, e); // a shutdown would replace the topics and offsets that it has not read by empty ones
        }
        try {
            controller.start();
            return controller;
        } catch (Exception e) {
            throw stopped(controller::shutdown, failed(what, e));
        }
    }

    private static void initialize(String what, Callable<Boolean> step) throws Exception {
        LoggedFaults faults = new LoggedFaults();
        if (!RocketMqLog.collecting(faults, step)) {
            throw new EmbeddedStartException("the " + what + " does not start: " + faults.describe());
        }
    }

    /** RocketMQ's shutdown may fail after half a start, which must not hide the cause. */
    private static EmbeddedStartException stopped(Runnable shutdown, EmbeddedStartException failure) {
        try {
            shutdown.run();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /** RocketMQ takes its lock only after its recovery has changed the data. */
    private static void requireUnused(Settings settings) {
        Path lock = Path.of(StorePathConfigHelper.getLockFile(settings.store.getStorePathRootDir()));
        if (!Files.exists(lock)) {
            return;
        }
        String inUse = "data folder " + settings.dataFolder + " is in use by another broker";
        try (FileChannel file = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            if (file.tryLock() == null) {
                throw new EmbeddedStartException(inUse);
            }
        } catch (OverlappingFileLockException e) {
            throw new EmbeddedStartException(inUse, e);
        } catch (IOException e) {
            throw EmbeddedStartException.of("data folder " + settings.dataFolder + " cannot be used", e);
        }
    }

    /** Registers again until it works, since RocketMQ itself would wait for 10 s after a failure. */
    private void awaitReady() {
        long deadline = System.nanoTime() + REGISTRATION_LIMIT.toNanos();
        while (!tellsRuntimeInfo() || !isRegistered()) {
            if (System.nanoTime() - deadline > 0) {
                close();
                throw new EmbeddedStartException("the broker did not answer and register within " + REGISTRATION_LIMIT);
            }
            broker.registerBrokerAll(true, false, true);
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    /** Gateways ask for it first. A broker refuses until it has sampled its figures, which takes a second by itself. */
    private boolean tellsRuntimeInfo() {
        StoreStatsService figures = broker.getMessageStore().getStoreStatsService();
        try {
            return !figures.getRuntimeInfo().isEmpty();
        } catch (NoSuchElementException noSample) {
            figures.wakeup();
            return false;
        }
    }

    private boolean isRegistered() {
        BrokerConfig config = broker.getBrokerConfig();
        try {
            BrokerMemberGroup group =
                    broker.getBrokerOuterAPI().syncBrokerMemberGroup(config.getBrokerClusterName(), brokerName());
            return group != null && group.getBrokerAddrs().containsKey(config.getBrokerId());
        } catch (Exception e) {
            return false; // the caller tries again
        }
    }

    private static void requireFree(String what, int port) {
        if (port == 0) {
            return;
        }
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(Settings.LOOPBACK, port));
        } catch (IOException e) {
            throw new EmbeddedStartException(what + ": port " + port + " cannot be bound: " + e.getMessage(), e);
        }
    }

    private static EmbeddedStartException failed(String what, Exception cause) {
        return EmbeddedStartException.of("the " + what + " does not start", cause);
    }

    private static String address(int port) {
        return Settings.LOOPBACK + ":" + port;
    }
}
