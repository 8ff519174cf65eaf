// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.leak;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Fails a test class if Netty's leak detector, which is paranoid in the build, reports a leak. Registered with the service
 * loader in the tests of this module and of the distribution.
 */
public final class LeakCheck implements BeforeAllCallback, AfterAllCallback {

    private static final long PATIENCE_MILLIS = 60_000;

    private static final Findings FINDINGS = new Findings();

    /** The detector reports leaks only to its logger. */
    private static final class Findings extends AppenderBase<ILoggingEvent> {
        private final List<String> leaks = new ArrayList<>();

        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("LEAK")) {
                synchronized (leaks) {
                    leaks.add(event.getFormattedMessage());
                }
            }
        }

        List<String> take() {
            synchronized (leaks) {
                List<String> taken = List.copyOf(leaks);
                leaks.clear();
                return taken;
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        listen();
    }

    /** While one thread starts the logging, others would get a substitute for the logger. */
    private static synchronized void listen() {
        if (!FINDINGS.isStarted()) {
            Logger logger = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
            FINDINGS.setContext(logger.getLoggerContext());
            FINDINGS.start();
            logger.addAppender(FINDINGS);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        assertThat(findings()).as("buffers leaked").isEmpty();
    }

    /**
     * The detector searches when a buffer is allocated, and finds leaked buffers after a garbage collection. A collection
     * takes longer than most test classes, so there is only one. A leak that it misses fails a later class.
     */
    static List<String> findings() throws InterruptedException {
        collectGarbage();
        PooledByteBufAllocator.DEFAULT.directBuffer(16).release();
        return FINDINGS.take();
    }

    /** Returns when the JVM has queued a reference that this collection cleared. It queues those of leaks with it. */
    private static void collectGarbage() throws InterruptedException {
        ReferenceQueue<Object> cleared = new ReferenceQueue<>();
        Reference<Object> witness = new WeakReference<>(new Object(), cleared);
        System.gc();
        assertThat(cleared.remove(PATIENCE_MILLIS)).as("a cleared reference").isSameAs(witness);
    }
}
