// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.rolling.TimeBasedRollingPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogFileTest {

    private final CompletableFuture<Void> diskWorks = new CompletableFuture<>();

    @Test
    void goesOnWhileTheDiskHangsAndCountsWhatItDrops(@TempDir Path folder) throws IOException {
        LoggerContext context = new LoggerContext();
        Path file = folder.resolve("gateway.log");
        Logger log = open(context, file);
        try {
            for (int line = 0; line < LogFile.MOST_WAITING + 100; line++) {
                log.info("line {}", line);
            }
            diskWorks.complete(null);

            await().until(() -> Files.readString(file).contains("lines are missing"));
            List<String> lines = Files.readAllLines(file);
            assertThat(lines.get(0)).isEqualTo(Thread.currentThread().getName() + " line 0");
            assertThat(lines.get(lines.size() - 1))
                    .contains(" " + (LogFile.MOST_WAITING + 100 - (lines.size() - 1)) + " lines are missing");
        } finally {
            diskWorks.complete(null);
            context.stop();
        }
    }

    private Logger open(LoggerContext context, Path file) {
        context.setMDCAdapter(new LogbackMDCAdapter());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder() {
            @Override
            public byte[] encode(ILoggingEvent event) {
                diskWorks.join();
                return super.encode(event);
            }
        };
        encoder.setContext(context);
        encoder.setPattern("%thread %msg%n");
        encoder.start();
        LogFile appender = new LogFile();
        appender.setContext(context);
        appender.setFile(file.toString());
        appender.setEncoder(encoder);
        TimeBasedRollingPolicy<ILoggingEvent> rolling = new TimeBasedRollingPolicy<>();
        rolling.setContext(context);
        rolling.setParent(appender);
        rolling.setFileNamePattern(file + ".%d");
        rolling.start();
        appender.setRollingPolicy(rolling);
        appender.start();
        Logger log = context.getLogger("test");
        log.addAppender(appender);
        return log;
    }
}
