// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.group.QueueProtocol;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead letters, limits and priorities of a named queue. Its dead-letter exchange is a topic, and a priority is a digit. */
final class QueuePolicyTest extends QueueTestBase {
    private static final long HOUR = 3_600_000;

    private final class Exchange implements QueueProtocol {
        @Override
        public int priorityOf(Message message) {
            return message.payload().utf8().charAt(0) - '0';
        }

        @Override
        public CompletionStage<List<Message>> route(DeadLetter letter) {
            if (refusal != null) {
                return CompletableFuture.failedStage(new GatewayException(refusal, "not now"));
            }
            String text = letter.message().payload().utf8() + " " + letter.death();
            return CompletableFuture.completedStage(List.of(new Message(
                    new TopicName(letter.target().exchange()),
                    Payload.ofUtf8(text),
                    Qos.AT_LEAST_ONCE,
                    false,
                    SESSION)));
        }
    }

    private GatewayException.@Nullable Category refusal;

    QueuePolicyTest() {
        running.forEach(gateway -> gateway.serveQueues(new Exchange()));
    }

    private static QueuePolicy.Target to(String topic) {
        return new QueuePolicy.Target(topic, null, new Person(new ClientId("service"), "", ""));
    }

    private static QueuePolicy deadLettersTo(String topic) {
        return new QueuePolicy(to(topic), false, UNLIMITED, UNLIMITED, UNLIMITED, 0, false);
    }

    private static QueuePolicy limits(long length, long bytes) {
        return new QueuePolicy(to("dead"), false, length, bytes, UNLIMITED, 0, false);
    }

    private User declare(long ttlMillis, QueuePolicy policy) {
        return declare(new QueueSettings(true, false, "", 0, ttlMillis, policy));
    }

    private List<String> published() {
        run();
        return fakes.store.appended().stream()
                .filter(each -> SESSION.equals(each.publisher()))
                .map(each -> each.payload().utf8())
                .toList();
    }

