// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.util.ConcurrentModificationException;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Takes the log lines of the threads that run a world. Errors become failures; the rest is printed on demand. */
final class WorldLog {
    // Loggers are static, so only the thread tells which world a line belongs to.
    private static final ThreadLocal<WorldLog> CURRENT = new ThreadLocal<>();

    static {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new Capture());
    }

    private final World world;
    private @Nullable Consumer<String> lines;
    private Level threshold = Level.OFF;
    private boolean muted;

    WorldLog(World world) {
        this.world = world;
    }

    void attach() {
        CURRENT.set(this);
    }

    void detach() {
        CURRENT.remove();
    }

    void mute() {
        muted = true;
    }

    void printTo(Consumer<String> target, org.slf4j.event.Level level) {
        lines = target;
        threshold = Level.convertAnSLF4JLevel(level);
    }

    boolean showsTasks() {
        return threshold.levelInt == Level.TRACE_INT;
    }

    void print(long nanos, String text, @Nullable Throwable cause) {
        if (lines != null) {
            String stack = cause == null
                    ? ""
                    : "\n" + Throwables.getStackTraceAsString(cause).stripTrailing();
            lines.accept(String.format(Locale.ROOT, "%11.6f [%s] %s%s", nanos / 1e9, world.runningName(), text, stack));
        }
    }

    private void accept(
            String logger, Level level, String format, Object @Nullable [] values, @Nullable Throwable thrown) {
        Throwable cause = thrown != null ? thrown : MessageFormatter.getThrowableCandidate(values);
        boolean bug = cause != null && (isBug(Throwables.getRootCause(cause)) || isUnhandled(logger, level, cause));
        boolean error = level.isGreaterOrEqual(Level.ERROR);
        if (muted || !(bug || error || level.isGreaterOrEqual(threshold))) {
            return;
        }
        String text =
                logger.substring(logger.lastIndexOf('.') + 1) + " " + MessageFormatter.basicArrayFormat(format, values);
        if (bug || error) {
            world.fail(bug ? Failure.UNCAUGHT : Failure.ERROR_LOG, world.runningName() + " " + text, cause);
        } else {
            print(world.nanos(), level + " " + text + (cause == null ? "" : ": " + cause), null);
        }
    }

    /** Futures and pipelines catch these too, and the product may then log them at any level. */
    private static boolean isBug(Throwable cause) {
        return cause instanceof Error
                || cause instanceof NullPointerException
                || cause instanceof ClassCastException
                || cause instanceof ConcurrentModificationException;
    }

    /** Netty only warns when a listener or a handler throws. */
    private static boolean isUnhandled(String logger, Level level, Throwable cause) {
        return level.isGreaterOrEqual(Level.WARN) && logger.startsWith("io.netty.") && !(cause instanceof IOException);
    }

    private static final class Capture extends TurboFilter {
        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, @Nullable String format, Object[] values, Throwable thrown) {
            WorldLog log = CURRENT.get();
            if (log == null) {
                return FilterReply.NEUTRAL;
            }
            boolean serious = level.isGreaterOrEqual(Level.WARN);
            if (format == null) { // the caller asks whether the level is enabled
                return serious || (level.isGreaterOrEqual(log.threshold) && isOurs(logger))
                        ? FilterReply.ACCEPT
                        : FilterReply.DENY;
            }
            if (serious || isOurs(logger)) {
                log.accept(logger.getName(), level, format, values, thrown);
            }
            return FilterReply.DENY;
        }

        private static boolean isOurs(Logger logger) {
            return !logger.getName().startsWith("io.");
        }
    }
}
