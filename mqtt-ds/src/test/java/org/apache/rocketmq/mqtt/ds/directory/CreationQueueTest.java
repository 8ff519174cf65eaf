// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.broker.CreatedTopics;
import org.apache.rocketmq.mqtt.ds.directory.CreationQueue.Outcome;
import org.junit.jupiter.api.Test;

final class CreationQueueTest {

    private static final int LIMIT = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final List<String> created = new ArrayList<>();
    private CompletableFuture<Void> broker = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> saving = CompletableFuture.completedFuture(null);
    private long nanos;

    @Test
    void aFleetThatArrivesSlowlyAtManyGatewaysLeavesRoomForOthers() {
        IntStream.range(0, 50).forEach(n -> gateway(LIMIT).request("SN" + n));

        assertThat(created).hasSize(LIMIT);
        assertThat(request(gateway(LIMIT), "SN0")).isCompletedWithValue(Outcome.CREATED);
        assertThat(request(gateway(LIMIT), "plant7")).isCompletedWithValue(Outcome.CREATED);
        assertThat(request(gateway(LIMIT), "demo")).isCompletedWithValue(Outcome.CREATED);
        assertThat(request(gateway(LIMIT + 1), "SN49")).isCompletedWithValue(Outcome.CREATED);
    }

    @Test
    void aFleetThatArrivesAtOnceGetsNoFurtherTopicsAlsoAfterARestart() {
        broker = new CompletableFuture<>();
        CreationQueue queue = gateway(LIMIT);
        List<CompletableFuture<Outcome>> fleet = IntStream.range(1_000, 2_500)
                .mapToObj(n -> request(queue, "SN" + n))
                .toList();
        CompletableFuture<Outcome> application = request(queue, "Plant7");
        broker.complete(null);

        assertThat(fleet).allMatch(CompletableFuture::isDone);
        assertThat(application).isCompletedWithValue(Outcome.CREATED);
        assertThat(request(gateway(LIMIT), "SN1001")).isCompletedWithValue(Outcome.OVER_LIMIT);
        assertThat(created).containsExactly("SN1000", "Plant7");
    }

    @Test
    void limitsRandomNamesOfAnyAlphabet() {
        assertThat(createdOfRandomNames("0123456789abcdef", 32)).isEqualTo(LIMIT);
        assertThat(createdOfRandomNames("0123456789ghijklmnopqrstuvwxyz", 40)).isEqualTo(2 * LIMIT);
        assertThat(createdOfRandomNames("abcdefghijklmnopqrstuvwxyz", 12)).isEqualTo(NameFamily.MAX_WORDS);
        assertThat(request(gateway(LIMIT), "demo")).isCompletedWithValue(Outcome.CREATED);
    }

    @Test
    void theBuiltInLimitAllowsMoreWordsOfOneLength() {
        createdOfRandomNames("abcdefghijklmnopqrstuvwxyz", 8);
        assertThat(request(gateway(1_000), "payments")).isCompletedWithValue(Outcome.CREATED);
    }

    @Test
    void onlyOneOfTwoGatewaysGetsTheLastTopic() {
        saving = new CompletableFuture<>();
        List<CompletableFuture<Outcome>> both = List.of(request(gateway(1), "SN1"), request(gateway(1), "SN2"));
        saving.complete(null);
        assertThat(both).map(CompletableFuture::join).containsExactlyInAnyOrder(Outcome.CREATED, Outcome.OVER_LIMIT);
    }

    @Test
    void countsATopicWhoseCreationIsNotAnswered() {
        broker = CompletableFuture.failedFuture(new IllegalStateException("no answer"));
        assertThat(request(gateway(1), "SN1")).isCompletedExceptionally();
        assertThat(request(gateway(1), "SN2")).isCompletedWithValue(Outcome.OVER_LIMIT);
    }

    @Test
    void keepsTheLimitWhileTheMetadataStoresNothing() {
        saving = CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        CreationQueue queue = gateway(LIMIT);
        IntStream.range(0, 50).forEach(n -> queue.request("SN" + n));
        assertThat(created).hasSize(LIMIT);
    }

    @Test
    void createsNoNumberedTopicWithALimitOfZero() {
        assertThat(request(gateway(0), "SN1")).isCompletedWithValue(Outcome.OVER_LIMIT);
        assertThat(request(gateway(0), "demo")).isCompletedWithValue(Outcome.CREATED);
    }

    @Test
    void deletedTopicsOpenTheirGroupAtAllGateways() {
        createdOfRandomNames("abcdefghijklmnopqrstuvwxyz", 8);
        created.forEach(new CreatedTopics(metadata)::add);
        CreationQueue queue = gateway(LIMIT);
        queue.refresh();
        assertThat(request(queue, "payments")).isCompletedWithValue(Outcome.OVER_LIMIT);
        assertThat(queue.takeNewRoom()).isFalse();

        created.remove(0);
        gateway(LIMIT).refresh();
        queue.refresh();

        assertThat(queue.takeNewRoom()).isTrue();
        assertThat(request(queue, "payments")).isCompletedWithValue(Outcome.CREATED);
        assertThat(request(queue, "invoices")).isCompletedWithValue(Outcome.OVER_LIMIT);
    }

    @Test
    void aSlowBrokerPostponesTheTopicsOfASeriesButNotThatOfAnApplication() {
        broker = new CompletableFuture<>();
        CreationQueue queue = gateway(LIMIT);
        List<CompletableFuture<Outcome>> series = IntStream.range(0, LIMIT)
                .mapToObj(n -> request(queue, "SN" + n))
                .toList();
        CompletableFuture<Outcome> application = request(queue, "demo");
        nanos += PATIENCE.toNanos() + 1;
        broker.complete(null);

        assertThat(application).isCompletedWithValue(Outcome.CREATED);
        assertThat(series).map(CompletableFuture::join).containsOnly(Outcome.CREATED, Outcome.POSTPONED);
        assertThat(created).hasSize(1 + CreationQueue.AT_ONCE);
    }

    private int createdOfRandomNames(String alphabet, int length) {
        created.clear();
        Random random = new Random(1);
        CreationQueue queue = gateway(LIMIT);
        IntStream.range(0, 300)
                .mapToObj(n -> random.ints(length, 0, alphabet.length())
                        .mapToObj(at -> alphabet.substring(at, at + 1))
                        .collect(Collectors.joining()))
                .forEach(queue::request);
        return created.size();
    }

    private static CompletableFuture<Outcome> request(CreationQueue queue, String topic) {
        return queue.request(topic).toCompletableFuture();
    }

    private CreationQueue gateway(int limit) {
        TopicRules rules = new TopicRules(true, 1, limit, Set.of(), PATIENCE);
        return new CreationQueue(
                new SlowBookmarks(),
                rules,
                created::contains,
                topic -> CompletableFuture.completedStage(!created.contains(topic)),
                this::create,
                () -> nanos,
                Host.system());
    }

    private CompletionStage<Void> create(String topic) {
        created.add(topic);
        return broker;
    }

    private final class SlowBookmarks implements Bookmarks {
        @Override
        public CompletionStage<Map<String, Long>> load(String prefix) {
            return metadata.load(prefix);
        }

        @Override
        public CompletionStage<Void> save(String duty, Map<String, Long> entries) {
            return metadata.save(duty, entries);
        }

        @Override
        public CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> entries) {
            return saving.thenCompose(ready -> metadata.saveIf(expected, entries));
        }
    }
}
