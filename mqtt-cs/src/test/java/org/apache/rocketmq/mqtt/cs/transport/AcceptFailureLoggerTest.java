// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class AcceptFailureLoggerTest {

    private final Logger log = (Logger) LoggerFactory.getLogger(AcceptFailureLogger.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.WARN);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(lines);
        log.setLevel(null);
    }

    @Test
    void logsTheReasonOnce() {
        EmbeddedChannel socket = new EmbeddedChannel(new AcceptFailureLogger(Host.system(), "mqtt"));
        for (int i = 0; i < 3; i++) {
            socket.pipeline().fireExceptionCaught(new IOException("Too many open files"));
        }

        socket.checkException(); // Netty does not log the exception
        assertThat(lines.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .startsWith("listener=mqtt cannot accept connections now: Too many open files")
                .contains("LimitNOFILE");
    }
}
