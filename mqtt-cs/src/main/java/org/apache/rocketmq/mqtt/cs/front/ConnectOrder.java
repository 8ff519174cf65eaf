// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.cs.codec.ClientIdReader;
import org.jspecify.annotations.Nullable;

/**
 * Lets the attempts of a client reach the gateways one after another. Otherwise a slow gateway could handle an attempt
 * that the client has given up after its next one, and take that connection over. Thread-safe.
 */
final class ConnectOrder {
    /** The key includes the address, so that another host cannot delay a client by sending its ID. */
    private record Client(String address, String id) {}

    /** Each completes when all attempts of its client so far have ended. */
    private final Map<Client, CompletableFuture<Boolean>> attempts = new ConcurrentHashMap<>();

    /**
     * Returns the end of the client's earlier attempts, with true if one was answered; null if there are none.
     *
     * @param ended completes when a gateway has answered this attempt (true), or will no longer handle it
     */
    @Nullable
    CompletableFuture<Boolean> add(String address, ByteBuf firstBytes, CompletableFuture<Boolean> ended) {
        String id = ClientIdReader.read(firstBytes);
        if (id.isEmpty()) {
            return null;
        }
        Client client = new Client(address, id);
        CompletableFuture<Boolean> earlier;
        CompletableFuture<Boolean> all;
        synchronized (this) {
            earlier = attempts.get(client);
            all = earlier == null ? ended : earlier.thenCombine(ended, Boolean::logicalOr);
            attempts.put(client, all);
        }
        CompletableFuture<Void> _ = all.thenRun(() -> attempts.remove(client, all));
        return earlier;
    }
}
