// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueueWindowTest {

    private final QueueWindow window = newWindow();

    @BeforeEach
    void readTwoMessages() {
        window.startAt(new Start(5, 100, 0));
        window.append(List.of(message(5, 120), message(6, 130)));
    }

    private static StoredMessage message(long offset, long position) {
        return StoredMessage.undeliverable(offset, position, 0);
    }

    @Test
    void findsTheFirstMessageAtOrAfterAPosition() {
        assertThat(window.find(100)).hasValue(5);
        assertThat(window.find(121)).hasValue(6);
        assertThat(window.find(131)).hasValue(7);
        assertThat(window.find(99)).as("older messages were not read").isEmpty();
    }

    @Test
    void queueThatNeverPausesKeepsOnlyItsLastMinute() {
        appendOneEachSecond(7, 200);
        assertThat(window.messages().first()).as("a backlog stays").isEqualTo(5);

        window.markCaughtUp();
        appendOneEachSecond(200, 1_000);

        assertThat(window.messages().first()).isEqualTo(939);
        assertThat(window.find(93_801)).hasValue(939);
        assertThat(window.find(93_800)).as("must be fetched").isEmpty();
    }

    private void appendOneEachSecond(long from, long to) {
        for (long offset = from; offset < to; offset++) {
            window.append(List.of(StoredMessage.undeliverable(offset, offset * 100, offset * 1_000)));
        }
    }

    @Test
    void aStartInANewLogHoldsOtherQueuesBackUntilTheEndIsRead_MQTT_4_6_0_5() {
        window.markCaughtUp();

        window.startAt(new Start(0, 131, 1));
        assertThat(window.unreadFrom()).isEqualTo(131);

        window.markCaughtUp();
        assertThat(window.unreadFrom()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aStartInANewLogForgetsTheAnnouncedMessages() {
        window.announce(140, null);

        window.startAt(new Start(0, 131, 1));
        window.markCaughtUp();

        assertThat(window.unreadFrom()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theFirstStartIsANewGenerationOnlyBehindABoundary() {
        QueueWindow behindBoundary = newWindow();

        behindBoundary.startAt(new Start(5, 100, ~0L));

        assertThat(behindBoundary.messages().generation()).isOne();
        assertThat(window.messages().generation()).isZero();
    }

    private static QueueWindow newWindow() {
        return new QueueWindow(new QueueWindow.Memory(MemoryBudget.ofGateway(0, new CountingMeters()), Host.system()));
    }

    @Test
    void knowsWhereRemovedMessagesEnd() {
        window.clear();
        assertThat(window.find(131)).hasValue(7);
        assertThat(window.hasNothingFrom(131)).isTrue();
        assertThat(window.find(130)).as("a removed message").isEmpty();
        window.append(List.of(message(7, 140)));
        assertThat(window.find(131)).hasValue(7);
        assertThat(window.hasNothingFrom(131)).isFalse();
        assertThat(window.hasNothingFrom(141)).isTrue();
    }
}
