// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.internal.HostTicker;

/**
 * The latest pulls for references, each of a <i>block</i> of {@value #SIZE} offsets of a consume queue. A burst mixes the
 * messages of many sessions, and those that return together would each pull the same ones. Thread-safe.
 */
public final class PulledBlocks {

    /** Brokers return at most so many messages at once. */
    public static final int SIZE = 32;

    /** Sessions read at different speeds. */
    private static final long MOST_BYTES =
            Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final int MOST_WANTED = 4_096;
    private static final Duration MEMORY = Duration.ofSeconds(10);

    private final RunningReads<Block, EncodedMessages> running = new RunningReads<>();
    private final Cache<Block, EncodedMessages> pulled;
    private final Cache<Block, Boolean> wanted;

    PulledBlocks(Host host) {
        wanted = CacheBuilder.newBuilder()
                .ticker(new HostTicker(host))
                .concurrencyLevel(1)
                .maximumSize(MOST_WANTED)
                .expireAfterWrite(MEMORY)
                .build();
        pulled = CacheBuilder.newBuilder()
                .ticker(new HostTicker(host))
                .concurrencyLevel(1)
                .maximumWeight(MOST_BYTES)
                .<Block, EncodedMessages>weigher((block, messages) -> messages.bytes())
                .expireAfterWrite(MEMORY)
                .softValues() // the cache expires only while it is used
                .build();
    }

    /** @param first a multiple of {@link #SIZE} */
    public record Block(QueueAddress queue, long logGeneration, long first) {

        public static Block around(QueueAddress queue, long offset) {
            return new Block(queue, queue.broker().logGeneration(), offset - offset % SIZE);
        }
    }

    /** Notes that a reader wants a few messages of a block. Returns whether another has just wanted some, as in a fleet that returns. */
    public boolean isWantedAgain(Block block) {
        return wanted.asMap().put(block, true) != null;
    }

    /** The messages of a block, from memory or from one pull for all callers. Only a complete block is kept. */
    public CompletionStage<EncodedMessages> get(Block block, Supplier<CompletionStage<EncodedMessages>> pull) {
        EncodedMessages known = pulled.getIfPresent(block);
        if (known != null) {
            return CompletableFuture.completedStage(known);
        }
        return running.join(block, pull, messages -> {
            if (messages.size() == SIZE) {
                pulled.put(block, messages);
            }
        });
    }
}
