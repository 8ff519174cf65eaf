// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.MessageMapping;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the declared exchanges as bookmarks in the metadata, and remembers them for publishers. Any thread. */
public final class Exchanges {

    private static final Logger LOG = LoggerFactory.getLogger(Exchanges.class);
    private static final String PREFIX = "amqp/exchange/";
    private static final int MOST = 1_000;

    /** How long publishers may use an exchange that was deleted at another gateway. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Exchange DIRECT = new Exchange(false, true, false);
    private static final Map<String, Exchange> BUILT_IN =
            Map.of("", DIRECT, "amq.direct", DIRECT, Addresses.TOPIC_EXCHANGE, new Exchange(true, true, false));

    private final Host host;
    private final Bookmarks bookmarks;
    private final AtomicLong loadedAt;
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    public Exchanges(Host host, Bookmarks bookmarks) {
        this.host = host;
        this.loadedAt = new AtomicLong(host.nanos());
        this.bookmarks = bookmarks;
    }

    public static String bookmarkOf(String name) {
        return PREFIX + name;
    }

    /** Answers from memory, so that publishers never wait for the metadata twice. If false, {@link #find} decides. */
    public boolean isKnown(String name) {
        if (BUILT_IN.containsKey(name)) {
            return true;
        }
        long now = host.nanos();
        long before = loadedAt.get();
        if (now - before > FRESH_NANOS && loadedAt.compareAndSet(before, now)) {
            CompletionStage<?> unused = load().exceptionally(fault -> {
                LOG.debug("exchanges were not read, the known ones stay", fault);
                return Map.of();
            });
        }
        return known.contains(PREFIX + name);
    }

    private CompletionStage<Map<String, Long>> load() {
        return bookmarks.load(PREFIX).thenApply(all -> {
            known.retainAll(all.keySet());
            known.addAll(all.keySet());
            return all;
        });
    }

    public CompletionStage<Optional<Exchange>> find(String name) {
        if (BUILT_IN.containsKey(name)) {
            return CompletableFuture.completedStage(Optional.of(BUILT_IN.get(name)));
        }
        String key = PREFIX + name;
        return bookmarks.load(key).thenApply(found -> {
            known.addAll(found.keySet());
            return Optional.ofNullable(found.get(key)).map(Exchange::of);
        });
    }

    /** Checks no rights. Fails with an {@link IllegalArgumentException} if the key or a property is not valid. */
    public CompletionStage<Routed> route(AmqpMessage sent, ClientId publisher, long nowMillis) {
        return find(sent.exchange())
                .thenApply(found -> found.isEmpty()
                        ? new Routed(null, List.of(), false)
                        : new Routed(found.get(), List.of(MessageMapping.toMessage(sent, publisher, nowMillis)), true));
    }

    /** Fails with an {@link AmqpException} if there is no such exchange. */
    public CompletionStage<Exchange> require(String name) {
        return find(name)
                .thenApply(found -> found.orElseThrow(() -> ReplyCode.NOT_FOUND.because("no exchange '" + name
                        + "' (expected: " + Exchange.alternativeTo(name.replace("amq.", "")) + ")")));
    }

    /** Returns the exchange with this name, which may have been declared differently before. */
    public CompletionStage<Exchange> declare(String name, Exchange wanted) {
        String key = PREFIX + name;
        return load().thenCompose(all -> {
            if (all.containsKey(key)) {
                return CompletableFuture.completedStage(Exchange.of(all.get(key)));
            } else if (all.size() >= MOST) {
                throw ReplyCode.PRECONDITION_FAILED.because("too many exchanges (expected: at most " + MOST + ")");
            }
            return bookmarks
                    .saveIf(Map.of(key, -1L), Map.of(key, wanted.stored()))
                    .thenCompose(isFirst -> isFirst ? CompletableFuture.completedStage(wanted) : require(name));
        });
    }

    public CompletionStage<?> delete(String name) {
        return bookmarks.saveIf(Map.of(), Map.of(PREFIX + name, -1L)).thenRun(() -> known.remove(PREFIX + name));
    }
}
