// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.util.concurrent.Callable;
import org.apache.rocketmq.logging.org.slf4j.ILoggerFactory;
import org.apache.rocketmq.logging.org.slf4j.Marker;
import org.apache.rocketmq.logging.org.slf4j.event.Level;
import org.apache.rocketmq.logging.org.slf4j.helpers.LegacyAbstractLogger;
import org.apache.rocketmq.logging.org.slf4j.helpers.NOP_FallbackServiceProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * Forwards log messages from RocketMQ's own copy of SLF4J to the SLF4J on the class path. The module does not
 * register this service itself, so that each module decides about the logs of its tests.
 */
public final class RocketMqLog extends NOP_FallbackServiceProvider {

    private static final ThreadLocal<LoggedFaults> FAULTS = new ThreadLocal<>();
    private static final ThreadLocal<Boolean> QUIET = new InheritableThreadLocal<>();

    /** Runs a step, and collects the faults that RocketMQ logs meanwhile on this thread. */
    static boolean collecting(LoggedFaults faults, Callable<Boolean> step) throws Exception {
        FAULTS.set(faults);
        try {
            return step.call();
        } finally {
            FAULTS.remove();
        }
    }

    /** Runs a step. What RocketMQ logs on this thread, and on the threads that it starts, gets the level DEBUG. */
    static void quietly(Runnable step) {
        QUIET.set(true);
        try {
            step.run();
        } finally {
            QUIET.remove();
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return Bridge::new;
    }

    private static final class Bridge extends LegacyAbstractLogger {

        private final Logger target;

        Bridge(String name) {
            this.name = name;
            this.target = LoggerFactory.getLogger(name);
        }

        @Override
        public boolean isTraceEnabled() {
            return target.isTraceEnabled();
        }

        @Override
        public boolean isDebugEnabled() {
            return target.isDebugEnabled();
        }

        @Override
        public boolean isInfoEnabled() {
            return target.isInfoEnabled();
        }

        @Override
        public boolean isWarnEnabled() {
            return target.isWarnEnabled();
        }

        @Override
        public boolean isErrorEnabled() {
            return target.isErrorEnabled();
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String message,
                Object @Nullable [] arguments,
                @Nullable Throwable throwable) {
            String text = MessageFormatter.basicArrayFormat(message, arguments);
            target.atLevel(org.slf4j.event.Level.valueOf((QUIET.get() != null ? Level.DEBUG : level).name()))
                    .setCause(throwable)
                    .log(text);
            LoggedFaults faults = level.toInt() >= Level.WARN.toInt() ? FAULTS.get() : null;
            if (faults != null) {
                faults.add(text, throwable);
            }
        }
    }
}
