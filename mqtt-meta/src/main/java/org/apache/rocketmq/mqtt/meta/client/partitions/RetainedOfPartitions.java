// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaRetainedStore;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.LeavingRetained;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each retained message in the {@linkplain Homes home} of its topic. Until the partitions are settled, a write first moves
 * the present message there, and a read asks the earlier homes too. See ADR 046. Safe for any thread.
 */
public final class RetainedOfPartitions implements RetainedStore {

    private static final Comparator<TopicName> ORDER =
            Comparator.comparing(topic -> topic.value().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final Partitions partitions;
    private final PartitionsInUse inUse;
    private final Meters.Counter moved;
    private final InOrder<TopicName> writes = new InOrder<>();

    public RetainedOfPartitions(Partitions partitions, PartitionsInUse inUse, Meters meters) {
        this.partitions = partitions;
        this.inUse = inUse;
        this.moved = meters.counter("mqtt_meta_moved", "kind", "retained");
    }

    @Override
    public int sequenceOf(TopicName topic) {
        return inUse.isSettled() ? Homes.of(topic, partitions.size()) : topic.hashCode() >>> 1;
    }

    @Override
    public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
        TopicName topic = message.topic();
        return inUse.isSettled()
                ? writes.afterOthers(
                        topic,
                        () -> partitions
                                .get(Homes.of(topic, partitions.size()))
                                .retained()
                                .put(message, origin, precedence))
                : writes.run(topic, () -> moveAndPut(message, origin, precedence));
    }

    private CompletionStage<Put> moveAndPut(Message message, Origin origin, @Nullable Precedence precedence) {
        int count = inUse.count();
        List<Integer> homes = Homes.upTo(message.topic().value(), count);
        return Stages.inTurn(
                        homes.subList(0, homes.size() - 1),
                        earlier -> move(earlier, new Query.FindLeavingRetained(message.topic()), count))
                .thenCompose(done ->
                        partitions.get(homes.get(homes.size() - 1)).retained().send(message, origin, precedence))
                .thenCompose(result -> result instanceof Result.Elsewhere elsewhere
                        ? inUse.use(elsewhere.groups()).thenCompose(known -> moveAndPut(message, origin, precedence))
                        : CompletableFuture.completedStage(MetaRetainedStore.putOf(result)));
    }

    /**
     * Moves the messages that a query finds in an earlier home.
     *
     * @param count the number of partitions in use
     * @return where the next page begins
     */
    CompletionStage<Optional<String>> move(int earlier, Query query, int count) {
        MetaOperations from = partitions.get(earlier).meta();
        return from.ask(query)
                .thenApply(Answer.LeavingPage.class::cast)
                .thenCompose(page -> Stages.all(page.rows().stream()
                                .map(row -> move(earlier, row, count))
                                .toList())
                        .thenApply(done -> Optional.ofNullable(page.next())));
    }

    private CompletionStage<Void> move(int earlier, LeavingRetained row, int count) {
        TopicName topic = row.message().topic();
        return partitions
                .get(Homes.of(topic, count))
                .meta()
                .done(new Command.CopyRetained(row), Category.RETRY)
                .thenCompose(outcome -> {
                    if (outcome.result() instanceof Result.Elsewhere elsewhere) {
                        // Another node may have moved the message meanwhile, and replaced it.
                        return inUse.use(elsewhere.groups())
                                .thenCompose(
                                        known -> move(earlier, new Query.FindLeavingRetained(topic), inUse.count()))
                                .thenApply(next -> null);
                    }
                    return partitions
                            .get(earlier)
                            .meta()
                            .done(new Command.DropRetained(topic, (Result.Copied) outcome.result()), Category.RETRY)
                            .thenRun(moved::increment);
                });
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
        List<Integer> homes = Homes.upTo(filter.value(), partitions.size());
        boolean isSettled = inUse.isSettled();
        if (homes.size() == 1 || (isSettled && !homes.isEmpty())) {
            return partitions.get(homes.get(homes.size() - 1)).retained().find(filter, after, maxBytes, asOf);
        }
        List<PartitionClient> asked = homes.isEmpty()
                ? partitions.all()
                : homes.stream().map(partitions::get).toList();
        Function<PartitionClient, CompletionStage<Page>> read =
                partition -> partition.retained().find(filter, after, Math.max(1, maxBytes / asked.size()), asOf);
        return inUse.level(1)
                .thenCompose(revision -> (isSettled
                                ? new Partitions(asked).inEach(read)
                                : new Partitions(asked).inTurn(read))
                        .thenApply(pages -> merge(pages, revision)));
    }

    /** Joins pages as far as all are complete. If a message is on its way, the later partition has the newer one. */
    private static Page merge(List<Page> pages, long revision) {
        NavigableMap<TopicName, Message> found = new TreeMap<>(ORDER);
        pages.forEach(page -> page.messages().forEach(message -> found.put(message.topic(), message)));
        TopicName next = pages.stream()
                .map(Page::next)
                .filter(Objects::nonNull)
                .min(ORDER)
                .orElse(null);
        return new Page(List.copyOf((next == null ? found : found.headMap(next, true)).values()), next, revision);
    }
}
