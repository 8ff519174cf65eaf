// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The log file of {@code conf/logback.xml}, which does not stop the process if its disk hangs: a leader on that disk must still give
 * way. A caller waits until its line is written, so a process that ends loses none, as it would with Logback's AsyncAppender. After a
 * write has taken too long, callers do not wait until the thread {@code mqtt-log} has caught up.
 */
public final class LogFile extends RollingFileAppender<ILoggingEvent> {

    static final int MOST_WAITING = 4_096;
    private static final long PATIENCE_MILLIS = 250;

    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(MOST_WAITING),
            task -> {
                Thread thread = new Thread(task, "mqtt-log");
                thread.setDaemon(true);
                return thread;
            },
            (task, pool) -> {
                dropped.incrementAndGet();
                ((Future<?>) task).cancel(false);
            });

    /** The last line for which a caller has given up, or has not waited. */
    private volatile Future<?> overdue = CompletableFuture.completedFuture(null);

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing(); // the name of the thread, and arguments that may change
        Future<?> written = writer.submit(() -> write(event));
        if (!written.isCancelled() && (!overdue.isDone() || !isWrittenInTime(written))) {
            overdue = written;
        }
    }

    private boolean isWrittenInTime(Future<?> written) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            written.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            addError("a line was not written", e.getCause());
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            wasInterrupted = true;
            return false;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void write(ILoggingEvent event) {
        super.append(event);
        long lost = writer.getQueue().isEmpty() ? dropped.getAndSet(0) : 0;
        if (lost > 0) {
            super.append(new LoggingEvent(
                    LogFile.class.getName(),
                    ((LoggerContext) getContext()).getLogger(LogFile.class),
                    Level.WARN,
                    lost + " lines are missing, because the disk of this file did not take them",
                    null,
                    null));
        }
    }
}
