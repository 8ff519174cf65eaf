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
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** Keeps the forwards in the metadata: each is the name of a bookmark, whose number is its version. Any thread. */
public record StoredForwards(Bookmarks bookmarks) {
    private static final String PREFIX = "forward/";

    /** Lets one change at a time replace what it has read. */
    private static final String VERSION = "forwards/version";

    private static final Codec<Forward> FORMAT = Codec.versions(
            "forward",
            List.of(
                    format(Codec.absent(Forward.Mode.LEGACY), Codec.absent(1), Codec.absent(null)),
                    format(
                            Codec.numbered("mode", List.of(Forward.Mode.values())),
                            Codec.SMALL,
                            Bridge.FORMAT_4.optional()),
                    format(
                            Codec.numbered("mode", List.of(Forward.Mode.values())),
                            Codec.SMALL,
                            Bridge.FORMAT_5.optional())));

    private static Codec<Forward> format(Codec<Forward.Mode> mode, Codec<Integer> maxRequests, Codec<Bridge> bridge) {
        return Codec.record(
                Forward.class,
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
        return bookmarks
                .load(PREFIX)
                .thenApply(stored -> stored.keySet().stream()
                        .map(name -> FORMAT.decode(Base64.getDecoder().decode(name.substring(name.indexOf(' ') + 1))))
                        .sorted(Comparator.comparing(Forward::name))
                        .toList());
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
            String name = prefixOf(forward.name()) + Base64.getEncoder().encodeToString(FORMAT.encode(forward));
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
