// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Members whose connections move, and gateways that stop while they hold a group. Empty groups end at once. */
final class GroupMoveTest {

    private static final String SHARED = "$share/g/a";
    private static final int WINDOW = 4;
    private static final int PATIENCE_SECONDS = 60;

    private final FakePorts fakes = new FakePorts();
    private final TwoGateways gateways = new TwoGateways(fakes, fakes.ports(fakes.cluster.join("there")), settings -> {
        settings.endsEmptyGroups = true;
        settings.sharedGroupExpiry = Duration.ZERO;
        settings.maxInflight = WINDOW;
        settings.moveTimeout = Duration.ofSeconds(PATIENCE_SECONDS);
    });
    private final TestGateway here = gateways.here;
    private final TestGateway there = gateways.there;
    private final List<Worker> workers = new ArrayList<>();
    private final List<Integer> stored = new ArrayList<>();

    /** Acknowledges only when it is told to. */
    private final class Worker {
        final TestClient client;
        final List<Integer> got = new ArrayList<>();
        final ArrayDeque<byte[]> answers = new ArrayDeque<>();
        TestGateway gateway;

        Worker(TestGateway gateway, String filter, int qos, boolean isStored) {
            this.gateway = gateway;
            client = gateway.openAtFront();
            client.send(Bytes.connect("MQTT", 4, isStored ? 0 : 2, 0, Bytes.text("worker" + workers.size())));
            client.send(Bytes.subscribe(1, filter, qos));
            gateways.run();
            workers.add(this);
        }

        List<Integer> read() {
            for (String packet : client.received()) {
                List<String> words = List.of(packet.split(" ", -1));
                int last = words.size() - 1;
                if (packet.startsWith("PUBREL")) {
                    answers.add(Bytes.pubComp(Integer.parseInt(words.get(last))));
                } else if (packet.startsWith("PUBLISH")) {
                    got.add(Integer.valueOf(words.get(last)));
                    if (!words.contains("q0")) {
                        int packetId = Integer.parseInt(words.get(2).substring("id=".length()));
                        answers.add(words.contains("q1") ? Bytes.pubAck(packetId) : Bytes.pubRec(packetId));
                    }
                }
            }
            return got;
        }

        boolean answerOne() {
            read();
            byte[] answer = answers.poll();
            if (answer != null) {
                client.send(answer);
            }
            return answer != null;
        }

        void depart() {
            client.fire(MoveRequest.REQUIRED);
            await(() -> client.handover() != null);
        }

        void arriveAt(TestGateway next) {
            gateway = next;
            client.arriveAt(next);
            client.setWritable(true);
        }
    }

    @AfterEach
    void releasesAllResources() {
        workers.forEach(each -> each.client.drop());
        gateways.pass(PATIENCE_SECONDS + 1);
        gateways.close();
    }

