// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class QueuePlacementTest {

    private int gateways;
    private static final String QUIET = "%LMQ%dev%1%cmd%";
    private static final String BUSY = "%LMQ%dev%+%state%";

    private final Broker broker = Brokers.named("broker-a");
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final DelayedTasks delayed = new DelayedTasks();
    private final Set<String> existing = new HashSet<>();
    private final Set<String> used = new HashSet<>();
    private LightQueueRoom room = LightQueueRoom.SCARCE;
    private long nanos;
    private int requests;
    private final BucketUse sender = gateway();
    private final QueuePlacement placement =
            new QueuePlacement(() -> room, used::add, sender, this::exists, () -> nanos, new CountingMeters());

    @Test
    void usesOwnQueuesWhileThereIsRoom() {
        room = LightQueueRoom.AMPLE;
        assertThat(placement.beginBucketsIfDue()).isFalse();
        assertThat(indexed(QUIET)).isEqualTo(QUIET);
        assertThat(gateway().isUnused()).isTrue();
        assertThat(requests).isZero();
    }

    /** The room is only estimated, so a broker may be almost full while it counts as scarce. */
    @ParameterizedTest
    @EnumSource(names = {"SCARCE", "NONE"})
    void createsNoBucketForAFleetThatHasItsQueues(LightQueueRoom estimated) {
        room = estimated;
        begin();
        IntStream.range(0, 17_500).forEach(number -> existing.add("%LMQ%dev%" + number + "%cmd%"));

        existing.forEach(this::indexed);
        existing.forEach(this::indexed);

        assertThat(used.equals(existing))
                .as("only the existing queues are used")
                .isTrue();
        assertThat(requests).isEqualTo(existing.size());
        assertThat(indexed("%LMQ%new")).isEqualTo(LmqNames.bucketOf("%LMQ%new"));
    }

    @Test
    void asksOnceForEachBucketOfANewFleet() {
        begin();
        IntStream.range(0, 10_000).forEach(number -> indexed("%LMQ%dev%" + number + "%cmd%"));
        assertThat(used).allMatch(queue -> queue.startsWith(LmqNames.BUCKET)).hasSize(requests);
    }

    @Test
    void waitsUntilNoReaderCanStillThinkThatBucketsAreUnused() {
        BucketUse reader = gateway();
        room = LightQueueRoom.AMPLE;
        indexed(QUIET);
        room = LightQueueRoom.SCARCE;
        for (int i = 0; i < QueuePlacement.ENTRIES_BEFORE_WAIT; i++) {
            assertThat(placement.beginBucketsIfDue()).isFalse();
            assertThat(indexed(QUIET)).isEqualTo(QUIET);
        }
        assertThat(placement.beginBucketsIfDue()).isTrue();
        assertThat(indexed(QUIET)).isEqualTo(QUIET);
        assertThat(reader.isUnused()).isTrue();

        assertThat(gateway().mayWrite()).as("before the reader knows").isFalse();
        reader.poll();
        assertThat(reader.isUnused()).isFalse();
        delayed.run();

        assertThat(placement.beginBucketsIfDue()).isFalse();
        assertThat(indexed(QUIET)).isEqualTo(LmqNames.bucketOf(QUIET));
        assertThat(gateway().mayWrite()).as("a gateway that starts later").isTrue();
    }

    @Test
    void givesOnlyBusyQueuesTheirOwn() {
        begin();
        for (int i = 1; i < BusyQueues.MESSAGES; i++) {
            assertThat(indexed(BUSY)).isEqualTo(LmqNames.bucketOf(BUSY));
        }
        assertThat(placed(BUSY + "," + QUIET))
                .isEqualTo(Map.of(
                        MessageProperties.DISPATCH_LIST,
                        LmqNames.bucketOf(QUIET) + "," + BUSY,
                        MessageProperties.IN_BUCKETS,
                        QUIET));
        for (int i = 0; i < 3 * BusyQueues.MESSAGES; i++) {
            nanos += TimeUnit.SECONDS.toNanos(10);
            assertThat(indexed(QUIET)).isEqualTo(LmqNames.bucketOf(QUIET));
        }
        assertThat(used).containsExactlyInAnyOrder(BUSY, LmqNames.bucketOf(BUSY), LmqNames.bucketOf(QUIET));
    }

    @Test
    void withoutRoomABusyQueueKeepsOnlyAnOwnOneThatExists() {
        begin();
        room = LightQueueRoom.NONE;
        assertThat(indexed(BUSY)).isEqualTo(LmqNames.bucketOf(BUSY));
        existing.add(BUSY);
        for (int i = 0; i < BusyQueues.MESSAGES; i++) {
            assertThat(indexed(BUSY + "," + QUIET)).contains(LmqNames.bucketOf(QUIET));
        }
        assertThat(indexed(BUSY + "," + QUIET)).isEqualTo(LmqNames.bucketOf(QUIET) + "," + BUSY);
    }

    @Test
    void neverPutsAMessageInBothAQueueAndItsBucket() {
        begin();
        String neighbour = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "%LMQ%dev%" + number + "%cmd%")
                .filter(name -> LmqNames.bucketOf(name).equals(LmqNames.bucketOf(BUSY)))
                .findFirst()
                .orElseThrow();
        IntStream.range(0, BusyQueues.MESSAGES).forEach(number -> indexed(BUSY));
        assertThat(placed(BUSY + "," + neighbour))
                .isEqualTo(Map.of(
                        MessageProperties.DISPATCH_LIST,
                        LmqNames.bucketOf(BUSY),
                        MessageProperties.IN_BUCKETS,
                        BUSY + "," + neighbour));
    }

    @Test
    void leavesTheQueueOfAGatewayAndARepeatedMessageAsTheyAre() {
        begin();
        String node = LmqNames.ofNodeQueue("a").value();
        assertThat(indexed(node)).isEqualTo(node);
        Map<String, String> first = placed(QUIET);
        Map<String, String> again = new HashMap<>(first);
        placement.place(broker, again);
        assertThat(again).isEqualTo(first);
    }

    @Test
    void theBucketOfAQueueNeverChanges() {
        assertThat(LmqNames.bucketOf(QUIET)).isEqualTo("%LMQ%~s%964");
        assertThat(LmqNames.bucketOf("%LMQ%%p2p%device%")).isEqualTo("%LMQ%~s%e21");
    }

    private void begin() {
        assertThat(placement.beginBucketsIfDue()).isTrue();
        delayed.run();
    }

    private CompletionStage<Boolean> exists(QueueAddress queue) {
        requests++;
        return CompletableFuture.completedStage(existing.contains(queue.topic()));
    }

    private BucketUse gateway() {
        BucketUse use = new BucketUse(metadata, "n" + gateways++, new InMemoryRoutes(), null, delayed);
        use.poll();
        return use;
    }

    private String indexed(String queues) {
        return placed(queues).getOrDefault(MessageProperties.DISPATCH_LIST, "");
    }

    private Map<String, String> placed(String queues) {
        Map<String, String> properties = new HashMap<>(Map.of(MessageProperties.DISPATCH_LIST, queues));
        placement.prepare(broker, properties).toCompletableFuture().join();
        assertThat(placement.isPrepared(broker, properties)).isTrue();
        placement.place(broker, properties);
        return properties;
    }
}
