// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class PendingWritesTest {

    @Test
    void countsEachFailedWriteAndLogsOneInTenSeconds() {
        CountingMeters meters = new CountingMeters();
        AtomicLong clock = new AtomicLong();
        PendingWrites writes = new PendingWrites(meters.counter("failed"), clock::get);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>(); // other tests may log at the same time
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(PendingWrites.class);
        logger.addAppender(lines);
        try {
            for (int second = 0; second <= 10; second++) {
                clock.set(TimeUnit.SECONDS.toNanos(second));
                CompletionStage<Void> write = writes.add(
                        "numbered write " + second,
                        () -> CompletableFuture.failedStage(new GatewayException(Category.RETRY, "closed")));
                assertThat(write.toCompletableFuture()).isCompletedExceptionally();
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(meters.count("failed")).isEqualTo(11);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.startsWith("numbered"))
                .containsExactly(
                        "numbered write 0 not stored; 0 others since the last such line",
                        "numbered write 10 not stored; 9 others since the last such line");
    }
}
