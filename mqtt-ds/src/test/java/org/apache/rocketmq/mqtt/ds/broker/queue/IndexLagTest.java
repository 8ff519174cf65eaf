// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.ds.broker.queue.IndexLag.Target;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class IndexLagTest {

    private static final long SECOND = 1_000_000_000L;

    private final Target first = new Target(1_000, "parent", 0, 100, 0);
    private final IndexLag index = new IndexLag();

    @BeforeEach
    void storeAMessage() {
        index.stored(first);
        assertThat(index.target()).isEqualTo(first);
    }

    @Test
    void needsNoRequestOnceTheQueueHasTheMessage() {
        index.queueEndsAt(101, SECOND);
        assertThat(index.target()).isNull();
        assertThat(index.startsProgressRequest(60 * SECOND)).isFalse();
    }

    @Test
    void onlyWarnsOfAQueueThatGrowsSlowly() {
        for (int second = 1; second <= 20; second++) {
            index.queueEndsAt(second, second * SECOND);
            assertThat(index.startsProgressRequest(second * SECOND)).isFalse();
            assertThat(index.isBehind()).isEqualTo(second >= 10);
        }
        assertThat(index.isStalled()).isFalse();
    }

    @Test
    void doesNotStallBehindTheMessagesOfOtherTopics() {
        for (int second = 1; second <= 20; second++) {
            index.queueEndsAt(100, second * SECOND);
            index.indexedTo(second, second * SECOND);
        }
        assertThat(index.isStalled()).isFalse();
    }

    @Test
    void doesNotStallAtTheFirstAnswersAfterAPause() {
        index.queueEndsAt(100, 60 * SECOND);
        index.indexedTo(500, 60 * SECOND);
        assertThat(index.isStalled()).isFalse();
    }

    @Test
    void doesNotStallSoonerIfAnotherRequestHasToldTheProgress() {
        index.indexedTo(500, SECOND / 10);
        index.indexedTo(500, 3 * SECOND);
        assertThat(index.isStalled()).isFalse();

        index.indexedTo(500, 6 * SECOND);
        assertThat(index.isStalled()).isTrue();
    }

    @Test
    void staysStalledUntilTheIndexHasAllMessagesThatWereStored() {
        index.stored(new Target(2_000, "parent", 0, 110, SECOND));
        index.indexedTo(500, 2 * SECOND);
        index.indexedTo(490, 5 * SECOND);
        assertThat(index.isStalled()).isTrue();

        index.queueEndsAt(101, 30 * SECOND);
        index.indexedTo(1_100, 31 * SECOND);
        assertThat(index.isStalled()).isTrue();

        index.queueEndsAt(111, 32 * SECOND);
        assertThat(index.isStalled()).isFalse();
        assertThat(index.target()).isNull();
        assertThat(index.isBehind()).isFalse();
    }

    @Test
    void believesTheProgressIfTheQueueWasDeleted() {
        index.queueEndsAt(0, SECOND);
        index.indexedTo(1_100, 2 * SECOND);
        assertThat(index.target()).isNull();
    }

    @Test
    void asksForTheProgressLessAndLessOften() {
        assertThat(LongStream.range(0, 110).filter(second -> index.startsProgressRequest(second * SECOND)))
                .containsExactly(2L, 5L, 11L, 23L, 47L, 77L, 107L);
    }
}
