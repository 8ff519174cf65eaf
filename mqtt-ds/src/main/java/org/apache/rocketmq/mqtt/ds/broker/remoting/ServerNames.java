// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.model.Network;

/**
 * Looks up the names of name servers and brokers on the threads {@code mqtt-rocketmq-names}, so that a slow DNS stops no
 * event loop. Each name takes one thread at most, and has one entry. Thread-safe.
 */
final class ServerNames implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int MAX_WAITING = 1_024;

    private final HostName.Resolver resolver;
    private final ExecutorService threads;
    private final Map<String, Lookup> latest = new HashMap<>(); // guarded by this

    private record Lookup(HostName name, CompletableFuture<List<InetAddress>> addresses) {}

    ServerNames(Host host, HostName.Resolver resolver) {
        this.resolver = resolver;
        this.threads = host.newPool("mqtt-rocketmq-names", THREADS, MAX_WAITING);
    }

    /** The present address. Fails with an {@link UnknownHostException} if there is none. */
    CompletionStage<InetAddress> addressOf(String host) {
        InetAddress literal = host.contains("%") ? null : Network.addressOf(host); // that method drops a zone
        if (literal != null) {
            return CompletableFuture.completedStage(literal);
        }
        try {
            return lookUp(host)
                    .thenCompose(found -> found.isEmpty()
                            ? CompletableFuture.failedStage(new UnknownHostException(host + " has no address"))
                            : CompletableFuture.completedStage(found.get(0)));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private synchronized CompletableFuture<List<InetAddress>> lookUp(String host) {
        Lookup lookup = latest.get(host);
        if (lookup == null || lookup.addresses().isDone()) {
            HostName name = lookup == null ? new HostName("RocketMQ server", host, resolver) : lookup.name();
            lookup = new Lookup(name, CompletableFuture.supplyAsync(name::lookUp, threads));
            latest.put(host, lookup);
        }
        return lookup.addresses();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
