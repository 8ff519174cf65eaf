// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.junit.jupiter.api.Test;

final class NoticeQueueReaderTest {

    private final Queue<PullResponse> answers = new ArrayDeque<>();
    private final List<Long> asked = new ArrayList<>();
    private final DelayedTasks delayed = new DelayedTasks();
    private final List<String> received = new ArrayList<>();
    private final AtomicInteger invalid = new AtomicInteger();
    private final NoticeQueueReaders.Reader reader = new NoticeQueueReaders.Reader(
            new QueueAddress(Brokers.named("broker-a"), "%LMQ%n", 0),
            new Scripted(),
            delayed,
            payload -> {
                String text = new String(payload.bytes(), StandardCharsets.UTF_8);
                if (text.equals("bad")) {
                    throw new IllegalStateException("on purpose");
                }
                received.add(text);
            },
            invalid::incrementAndGet);

    @Test
    void skipsAMessageThatCannotBeHandled() {
        answers.add(new PullResponse(Outcome.FOUND, List.of(message("bad"), message("good")), 9, 0, 9));
        reader.step();
        assertThat(received).containsExactly("good");
        assertThat(invalid).hasValue(1);
        assertThat(asked).containsExactly(7L, 9L);
    }

    @Test
    void retriesAResponseWithoutMessagesAndNextOffset() {
        answers.add(new PullResponse(Outcome.NOTHING_MATCHED, List.of(), 7, 0, 8));
        reader.step();
        assertThat(asked).containsExactly(7L);
        delayed.run();
        assertThat(asked).containsExactly(7L, 7L);
    }

    private static MessageExt message(String body) {
        MessageExt message = new MessageExt();
        message.setTopic("t");
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        return message;
    }

    /** Returns the scripted responses, then holds the pull. */
    private final class Scripted implements ConsumeQueue {
        @Override
        public CompletionStage<Long> end() {
            return CompletableFuture.completedStage(7L);
        }

        @Override
        public CompletionStage<PullResponse> pull(PullFilter filter, long offset, int max) {
            asked.add(offset);
            PullResponse answer = answers.poll();
            return answer == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(answer);
        }

        @Override
        public CompletionStage<PullResponse> pullNow(PullFilter filter, long offset, int max, long end) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Found> firstAtOrAfter(long position) {
            throw new UnsupportedOperationException();
        }
    }
}
