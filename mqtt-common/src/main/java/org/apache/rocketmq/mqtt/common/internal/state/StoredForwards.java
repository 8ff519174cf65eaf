// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import java.net.URI;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** Keeps the forwards in the metadata: each is the name of a bookmark, whose number is its version. Any thread. */
public record StoredForwards(Bookmarks bookmarks) {
    /** Of the bookmarks. */
    public static final String PREFIX = "forward/";

    /** Lets one change at a time replace what it has read. */
    private static final String VERSION = "forwards/version";

    private static final Codec<StoredMode> MODE = Codec.numbered("mode", List.of(StoredMode.values()));

    private static final Codec<Row> FORMAT = Codec.versions(
            "forward",
            List.of(
                    format(Codec.absent(StoredMode.LEGACY), Codec.absent(1), Codec.absent(null)),
                    format(MODE, Codec.SMALL, Bridge.FORMAT_4.optional()),
                    format(MODE, Codec.SMALL, Bridge.FORMAT_5.optional())));

    /** The metadata stores the order of the constants. */
    private enum StoredMode {
        /** Only in stored data, up to release 2.2.0: batches, unless their size is 1. */
        LEGACY,
        BINARY,
        STRUCTURED,
        BATCHED;

        static StoredMode of(Forward.Mode mode) {
            return switch (mode) {
                case BINARY -> BINARY;
                case STRUCTURED -> STRUCTURED;
                case BATCHED -> BATCHED;
            };
        }

        Forward.Mode read(int batchSize) {
            return switch (this) {
                case LEGACY -> batchSize == 1 ? Forward.Mode.STRUCTURED : Forward.Mode.BATCHED;
                case BINARY -> Forward.Mode.BINARY;
                case STRUCTURED -> Forward.Mode.STRUCTURED;
                case BATCHED -> Forward.Mode.BATCHED;
            };
        }
    }

    /** A {@link Forward} as it is stored. */
    private record Row(
            String name,
            URI url,
            List<TopicFilter> filters,
            int batchSize,
            String secret,
            String token,
            long version,
            StoredMode mode,
            int maxRequests,
            @Nullable Bridge bridge) {

        static Row of(Forward forward) {
            return new Row(
                    forward.name(),
                    forward.url(),
                    forward.filters(),
                    forward.batchSize(),
                    forward.secret(),
                    forward.token(),
                    forward.version(),
                    StoredMode.of(forward.mode()),
                    forward.maxRequests(),
                    forward.bridge());
        }

        Forward forward() {
            return new Forward(
                    name, url, filters, batchSize, secret, token, version, mode.read(batchSize), maxRequests, bridge);
        }
    }

    private static Codec<Row> format(Codec<StoredMode> mode, Codec<Integer> maxRequests, Codec<Bridge> bridge) {
        return Codec.record(
                Row.class,
                Codec.TEXT,
                Codec.TEXT.as(URI::create, URI::toString),
                Codec.TEXT.as(TopicFilter::new, TopicFilter::value).list(),
                Codec.SMALL,
                Codec.TEXT,
                Codec.TEXT,
                Codec.NUMBER,
                mode,
                maxRequests,
                bridge);
    }

    /** Those of one tenant, by name. */
    public CompletionStage<List<Forward>> load(Tenant tenant) {
        return load().thenApply(all ->
                all.stream().filter(each -> each.tenant().equals(tenant)).toList());
    }

    /** Those of all tenants, by name. */
    public CompletionStage<List<Forward>> load() {
        return bookmarks.load(PREFIX).thenApply(stored -> decode(stored, row -> true));
    }

    /**
     * The forwards that are still stored with the mode {@code legacy}, each with the mode that it is read as.
     *
     * @param stored the bookmarks with the {@link #PREFIX}
     */
    public static List<Forward> legacyIn(Map<String, Long> stored) {
        return decode(stored, row -> row.mode == StoredMode.LEGACY && row.bridge == null);
    }

    private static List<Forward> decode(Map<String, Long> stored, Predicate<Row> isWanted) {
        return stored.keySet().stream()
                .map(name -> FORMAT.decode(Base64.getDecoder().decode(name.substring(name.indexOf(' ') + 1))))
                .filter(isWanted)
                .map(Row::forward)
                .sorted(Comparator.comparing(Forward::name))
                .toList();
    }

    /**
     * Adds or replaces a forward. Fails with RETRY if another change was faster.
     *
     * @param versioned makes the forward with a version
     */
    public CompletionStage<Forward> put(LongFunction<Forward> versioned) {
        return bookmarks.load(VERSION).thenCompose(found -> {
            long before = found.getOrDefault(VERSION, -1L);
            Forward forward = versioned.apply(before + 1);
            String name = prefixOf(forward.name()) + Base64.getEncoder().encodeToString(FORMAT.encode(Row.of(forward)));
            return replace(forward.name(), before, Map.of(name, forward.version()))
                    .thenApply(done -> forward);
        });
    }

    public CompletionStage<Void> delete(String name) {
        return bookmarks.load(VERSION).thenCompose(found -> replace(name, found.getOrDefault(VERSION, -1L), Map.of()));
    }

    private CompletionStage<Void> replace(String name, long version, Map<String, Long> added) {
        return bookmarks
                .load(prefixOf(name))
                .thenCompose(former -> {
                    Map<String, Long> changes = new HashMap<>(added);
                    former.keySet().forEach(each -> changes.put(each, -1L));
                    changes.put(VERSION, version + 1);
                    return bookmarks.saveIf(Map.of(VERSION, version), changes);
                })
                .thenAccept(isSaved -> {
                    if (!isSaved) {
                        throw new GatewayException(
                                Category.RETRY, "forwards were changed at the same time (expected: try again)");
                    }
                });
    }

    private static String prefixOf(String name) {
        return PREFIX + name + ' ';
    }
}
