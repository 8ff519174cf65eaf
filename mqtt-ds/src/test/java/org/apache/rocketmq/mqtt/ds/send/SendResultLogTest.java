// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.SendResponse;
import org.apache.rocketmq.mqtt.ds.broker.SendResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SendResultLogTest {

    private final AtomicLong clock = new AtomicLong();
    private final CountingMeters meters = new CountingMeters();
    private final SendResultLog log = new SendResultLog(meters, clock::get);
    private final Broker broker = Brokers.named("broker-a");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        logger().addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        logger().detachAppender(lines);
    }

    @Test
    void logsWhenABrokerLosesItsSlaveAndWhenItIsBack() {
        for (int i = 0; i < 3; i++) {
            log.stored(broker, answer(SendResult.STORED_WITHOUT_SLAVE));
            log.stored(broker, answer(SendResult.STORED));
        }
        assertThat(lines.list).hasSize(1);
        clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        log.stored(broker, answer(SendResult.STORED));
        log.stored(broker, answer(SendResult.STORED));
        assertThat(lines.list).hasSize(2).allSatisfy(line -> {
            assertThat(line.getLevel()).isEqualTo(Level.WARN);
            assertThat(line.getFormattedMessage()).contains("broker-a", "SLAVE_NOT_AVAILABLE");
        });
        assertThat(meters.count("mqtt_store_at_risk", "reason", "no_slave")).isEqualTo(3);
    }

    @Test
    void countsRejectedMessagesAndLogsOneAMinute() {
        SendResponse refusal = new SendResponse(SendResult.ILLEGAL, -1, "code 13, msg body length limit 4194304B");
        log.rejected(broker, "topic=a/b bytes=5000000", refusal);
        log.rejected(broker, "topic=a/c bytes=5000000", refusal);
        assertThat(meters.discarded("refused_by_broker")).isEqualTo(2);
        assertThat(lines.list)
                .singleElement()
                .satisfies(line ->
                        assertThat(line.getFormattedMessage()).contains("topic=a/b bytes=5000000", "limit 4194304B"));
    }

    private static SendResponse answer(SendResult result) {
        return new SendResponse(result, 1, "");
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(SendResultLog.class);
    }
}
