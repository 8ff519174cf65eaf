// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Lets many clients come and leave together. Each method waits for all of them, so no event loop may call it. */
public final class ClientFleet {

    private static final int PATIENCE_SECONDS = 60;

    private ClientFleet() {}

    public static void connect(List<? extends FleetClient<?>> clients, int atATime) {
        connect(clients, atATime, PATIENCE_SECONDS);
    }

    /**
     * Returns when all are ready. Few connect at a time, so that the accept queue of the server is not what is measured.
     *
     * @throws IllegalStateException if one gives up, or none has become ready for so many seconds
     */
    public static void connect(List<? extends FleetClient<?>> clients, int atATime, int quietSeconds) {
        BlockingQueue<FleetClient<?>> answers = new LinkedBlockingQueue<>();
        int begun = 0;
        try {
            for (int ready = 0; ready < clients.size(); ready++) {
                while (begun < clients.size() && begun - ready < atATime) {
                    FleetClient<?> next = clients.get(begun++);
                    next.onAnswer = () -> answers.add(next);
                    next.connect();
                }
                FleetClient<?> client = answers.poll(quietSeconds, TimeUnit.SECONDS);
                if (client == null) {
                    break;
                }
                requireReady(client);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while clients connect", e);
        }
        clients.forEach(ClientFleet::requireReady);
    }

    private static void requireReady(FleetClient<?> client) {
        if (!client.isReady()) {
            throw new IllegalStateException(client.id + " could not connect and subscribe: " + client.failure);
        }
    }

    public static void disconnect(List<? extends FleetClient<?>> clients) {
        clients.stream().map(FleetClient::disconnect).toList().forEach(CompletableFuture::join);
    }

    /** Closes the sockets without DISCONNECT. */
    public static void breakLinks(List<? extends FleetClient<MqttClient>> clients) {
        clients.forEach(client -> client.leaving = true);
        clients.stream().map(client -> client.mqtt().leave(false)).toList().forEach(CompletableFuture::join);
    }
}
