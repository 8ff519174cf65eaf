// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The monitoring pages of a node until its gateway opens its own on the same port. Owns their metrics. Safe for any
 * thread.
 */
final class WaitingPages implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingPages.class);

    /** Nodes start one after another, so a shorter wait is no fault. */
    private static final Duration USUAL_WAIT = Duration.ofMinutes(2);

    private final Settings settings;
    private final Supplier<Level> level;
    private final LogThrottle throttle;
    private final Supplier<Optional<LocalMember>> member;
    private final PrometheusMeters meters = new PrometheusMeters();

    private volatile String reason = "starting";

    // guarded by this
    private @Nullable AdminServer server;
    private boolean isAnnounced;
    private String logged = "";
    private boolean isClosed;

    WaitingPages(Settings settings, Supplier<Optional<LocalMember>> member, LongSupplier nanoClock) {
        this.settings = settings;
        this.throttle = LogThrottle.everyTenSeconds(nanoClock);
        this.member = member;
        long begin = nanoClock.getAsLong();
        this.level = () -> nanoClock.getAsLong() - begin < USUAL_WAIT.toNanos() ? Level.INFO : Level.WARN;
    }

    /** @throws StartException if the port is in use */
    synchronized void open() {
        if (server == null && !isClosed) {
            server = Listening.openPages(
                    settings.admin(),
                    settings.listen(),
                    new AdminServer.Pages(meters::scrape, () -> Readiness.notYet(reason), this::status),
                    meters);
        }
    }

    Meters meters() {
        return meters;
    }

    private String status() {
        return "state " + reason + "\nversion " + Version.text() + "\n"
                + member.get().map(LocalMember::status).orElse("");
    }

    /** @param isLong whether the script that started the process should print the reason and return */
    synchronized void show(String waitingFor, boolean isLong) {
        String text = "waiting: " + waitingFor;
        if (server != null && (isAnnounced ? !text.equals(reason) : isLong)) {
            isAnnounced = true;
            Launch.waiting(List.of(
                    text,
                    "the process runs and continues by itself, admin "
                            + settings.admin().scheme() + "://" + Listening.text(server.address())));
        }
        Level now = level.get();
        if (server != null && isAnnounced && !logged.equals(now + text) && throttle.isDue()) {
            logged = now + text;
            LOG.atLevel(now).log(text);
        }
        reason = text;
    }

    /** Frees the port, until the next {@link #open}. */
    synchronized void release() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            release();
            meters.close();
        }
    }
}
