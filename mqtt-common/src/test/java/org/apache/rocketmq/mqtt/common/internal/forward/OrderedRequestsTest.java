// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages are numbers, and the time is simulated. */
final class OrderedRequestsTest {
    private static final Answer FAILED = Answer.failed("status 500");

    private final ManualHost host = new ManualHost();
    private final List<List<Integer>> sent = new ArrayList<>();
    /** What the receiver has worked on, also if its answer came too late. */
    private final List<Integer> arrived = new ArrayList<>();

    private final List<Integer> givenUp = new ArrayList<>();
    private Function<List<Integer>, List<Answer>> answers = messages -> List.of(Answer.ACCEPTED);
    private ToLongFunction<List<Integer>> millis = messages -> 50;
    private int running;
    private int mostRunning;
    private int accepted;
    private OrderedRequests<Integer> requests = requests(1, 1);

    private OrderedRequests<Integer> requests(int most, int batchSize) {
        OrderedRequests.Receiver<Integer> receiver = new OrderedRequests.Receiver<>() {
            @Override
            public CompletionStage<List<Answer>> send(List<Integer> messages, Duration limit) {
                sent.add(messages);
                mostRunning = Math.max(mostRunning, ++running);
                return host.delay(Duration.ofMillis(millis.applyAsLong(messages)))
                        .thenApply(over -> {
                            running--;
                            List<Answer> given = answers.apply(messages);
                            IntStream.range(0, messages.size())
                                    .filter(i ->
                                            given.get(given.size() == 1 ? 0 : i).kind() == Answer.Kind.ACCEPTED)
                                    .forEach(i -> arrived.add(messages.get(i)));
                            return given;
                        })
                        .thenApply(Function.identity()); // cancelling does not stop the receiver
            }

            @Override
            public void accepted(Integer message) {
                accepted++;
            }

            @Override
            public void givenUp(Integer message, String reason) {
                givenUp.add(message);
            }
        };
        return new OrderedRequests<>(
                new OrderedRequests.Limits<>(most, batchSize, message -> 100), receiver, host, host);
    }

    private void answer(Function<List<Integer>, Answer> whole) {
        answers = messages -> List.of(whole.apply(messages));
    }

    private void add(int from, int to, int devices) {
        IntStream.range(from, to).forEach(number -> requests.add(number % devices, number));
        requests.flush();
    }

    private void pass(long seconds) {
        host.pass(Duration.ofSeconds(seconds));
    }

    private void assertArrivedOnceInOrder(int count, int devices, Integer... missing) {
        assertThat(givenUp).containsExactly(missing);
        assertThat(arrived).hasSize(count - missing.length).doesNotHaveDuplicates();
        assertOrderOfDevices(devices);
    }

    private void assertOrderOfDevices(int devices) {
        for (int i = 0; i < devices; i++) {
            int device = i;
            assertThat(arrived.stream().filter(number -> number % devices == device))
                    .isSorted();
        }
    }