    private void await(BooleanSupplier condition) {
        for (int i = 0; i < 200 && !condition.getAsBoolean(); i++) {
            gateways.run();
            here.pass(Duration.ofMillis(100));
            there.pass(Duration.ofMillis(100));
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    private void stop(TestGateway gateway) {
        gateway.run();
        await(gateway.closeGroups().toCompletableFuture()::isDone);
    }

    private void store(int count, int qos) {
        for (int i = 0; i < count; i++) {
            here.store("a", Integer.toString(stored.size()), qos);
            stored.add(stored.size());
        }
    }

    private void finishWork() {
        for (int second = 0; second < 7; second++) {
            gateways.pass(1);
            while (workers.stream().anyMatch(Worker::answerOne)) {
                gateways.run();
            }
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("seeds", 6));
    }

    static Stream<Arguments> members() {
        return Stream.of(0, 1, 2).flatMap(qos -> Stream.of(Arguments.of(qos, false), Arguments.of(qos, true)));
    }

    @ParameterizedTest
    @MethodSource("members")
    void aSlowMemberGetsEachMessageOnceWhileItMovesAndEachHolderStops(int qos, boolean isStored) {
        Worker one = new Worker(here, SHARED, qos, isStored);
        for (TestGateway next : List.of(there, here, there)) {
            TestGateway last = one.gateway;
            store(10, qos);
            one.client.setWritable(false);
            store(10, qos);
            one.depart();
            store(2, qos);
            one.arriveAt(next);
            gateways.run();
            stop(last);
            one.answerOne();
            store(2, qos);
            gateways.pass(1);
        }
        finishWork();
        assertThat(one.got).isEqualTo(stored);
    }

    @ParameterizedTest
    @MethodSource("members")
    void theGroupOfTheOnlyGatewayWaitsForItsMember(int qos, boolean isStored) {
        Worker one = new Worker(here, SHARED, qos, isStored);
        store(2, qos);
        one.client.setWritable(false);
        store(10, qos);
        one.depart();
        stop(here);
        store(5, qos);
        one.answerOne();
        one.arriveAt(there);
        finishWork();
        assertThat(one.got).isEqualTo(stored);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void movesAndStopsAtAnyMomentChangeNothing(int seed) {
        int qos = seed % 3;
        boolean isStored = seed % 2 == 1;
        Random random = new Random(seed);
        for (int i = random.nextInt(3); i >= 0; i--) {
            new Worker(i == 1 ? there : here, SHARED, qos, isStored).read();
        }
        for (int step = 0; step < 100; step++) {
            Worker worker = workers.get(random.nextInt(workers.size()));
            TestGateway gateway = random.nextBoolean() ? here : there;
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> store(1 + random.nextInt(3), random.nextInt(3));
                case 3 -> {
                    worker.depart();
                    worker.arriveAt(gateway);
                }
                case 4 -> restart(gateway, random.nextBoolean());
                case 5 -> gateways.run();
                case 6 -> restartBoth(gateway);
                default -> worker.answerOne();
            }
        }
        finishWork();
        assertThat(workers.stream().flatMap(each -> each.got.stream()).sorted()).containsExactlyElementsOf(stored);
        assertThat(workers).allSatisfy(each -> assertThat(each.got).isSorted());
    }

    private void restartBoth(TestGateway first) {
        workers.stream().filter(each -> each.gateway == first).forEach(Worker::depart);
        CompletableFuture<Void> stopped = first.closeGroups().toCompletableFuture();
        workers.stream().filter(each -> each.gateway != first).forEach(Worker::depart);
        stop(first == here ? there : here);
        await(stopped::isDone);
        workers.forEach(each -> each.arriveAt(each.gateway));
    }

    private void restart(TestGateway gateway, boolean membersWait) {
        List<Worker> leaving =
                workers.stream().filter(each -> each.gateway == gateway).toList();
        for (Worker each : leaving) {
            each.depart();
            if (!membersWait) {
                each.arriveAt(gateway == here ? there : here);
            }
        }
        stop(gateway);
        if (membersWait) {
            leaving.forEach(each -> each.arriveAt(gateway));
        }
    }

    @Test
    void anotherMemberGetsTheMessagesOfOneThatNeverArrives() {
        Worker one = new Worker(here, "$oshare/g/a", 1, false);
        store(2, 1);
        Worker two = new Worker(there, SHARED, 1, false);
        one.depart();
        store(1, 1);
        gateways.pass(PATIENCE_SECONDS - 1);
        assertThat(two.read()).isEmpty();

        gateways.pass(2);
        assertThat(two.read()).isEqualTo(stored);
        one.arriveAt(here);
    }

    @Test
    void anotherMemberGetsWhatAMemberLeavesUnacknowledgedAfterItsMove() {
        Worker one = new Worker(here, SHARED, 1, false);
        store(2, 1);
        Worker two = new Worker(here, SHARED, 1, false);
        one.depart();
        one.answerOne();
        one.client.send(Bytes.disconnect());
        one.arriveAt(there);
        gateways.run();
        assertThat(two.read()).containsExactly(1);
    }

    @Test
    void aGroupThatWasClosedDuringItsSearchDoesNotTakeMessagesFromLaterMembers() {
        Worker one = new Worker(here, SHARED, 1, false);
        Worker two = new Worker(there, SHARED, 1, false);
        one.depart();
        CompletionStage<Void> stopped = here.closeGroups();
        gateways.run();
        assertThat(stopped).isCompleted();
        two.client.drop();
        one.arriveAt(here);
        gateways.run();
        Worker three = new Worker(there, SHARED, 1, false);
        store(2, 1);
        gateways.pass(2);
        assertThat(three.read()).hasSize(1);
        assertThat(one.read()).hasSize(1);
    }

    @Test
    void aGroupStillEndsWhenItsMemberLeavesAfterAMove() {
        Worker one = new Worker(here, SHARED, 1, false);
        one.depart();
        one.arriveAt(there);
        one.client.send(Bytes.disconnect());
        gateways.run();
        store(1, 1);
        Worker two = new Worker(here, SHARED, 1, false);
        store(1, 1);
        assertThat(two.read()).containsExactly(1);
    }
}
