// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RoutedSendsTest {
    private final RoutedSends sends = new RoutedSends();

    @Test
    void waitsForAllEarlierMessagesAndNoLaterOne() {
        RoutedSends.Batch earlier = sends.current();
        assertThat(earlier.add()).isTrue();
        CompletionStage<Void> first = sends.finished();
        CompletionStage<Void> second = sends.finished();
        assertThat(sends.current().add()).isTrue();

        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        earlier.remove();
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
    }

    @Test
    void waitsForNoAbandonedMessage() {
        assertThat(sends.current().add()).isTrue();
        CompletionStage<Void> waiting = sends.finished();
        assertThat(sends.current().add()).isTrue();
        sends.abandon();
        assertThat(waiting).isCompleted();
        assertThat(sends.finished()).isCompleted();
        assertThat(sends.current().add()).isTrue();
        assertThat(sends.finished()).isNotDone();
    }

    @Test
    void refusesAMessageWhoseBindingsWereReadBeforeAFinishedWait() {
        RoutedSends.Batch batch = sends.current();

        assertThat(sends.finished()).isCompleted();
        assertThat(batch.add()).isFalse();
    }
}