    @Test
    void keepsTheOrderOfEachDeviceWithManyRequests() {
        requests = requests(100, 1);
        Random random = new Random(1);
        millis = messages -> 1 + random.nextInt(100);

        add(0, 10_000, 200);
        pass(7);

        assertArrivedOnceInOrder(10_000, 200);
        assertThat(mostRunning).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"1,1,1", "1,500,3", "100,1,1", "100,1,30", "4,50,30"})
    void anOutageOfAnyKindOnlyDelays(int most, int batchSize, int devices) {
        requests = requests(most, batchSize);
        int count = 0;
        for (Answer outage : List.of(FAILED, Answer.unavailable("no connection"))) {
            for (int seconds : List.of(1, 35, 3_600)) {
                answer(messages -> outage);
                add(count, count + 300, devices);
                count += 300;
                pass(seconds);
                assertThat(requests.problem()).isEqualTo(outage.reason());
                answer(messages -> Answer.ACCEPTED);
                pass(25);

                assertArrivedOnceInOrder(count, devices);
                assertThat(requests.problem()).isNull();
            }
        }
    }

    /** The receiver works on one message at a time. */
    @ParameterizedTest
    @CsvSource({"1,500,30", "100,1,500", "1,500,2000", "100,1,20000"})
    void aSlowReceiverGetsItsBacklogWithoutRepetitions(int most, int batchSize, long millisEach) {
        requests = requests(most, batchSize);
        long[] busyUntil = {0};
        millis = messages -> {
            busyUntil[0] = Math.max(busyUntil[0], host.millis()) + millisEach * messages.size();
            return busyUntil[0] - host.millis();
        };

        add(0, 2_000, 200);
        pass(2 * millisEach + 1);

        assertArrivedOnceInOrder(2_000, 200);
    }

    @Test
    void catchesUpAfterTheReceiverHasBecomeSlow() {
        requests = requests(1, 500);
        add(0, 2_000, 1);
        pass(5);
        millis = messages -> 45_000 + 100L * messages.size();

        add(2_000, 3_000, 1);
        pass(3_600);

        assertThat(accepted).isEqualTo(3_000);
        assertThat(arrived.size()).as("only one batch had no answer in time").isLessThanOrEqualTo(3_500);
    }

    @ParameterizedTest
    @CsvSource({"1,1,1", "1,500,1", "100,1,1", "100,1,5", "4,50,5"})
    void givesUpAMessageThatAlwaysFails(int most, int batchSize, int devices) {
        requests = requests(most, batchSize);
        answer(messages -> messages.contains(10) ? FAILED : Answer.ACCEPTED);

        add(0, 40, devices);
        pass(45);

        assertArrivedOnceInOrder(40, devices, 10);
        assertThat(requests.problem()).isNull();
    }

    /** The outage ends just before each of its requests in turn. */
    @ParameterizedTest
    @CsvSource({"1,1,1", "1,500,1", "100,1,1", "1,1,3", "1,500,3", "100,1,3"})
    void anOutageMakesNoDeadLetterWheneverItEnds(int most, int batchSize, int devices) {
        int endsBeforeProbe = 0;
        for (int failures = 1; failures < 60; failures++) {
            arrived.clear();
            givenUp.clear();
            requests = requests(most, batchSize);
            add(0, 3, devices);
            pass(1);
            int end = sent.size() + failures;
            answer(messages -> sent.size() <= end ? FAILED : Answer.ACCEPTED);

            add(3, 30, devices);
            pass(400);

            assertThat(givenUp).isEmpty();
            assertThat(arrived.stream().distinct()).hasSize(30);
            assertThat(arrived).hasSizeLessThanOrEqualTo(31);
            if (devices == 1 && arrived.indexOf(4) < arrived.indexOf(3)) {
                endsBeforeProbe++;
                arrived.remove(Integer.valueOf(4));
            }
            assertOrderOfDevices(devices);
        }
        assertThat(endsBeforeProbe)
                .as("only the first probe of a single device cannot tell an outage from a bad message")
                .isEqualTo(devices == 1 ? 1 : 0);
    }

    @Test
    void givesUpSeveralMessagesInARow() {
        answer(messages -> messages.get(0) >= 10 && messages.get(0) < 14 ? FAILED : Answer.ACCEPTED);

        add(0, 40, 1);
        pass(180);

        assertOrderOfDevices(1);
        arrived.removeIf(number -> number == 9); // repeated, to learn that the receiver works
        assertThat(arrived).hasSize(35).doesNotHaveDuplicates();
        assertThat(givenUp).containsExactly(10, 11, 12, 13);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void givesUpTheFirstMessageOfEachDeviceAlsoWithoutARepetition(int most) {
        requests = requests(most, 1);
        answer(messages -> messages.get(0) < 2 ? FAILED : Answer.ACCEPTED);

        add(0, 10, 2);
        pass(600);

        givenUp.sort(null);
        assertArrivedOnceInOrder(10, 2, 0, 1);
    }

    @Test
    void anOutageOnlyDelaysIfTheReceiverAcceptsRepetitionsDuringIt() {
        add(0, 1, 1);
        pass(1);
        answer(messages -> messages.contains(0) ? Answer.ACCEPTED : FAILED);
        add(1, 10, 1);
        pass(600);
        answer(messages -> Answer.ACCEPTED);
        pass(10);

        assertThat(givenUp).isEmpty();
        assertThat(arrived.stream().distinct()).hasSize(10).isSorted();
    }

    @Test
    void theNextMessageOfAClientGetsAllItsAttempts() {
        requests = requests(100, 1);
        answer(messages -> messages.get(0) % 2 == 0 && host.millis() < 30_000 ? FAILED : Answer.ACCEPTED);
        for (int second = 0; second < 60; second++) {
            add(2 * second, 2 * second + 2, 2);
            pass(1);
        }
        pass(10);

        assertArrivedOnceInOrder(120, 2, 0);
    }

    @Test
    void givesUpAMessageOnWhichTheReceiverHangs() {
        millis = messages -> messages.contains(1) ? Duration.ofDays(1).toMillis() : 50;

        add(0, 5, 1);
        pass(7_200);

        assertArrivedOnceInOrder(5, 1, 1);
    }

    @Test
    void keepsAFailingMessageUntilAnotherShowsThatTheReceiverWorks() {
        answer(messages -> messages.contains(1) ? FAILED : Answer.ACCEPTED);
        add(0, 2, 1);
        pass(3_600);
        assertThat(givenUp).isEmpty();
        assertThat(requests.wantsMessages()).isTrue();

        add(2, 4, 1);
        pass(30);

        assertArrivedOnceInOrder(4, 1, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void aReceiverThatFailsByChanceGetsAll(int devices) {
        requests = requests(100, 1);
        Random random = new Random(1);
        answer(messages -> random.nextInt(5) == 0 ? FAILED : Answer.ACCEPTED);

        add(0, 2_000, devices);
        pass(600);

        assertArrivedOnceInOrder(2_000, devices);
    }

    @Test
    void halvesARefusedBatchUntilItFindsTheMessage() {
        requests = requests(1, 500);
        answer(messages -> messages.contains(777) || messages.size() > 200 ? Answer.refused("no") : Answer.ACCEPTED);

        add(0, 5_000, 1);
        pass(5);

        assertArrivedOnceInOrder(5_000, 1, 777);
    }

    @Test
    void repeatsOnlyTheMessagesOfABatchThatAreNotAnswered() {
        requests = requests(1, 500);
        answers = messages -> messages.size() == 4
                ? List.of(Answer.ACCEPTED, Answer.refused("no"), Answer.unavailable("gone"), Answer.unavailable("gone"))
                : List.of(Answer.ACCEPTED);

        add(0, 4, 1);
        pass(1);

        assertThat(sent).containsExactly(List.of(0, 1, 2, 3), List.of(2, 3));
        assertArrivedOnceInOrder(4, 1, 1);
    }

    @Test
    void sendsNothingDuringThePauseThatTheReceiverWants() {
        requests = requests(100, 1);
        answer(messages -> Answer.unavailable("status 429", Duration.ofMinutes(2)));
        add(0, 10, 10);
        pass(120);
        assertThat(sent).hasSize(1);
        assertThat(requests.wantsMessages()).isFalse();

        answer(messages -> new Answer(Answer.Kind.ACCEPTED, "", Duration.ofMillis(950)));
        pass(5);

        assertThat(arrived).hasSize(5);
        assertThat(mostRunning).isEqualTo(1);
    }

    @Test
    void aStopWaitsForTheAnswerButNotForEver() {
        add(0, 2, 1);
        CompletableFuture<Void> answered = requests.stop().toCompletableFuture();
        assertThat(answered).isNotDone();
        pass(1);
        assertThat(answered).isCompleted();
        assertThat(arrived).containsExactly(0);

        requests = requests(1, 1);
        millis = messages -> 20_000;
        add(2, 3, 1);
        CompletableFuture<Void> silent = requests.stop().toCompletableFuture();
        pass(10);
        assertThat(silent).isCompleted();
        pass(20);
        assertThat(accepted).isEqualTo(1);
    }
}
