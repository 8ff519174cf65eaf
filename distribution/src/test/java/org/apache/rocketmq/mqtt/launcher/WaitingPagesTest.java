// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class WaitingPagesTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(WaitingPages.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private int seconds;

    @BeforeEach
    void listen() {
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(lines);
        log.setLevel(null);
    }

    @Test
    void logsAChangedReasonAtMostEveryTenSecondsAndWarnsOnceOfALongWait(@TempDir Path home) {
        Settings settings = Settings.load(
                home.resolve("none"),
                home,
                Map.of("MQTT_AUTH", "anonymous", "MQTT_BIND_ADDRESS", "127.0.0.1", "MQTT_EXPORTER_PORT", "0"));
        try (WaitingPages pages =
                new WaitingPages(settings, Optional::empty, () -> TimeUnit.SECONDS.toNanos(seconds))) {
            pages.open();
            for (; seconds < 200; seconds++) {
                pages.show("entry " + Math.min(seconds, 25), seconds >= 2);
            }
        }

        assertThat(lines.list)
                .extracting(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly(
                        "INFO waiting: entry 2",
                        "INFO waiting: entry 12",
                        "INFO waiting: entry 22",
                        "INFO waiting: entry 25",
                        "WARN waiting: entry 25");
    }
}
