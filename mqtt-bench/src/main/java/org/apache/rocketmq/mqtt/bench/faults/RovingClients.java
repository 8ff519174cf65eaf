// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/** All {@link RovingClient}s of a run. Safe for any thread. */
final class RovingClients {
    private static final int SETUP_SECONDS = 60;

    private final Scene scene;
    private final List<RovingClient> all = new CopyOnWriteArrayList<>();

    RovingClients(Scene scene) {
        this.scene = scene;
    }

    /** Connects a client, which begins at another gateway than the one before. */
    void add(RovingClient client) {
        all.add(client);
        client.connect(all.size() % scene.gateways.size());
    }

    /** Also waits until they are connected and have their subscriptions. */
    void addAndAwait(RovingClient... clients) {
        for (RovingClient client : clients) {
            add(client);
            if (!Pacer.await(SETUP_SECONDS, client::isReady)) {
                throw new IllegalStateException(client.name + " could not connect and subscribe: " + client.faults());
            }
        }
    }

    /** Those that are connected then get what they have not acknowledged. */
    void reconnect() {
        all.forEach(client -> client.mqtt.move(true));
    }

    void leave() {
        all.stream().map(client -> client.mqtt.disconnect()).toList().forEach(CompletableFuture::join);
    }

    List<String> faults() {
        return all.stream().flatMap(client -> client.faults().stream()).toList();
    }
}
