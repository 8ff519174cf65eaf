// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.junit.jupiter.api.Test;

final class NoticeBatcherTest {

    private final List<List<ArrivalNotice>> requests = new ArrayList<>();
    private final List<CompletableFuture<Void>> answers = new ArrayList<>();
    private final List<ArrivalNotice> fallback = new ArrayList<>();
    private final NoticeBatcher batcher = new NoticeBatcher(
            batch -> {
                requests.add(batch.notices());
                if (batch.notices().get(0).queue().value().endsWith("bad")) {
                    throw new IllegalStateException("on purpose");
                }
                answers.add(new CompletableFuture<>());
                return answers.get(answers.size() - 1);
            },
            fallback::add,
            Host.system().random().nextLong());

    @Test
    void aPublisherWaitsForAllItsNoticesIfTheyNeedSeveralRequests() {
        for (int i = 0; i < 1_500; i++) {
            batcher.offer(notice("q" + i, i));
        }
        CompletionStage<Void> known = batcher.whenAnswered();

        answers.get(0).complete(null);
        answers.get(1).complete(null);
        batcher.offer(notice("later", 2_000));
        assertThat(known).isNotDone();

        answers.get(2).complete(null);
        assertThat(known).isCompleted();
    }

    @Test
    void mergesNoticesDuringARequestIntoTheNextOne() {
        batcher.offer(notice("a", 1));
        batcher.offer(notice("a", 2));
        batcher.offer(notice("b", 7));
        batcher.offer(notice("a", 5));
        batcher.offer(notice("a", 4));
        batcher.offer(notice("a", ArrivalListener.UNKNOWN));
        assertThat(requests).containsExactly(List.of(notice("a", 1)));
        answers.get(0).complete(null);
        assertThat(requests).hasSize(2);
        assertThat(requests.get(1))
                .containsExactlyInAnyOrder(notice("a", 5), notice("b", 7), notice("a", ArrivalListener.UNKNOWN));
        answers.get(1).complete(null);
        assertThat(requests).hasSize(2);
        batcher.offer(notice("c", 1));
        assertThat(requests).hasSize(3);
        assertThat(fallback).isEmpty();
    }

    @Test
    void passesTheNoticesOfAFailedRequestToTheFallback() {
        batcher.offer(notice("a", 1));
        batcher.offer(notice("a", 2));
        answers.get(0).completeExceptionally(new IllegalStateException("no link"));
        assertThat(fallback).containsExactly(notice("a", 1), notice("a", 2));
        assertThat(requests).hasSize(1);
    }

    @Test
    void passesNoticesAboveTheLimitToTheFallback() {
        for (int i = 0; i < 10_002; i++) {
            batcher.offer(notice("q" + i, i));
        }
        assertThat(fallback).containsExactly(notice("q10001", 10_001));
        batcher.offer(notice("q5", 6));
        assertThat(fallback)
                .as("a second notice of a waiting queue needs no room")
                .hasSize(1);
        answers.get(0).complete(null);
        assertThat(requests.get(1)).hasSize(1_000);
    }

    @Test
    void continuesAfterAnExceptionOfARequest() {
        batcher.offer(notice("bad", 1));
        assertThat(fallback).containsExactly(notice("bad", 1));
        batcher.offer(notice("a", 1));
        assertThat(requests).hasSize(2);
    }

    @Test
    void keepsMessagesApartAndInOrder() {
        batcher.offer(notice("first", 1));
        List<ArrivalNotice> notices =
                List.of(message("a", 2, 10), notice("a", 3), message("a", 4, 10), message("b", 4, 10));
        notices.forEach(batcher::offer);
        answers.get(0).complete(null);
        assertThat(requests.get(1)).containsExactlyElementsOf(notices);
    }

    @Test
    void limitsTheBytesOfMessages() {
        batcher.offer(notice("first", 1));
        for (int i = 0; i < 6; i++) {
            batcher.offer(message("a", i, 1 << 20));
        }
        for (int i = 0; i < 4; i++) {
            answers.get(i).complete(null);
        }
        assertThat(requests.subList(1, 5))
                .allSatisfy(request -> assertThat(request)
                        .as("a request has one large message")
                        .hasSizeLessThanOrEqualTo(2));
        assertThat(requests.stream().flatMap(List::stream).filter(notice -> notice.message() != null))
                .as("above the limit, notices have no messages")
                .hasSize(3);
    }

    private static ArrivalNotice message(String queue, long position, int bytes) {
        Message message = new Message(new TopicName("a"), Payload.of(new byte[bytes]), Qos.AT_LEAST_ONCE, false, null);
        return new ArrivalNotice(new QueueName("%LMQ%" + queue), "broker-a", position, message);
    }

    private static ArrivalNotice notice(String queue, long position) {
        return new ArrivalNotice(new QueueName("%LMQ%" + queue), "broker-a", position);
    }

    @Test
    void tellsWhenTheNoticesSoFarAreAnswered() {
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        NoticeBatcher sender = new NoticeBatcher(
                batch -> {
                    answers.add(new CompletableFuture<>());
                    return answers.get(answers.size() - 1);
                },
                lost -> {},
                Host.system().random().nextLong());
        assertThat(sender.whenAnswered()).isNull();
        sender.offer(new ArrivalNotice(new QueueName("a"), "broker", 1));
        CompletionStage<Void> first = sender.whenAnswered();
        sender.offer(new ArrivalNotice(new QueueName("b"), "broker", 2));
        CompletionStage<Void> second = sender.whenAnswered();
        sender.offer(new ArrivalNotice(new QueueName("c"), "broker", 3));

        answers.get(0).complete(null);
        assertThat(first).isCompleted();
        assertThat(second).isNotDone();

        sender.offer(new ArrivalNotice(new QueueName("d"), "broker", 4));
        answers.get(1).completeExceptionally(new IllegalStateException("no answer"));
        assertThat(second).isCompleted();
        assertThat(sender.whenAnswered())
                .as("a gateway that does not answer delays no publisher")
                .isNull();
    }
}
