// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

/**
 * The RocketMQ for the end-to-end tests. By default it is the embedded one. If the system property {@code e2e.rocketmq}
 * names a folder with the jars of a release, it is a sync master with a slave of that release. With
 * {@code e2e.secured=true}, it is a process with access control.
 *
 * <p>Test classes with the tag {@link #ANY} also run with the release, those with {@link #SECURED} also with access
 * control.
 */
final class RocketMqUnderTest {

    static final String ANY = "any-rocketmq";
    static final String SECURED = "secured-rocketmq";

    private static final boolean IS_SECURED = Boolean.getBoolean("e2e.secured");

    private static final Optional<Path> PUBLISHED =
            Optional.ofNullable(System.getProperty("e2e.rocketmq")).map(Path::of);

    private RocketMqUnderTest() {}

    /** A RocketMQ that a test can kill, and start again with the same data and ports. For one thread. */
    interface Killable extends AutoCloseable {

        String nameServer();

        /** Returns when the broker accepts messages. */
        void start() throws IOException;

        /** SIGTERM; returns when the broker has saved its state and is gone. */
        void stop();

        /** {@code kill -9}; returns when the broker is gone. */
        void kill();

        @Override
        void close();
    }

    /** The name server of the RocketMQ that all tests of this JVM share. */
    static String nameServer() {
        if (IS_SECURED) {
            return SharedSecured.PROCESS.nameServer();
        }
        return PUBLISHED.isPresent()
                ? Shared.PROCESS.nameServer()
                : SharedRocketMq.get().namesrvAddr();
    }

    /** Signs requests of services and administrators; null without access control. */
    static @Nullable RPCHook service() {
        return IS_SECURED ? SecuredRocketMq.administrator() : null;
    }

    /** The gateway's user for this RocketMQ, as environment variables. */
    static Map<String, String> gatewayKeys() {
        Map<String, String> keys = new HashMap<>(IS_SECURED ? SecuredRocketMq.gatewayKeys() : Map.of());
        keys.put("MQTT_OPEN_TOPICS", "*"); // the services of tests create topics, and so do other gateways
        return keys;
    }

    /** The beginning of the version that the brokers report. */
    static String version() {
        return PUBLISHED.isPresent() ? "V4_9_" : "V5_";
    }

    /**
     * Returns a RocketMQ for one test. It is not started.
     *
     * @param properties {@code key=value}, as in broker.conf
     */
    static Killable killable(Path folder, String... properties) throws IOException {
        if (IS_SECURED) {
            return new SecuredRocketMq(folder, properties);
        }
        return PUBLISHED.isPresent()
                ? new RocketMqProcess(PUBLISHED.get(), folder, properties)
                : new Embedded(new EmbeddedProcess(folder, properties));
    }

    private record Embedded(EmbeddedProcess process) implements Killable {
        @Override
        public String nameServer() {
            return process.namesrvAddr();
        }

        @Override
        public void start() {
            process.start();
        }

        @Override
        public void stop() {
            process.stop();
        }

        @Override
        public void kill() {
            process.kill();
        }

        @Override
        public void close() {
            process.close();
        }
    }

    private static final class SharedSecured {
        static final SecuredRocketMq PROCESS = start();

        private static SecuredRocketMq start() {
            try {
                Path folder = Files.createTempDirectory("rocketmq-");
                SecuredRocketMq broker = new SecuredRocketMq(folder);
                Runtime.getRuntime().addShutdownHook(new Thread(() -> end(List.of(broker), folder), "rocketmq-end"));
                broker.start();
                return broker;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final class Shared {
        static final RocketMqProcess PROCESS = start();

        private static RocketMqProcess start() {
            try {
                Path folder = Files.createTempDirectory("rocketmq-");
                RocketMqProcess master = new RocketMqProcess(PUBLISHED.orElseThrow(), folder, "brokerRole=SYNC_MASTER");
                List<RocketMqProcess> started = new CopyOnWriteArrayList<>(List.of(master));
                Runtime.getRuntime().addShutdownHook(new Thread(() -> end(started, folder), "rocketmq-end"));
                master.start();
                RocketMqProcess slave = master.slave();
                started.add(slave);
                slave.start();
                master.awaitReplication();
                return master;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void end(List<? extends Killable> processes, Path folder) {
        processes.forEach(Killable::close);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            System.err.println("left behind: " + folder + " (" + e + ")");
        }
    }
}
