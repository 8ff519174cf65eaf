// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import ch.qos.logback.classic.LoggerContext;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.config.BrokerDefaults;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationFolder;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.PrivateFolder;
import org.apache.rocketmq.mqtt.launcher.process.StopSignals;
import org.apache.rocketmq.mqtt.meta.member.RaftExits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entry of a gateway inside a broker. It prepares what {@code bin/mqtt.sh} prepares for a process. */
public final class InsideBroker {

    private static final Logger LOG = LoggerFactory.getLogger(InsideBroker.class);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(20);
    private static final String NO_RENEGOTIATION = "jdk.tls.rejectClientInitiatedRenegotiation";
    private static final String IGNORED_EXTENSIONS = "jdk.tls.server.disableExtensions";

    private InsideBroker() {}

    /**
     * Starts the gateway in the background. Part of the API for plug-ins: the jar that a user has copied into the
     * broker outlives upgrades, and calls this method by its signature.
     *
     * @param info takes a line for the log of the broker, as does {@code error}
     */
    public static void run(Path installation, Path home, Consumer<String> info, Consumer<String> error)
            throws IOException {
        Path conf = ConfigurationFolder.choose(installation, home);
        Path logback = (Files.exists(home.resolve("conf/logback.xml")) ? home : installation).resolve("conf");
        try {
            HostedLog.open(
                    (LoggerContext) LoggerFactory.getILoggerFactory(),
                    logback.resolve("logback.xml"),
                    home.resolve("logs"));
        } catch (ConfigurationException e) {
            error.accept("cannot start: " + e.getMessage());
            return;
        }
        PrivateFolder.LOGS.restrict(home.resolve("logs"));
        RaftExits.disable();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // of our Netty, not of the broker's
        HostedLaunch launch = new HostedLaunch(home.resolve("run"), RETRY_PAUSE, info, error);
        Launch.onBroken(launch::fail);
        stopBeforeBroker(() -> launch.stop(STOP_PATIENCE));
        launch.begin(() -> start(installation, conf, home));
    }

    /** The broker must store the last messages, or their publishers would send them again. */
    private static void stopBeforeBroker(Runnable stop) {
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "mqtt-gateway-stop"));
        try {
            StopSignals.beforeHooks(stop);
        } catch (ReflectiveOperationException e) {
            LOG.warn("the gateway will stop together with the broker, so drain it before a restart", e);
        }
    }

    private static Gateway start(Path installation, Path conf, Path home) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put(ConfigurationFolder.INSTALLATION, installation.toString());
        Settings settings = Settings.load(conf, home, BrokerDefaults.addTo(environment, conf, System.getProperties()));
        if (usesTls(settings) && !Boolean.getBoolean(NO_RENEGOTIATION)) {
            LOG.warn(
                    "clients with TLS 1.2 can repeat handshakes without end (expected: -D{}=true for the broker)",
                    NO_RENEGOTIATION);
        }
        if (usesTls(settings) && !System.getProperty(IGNORED_EXTENSIONS, "").contains("server_name")) {
            LOG.warn(
                    "server names such as mqtt_broker can fail a handshake (expected: -D{}=server_name,session_ticket for the broker)",
                    IGNORED_EXTENSIONS);
        }
        return Gateway.start(settings);
    }

    private static boolean usesTls(Settings settings) {
        return settings.admin().tls().isPresent()
                || Stream.concat(settings.connect().listeners().stream(), settings.amqp().listeners().stream())
                        .anyMatch(listener -> listener.tls() != null);
    }
}
