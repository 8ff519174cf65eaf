// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.junit.jupiter.api.Test;

/** Requests from a gateway that does not hold the queue. */
final class QueueRequestsTest extends QueueTestBase {
    private User remote(QueueSettings settings) {
        declare(settings);
        return requester(there);
    }

    @Test
    void getCountsTheRestOfAShortQueue() {
        User user = remote(DURABLE);
        user.bind("+");
        store("a", "1", "2", "3");

        for (String answer : List.of("1, 2 left", "2, 1 left", "3, 0 left", "EMPTY")) {
            assertThat(await(user.get())).isEqualTo(answer);
        }
    }

    @Test
    void getCountsALongQueueWithoutTheMessagesOfARemovedBinding() {
        User user = remote(DURABLE);
        user.bind("b");
        store("b", Collections.nCopies(100, "x").toArray(String[]::new));
        user.unbind("b");
        store("b", Collections.nCopies(50, "unbound").toArray(String[]::new));

        for (int left = 99; left >= 0; left--) {
            assertThat(await(user.get())).isEqualTo("x, " + left + " left");
        }
    }

    @Test
    void getWaitsForABacklogThatCannotBeRead() {
        User user = remote(DURABLE);
        store("a", "1", "2", "3", "4", "5", "6");
        InMemoryQueue stored = fakes.store.queue(fakes.store.queueOf(new TopicFilter("a")));
        stored.failNext(Integer.MAX_VALUE);

        CompletionStage<String> answer = user.get();
        passMillis(5_000);
        assertThat(answer).isNotDone();
        stored.failNext(0);

        assertThat(await(answer)).isEqualTo("1, 5 left");
    }

    @Test
    void getTakesNothingFromAConsumerWithRoom() {
        User user = remote(DURABLE);
        User consumer = consumer(third, 10);
        store("a", "first");
        consumer.drain();
        fakes.store.queue(fakes.store.queueOf(new TopicFilter("a"))).failNext(1);
        store("a", "1", "2", "3", "4", "5", "6");
        assertThat(consumer.received()).isEmpty();

        assertThat(await(user.get())).isEqualTo("EMPTY");

        assertThat(consumer.received()).hasSize(6);
    }

    @Test
    void getAsksAgainForALargeMessageThatItsGatewayCouldNotRead() {
        User user = remote(DURABLE);
        String large = "x".repeat(10_000);
        store("a", large);
        fakes.reads.breakDown();

        CompletionStage<String> answer = user.get();
        run();
        fakes.reads.repair();

        assertThat(await(answer)).isEqualTo(large + ", 0 left");
    }

    @Test
    void queueHasTheMessagesOfTheTimesInWhichItWasBound() {
        User user = remote(DURABLE);
        store("b", "before");
        user.bind("b");
        store("b", "1");
        user.unbind("b");
        store("b", "between");
        user.bind("b");
        store("b", "2");
        user.unbind("b");
        store("b", "after");
        passMillis(3_000);

        assertThat(user.waiting(new QueueRequest.Count())).isEqualTo(2);
        assertThat(consumer(third, 1).drain()).containsExactly("1", "2");
        passMillis(3_000);
        QueueDefinition declared = new QueueDefinition(DURABLE, List.of(new TopicFilter("a")), List.of());
        assertThat(QueueDefinition.of(fakes.metadata.state(SESSION)))
                .isEqualTo(declared.following(declared.ways(), StartPoint.EARLIEST));
    }

    @Test
    void countsEachMessageOfABurst() {
        User user = remote(DURABLE);
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        for (int i = 0; i < 40; i++) {
            fakes.store.appendTogether(Collections.nCopies(50, message));
        }
        fakes.store.queue(fakes.store.queueOf(new TopicFilter("a"))).forgetRead();

        assertThat(user.waiting(new QueueRequest.Count())).isEqualTo(2_000);
    }

    @Test
    void purgeKeepsUnacknowledgedMessages() {
        User user = remote(DURABLE);
        User consumer = consumer(third, 1);
        store("a", "1", "2", "3");

        assertThat(user.waiting(new QueueRequest.Purge())).isEqualTo(2);

        store("a", "4");
        consumer.close();
        assertThat(consumer(here, 1).drain()).containsExactly("1 again", "4");
    }

    @Test
    void deletionDismissesConsumersAndLeavesNothingForTheNextQueue() {
        User user = remote(DURABLE);
        User consumer = consumer(third, 1);
        store("a", "1", "2");
        assertThat(user.ask(new QueueRequest.Delete(false, true, null)).result())
                .isEqualTo(Result.NOT_EMPTY);

        assertThat(user.waiting(new QueueRequest.Delete(false, false, null))).isEqualTo(1);

        assertThat(consumer.isDismissed).isTrue();
        assertThat(await(user.get())).isEqualTo("NOT_FOUND");
        declare(DURABLE);
        consumer.close();
        store("a", "3");
        assertThat(consumer(here, 5).drain()).containsExactly("3");
    }

    @Test
    void autoDeleteWaitsForTheConsumersOfAllGateways() {
        QueueSettings settings = new QueueSettings(false, true, "", 0, 0);
        QueueRequest delete = new QueueRequest.Delete(true, false, settings);
        User user = remote(settings);
        User one = consumer(there, 1);
        User two = consumer(third, 1);
        store("a", "1");

        two.close();
        assertThat(user.ask(delete).result()).isEqualTo(Result.IN_USE);
        one.member.leave();
        assertThat(user.ask(delete).result()).isEqualTo(Result.DONE);

        declare(DURABLE);
        assertThat(user.ask(delete).result())
                .as("for another queue of this name")
                .isEqualTo(Result.NOT_FOUND);
    }

    @Test
    void queueExpiresWithoutConsumersAndRequests() {
        User user = remote(new QueueSettings(true, false, "", 1_000, 0));
        User consumer = consumer(third, 1);
        passMillis(3_500);
        consumer.close();
        for (int i = 0; i < 3; i++) {
            passMillis(900);
            assertThat(await(user.get())).isEqualTo("EMPTY");
        }

        passMillis(1_000);

        assertThat(user.ask(new QueueRequest.Inspect())).isEqualTo(QueueAnswer.NOT_FOUND);
    }
}