    private static String[] numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toArray(String[]::new);
    }

    @Test
    void rejectedMessageGoesToTheExchangeOnly() {
        declare(0, deadLettersTo("dead"));
        User user = consumer(there, 1);
        store("a", "1", "2");

        user.member.reject(user.held.remove());

        assertThat(user.drain()).containsExactly("1", "2");
        assertThat(published()).containsExactly("1 REJECTED");
        assertThat(deadLetters()).isEmpty();
    }

    @Test
    void messagesExpireInTheirOrderWithoutAnyMember() {
        declare(HOUR, deadLettersTo("dead")).close();
        store("a", numbers(600));
        passMillis(5_000);
        assertThat(published()).isEmpty();

        fakes.laterMillis = 2 * HOUR;
        passMillis(3_000);

        assertThat(published())
                .isEqualTo(
                        Stream.of(numbers(600)).map(each -> each + " EXPIRED").toList());
        assertThat(requester(there).waiting(new QueueRequest.Count())).isZero();
        assertThat(fakes.metadata.state(SESSION).received()).isEmpty();
    }

    @Test
    void backlogOfMessagesWithTheirOwnExpiryIsNotSkipped() {
        declare(0, deadLettersTo("dead"));
        for (String each : numbers(100)) {
            fakes.store.append(new Message(new TopicName("a"), Payload.ofUtf8(each), Qos.AT_LEAST_ONCE, false, null)
                    .with(PublishProperties.NONE.expiringAt(1)));
        }
        passMillis(1_000);

        assertThat(published()).hasSize(100);
    }

    @Test
    void nextHolderPublishesWhatTheLastOneGaveUpAndKeepsTheRestUnmarked() {
        User declarer = declare(0, limits(1, UNLIMITED));
        refusal = GatewayException.Category.RETRY;
        store("a", "1", "2");
        declarer.close();
        await(here.closeGroups());
        refusal = null;

        assertThat(consumer(there, 5).drain()).containsExactly("2");
        assertThat(published()).containsExactly("1 MAXLEN");
    }

    @Test
    void deadLetterIsPublishedOnlyWhenTheSessionHasRecordedIt() {
        declare(0, limits(0, UNLIMITED));
        fakes.writes.shut();

        store("a", "1");
        assertThat(published()).isEmpty();
        fakes.writes.open();

        assertThat(published()).containsExactly("1 MAXLEN");
    }

    @Test
    void messageThatTheExchangeRefusesStaysAsADeadLetterOfTheQueue() {
        declare(0, limits(0, UNLIMITED));
        refusal = GatewayException.Category.REFUSED;

        store("a", "1");

        assertThat(deadLetters()).containsExactly("1");
    }

    @Test
    void deletionWaitsForDeadLetters() {
        User user = declare(0, limits(0, UNLIMITED));
        refusal = GatewayException.Category.RETRY;
        store("a", "1");

        CompletionStage<QueueAnswer> deleted = user.member.ask(new QueueRequest.Delete(false, false, null));
        passMillis(1_000);
        assertThat(deleted).isNotDone();
        refusal = null;

        assertThat(await(deleted).result()).isEqualTo(QueueAnswer.Result.DONE);
        assertThat(published()).containsExactly("1 MAXLEN");
    }

    @Test
    void onlyARejectedMessageReturnsToTheSameQueue() {
        declare(HOUR, deadLettersTo("a"));
        User user = consumer(there, 1);
        store("a", "1");
        user.member.reject(user.held.remove());
        assertThat(user.received()).containsExactly("1", "1 REJECTED");
        user.close();

        fakes.laterMillis = 2 * HOUR;
        passMillis(3_000);

        assertThat(published()).containsExactly("1 REJECTED", "1 REJECTED EXPIRED");
        assertThat(fakes.meters.discarded("dead_letter_cycle")).isOne();
    }

    @Test
    void lifetimeOfZeroReachesOnlyAConsumerWithRoom() {
        declare(0, new QueuePolicy(to("dead"), true, UNLIMITED, UNLIMITED, UNLIMITED, 0, false));
        store("a", "before");
        User user = consumer(there, 1);

        store("a", "first", "second");
        user.member.requeue(user.held.remove());

        assertThat(user.drain()).containsExactly("first");
        assertThat(published()).containsExactly("before EXPIRED", "second EXPIRED", "first EXPIRED");
    }

    @Test
    void expiredMessageThatWasReturnedIsNotCounted() {
        User declarer = declare(HOUR, QueuePolicy.NONE);
        User user = consumer(there, 1);
        store("a", "1", "2");
        user.close();

        fakes.laterMillis = 2 * HOUR;

        assertThat(declarer.waiting(new QueueRequest.Count())).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 1_500})
    void keepsTheNewestMessagesOfSeveralBindings(int length) {
        User user = declare(0, limits(length, UNLIMITED));
        user.bind("+/+");
        user.bind("b/#");
        List<String> sent = List.of(numbers(2_000));
        store("b/x", sent.subList(0, 1_700).toArray(String[]::new));
        user.bind("c"); // the count begins again
        store("b/x", sent.subList(1_700, 2_000).toArray(String[]::new));

        assertThat(user.waiting(new QueueRequest.Count())).isEqualTo(length);
        assertThat(consumer(there, 100).drain()).isEqualTo(sent.subList(2_000 - length, 2_000));
        assertThat(published()).hasSize(2_000 - length).startsWith("0 MAXLEN", "1 MAXLEN");
    }

    @Test
    void limitOfBytesLeavesOutUnacknowledgedMessagesUntilTheyReturn() {
        declare(0, limits(UNLIMITED, 6));
        User user = consumer(there, 1);
        store("a", "held", "one", "two");
        assertThat(published()).isEmpty();

        user.close();
        store("a", "x");

        assertThat(consumer(third, 5).drain()).containsExactly("two", "x");
        assertThat(published()).containsExactly("held MAXLEN", "one MAXLEN");
    }

    @Test
    void deliveryLimitCountsReturnsAcrossHolders() {
        declare(0, new QueuePolicy(null, false, UNLIMITED, UNLIMITED, 2, 0, false))
                .close();
        store("a", "poison");
        List<Integer> counts = new ArrayList<>();

        for (TestGateway gateway : List.of(there, third, here)) {
            User holder = requester(gateway == here ? third : here);
            User user = consumer(gateway, 1);
            run();
            counts.add(user.held.element().returns());
            user.close();
            holder.close();
            passMillis(3_000);
        }

        assertThat(counts).containsExactly(0, 1, 2);
        assertThat(deadLetters()).containsExactly("poison");
        assertThat(consumer(there, 1).drain()).isEmpty();
    }

    @Test
    void nextActiveConsumerBeginsWhenTheLastOneHasAnswered() {
        declare(0, new QueuePolicy(null, false, UNLIMITED, UNLIMITED, UNLIMITED, 0, true));
        User one = consumer(there, 2);
        User two = consumer(third, 5);
        store("a", "1", "2", "3");
        assertThat(one.received()).containsExactly("1", "2");

        one.member.leave();
        one.member.acknowledge(one.held.remove());
        assertThat(two.received()).isEmpty();
        one.close();

        assertThat(two.drain()).containsExactly("2 again", "3");
        assertThat(new User(here, 1, true).isDismissed).isTrue();
    }

    @Test
    void consumersWithAHigherPriorityComeFirstWhileTheyHaveRoom() {
        declare(DURABLE);
        User low = new User(here, 5, false, -1);
        User high = new User(there, 2, false, 7);
        User usual = consumer(third, 1);

        store("a", "1", "2", "3", "4");

        assertThat(high.received()).containsExactly("1", "2");
        assertThat(usual.received()).containsExactly("3");
        assertThat(low.received()).containsExactly("4");
    }

    @Test
    void priorityOvertakesTheMessagesOfTheWindow() {
        declare(0, new QueuePolicy(null, false, UNLIMITED, UNLIMITED, UNLIMITED, 5, false));
        store("a", "1 a", "5 b", "0 c", "9 d", "1 e");
        User user = consumer(there, 1);
        assertThat(user.drain()).containsExactly("5 b", "9 d", "1 a", "1 e", "0 c");
        user.close();

        store("a", Collections.nCopies(QueueDispatch.PRIORITY_WINDOW + 9, "0").toArray(String[]::new));
        store("a", "5 late");

        assertThat(consumer(there, 1).drain().indexOf("5 late")).isEqualTo(10);
    }
}
