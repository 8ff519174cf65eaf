// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;

/**
 * An entry of a queue that a search wants. The messages of a reference are read only if it ends up on the page.
 *
 * @param position log position of the entry
 * @param bytes approximate size of the messages in memory
 * @param read returns the messages in their order
 */
record Hit(long storedAtMillis, long position, int messages, long bytes, Supplier<CompletionStage<List<Entry>>> read) {

    static Hit of(Entry entry) {
        return new Hit(
                entry.storedAtMillis(),
                entry.position(),
                1,
                entry.message().weight(),
                () -> CompletableFuture.completedStage(List.of(entry)));
    }
}
