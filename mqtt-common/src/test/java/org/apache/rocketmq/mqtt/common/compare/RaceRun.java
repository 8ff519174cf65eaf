// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The clients and random choices of one race on one server or cluster. One thread owns it. */
final class RaceRun implements AutoCloseable {

    private final List<InetSocketAddress> nodes;
    private final SplittableRandom random;
    private final String id = UUID.randomUUID().toString();
    private final List<ScriptClient> clients = new ArrayList<>();
    private final List<String> choices = new ArrayList<>();

    /** No other run uses this topic, or those below it. */
    final String topic = "compare-one/" + id;

    /** The same in another RocketMQ topic. */
    final String otherTopic = "compare-two/" + id;

    /** The work of one client. It makes no random choices, so that the seed decides them all. */
    interface Task {
        void run() throws IOException;
    }

    RaceRun(List<InetSocketAddress> nodes, long seed) {
        this.nodes = nodes;
        this.random = new SplittableRandom(seed);
    }

    /** Includes both bounds. */
    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    /** A choice that the report of a failure names. */
    int choose(String name, int least, int most) {
        int value = between(least, most);
        choices.add(name + "=" + value);
        return value;
    }

    boolean choose(String name) {
        return choose(name, 0, 1) == 1;
    }

    String choices() {
        return String.join(" ", choices);
    }

    /** A new client name, which ends with a random MQTT version. */
    String name(String role) {
        return role + clients.size() + (random.nextBoolean() ? "-5" : "-3");
    }

    /** A client of a random node that is not connected yet. A name that ends with 5 speaks MQTT 5.0. */
    ScriptClient client(String name) {
        InetSocketAddress node = nodes.get(Math.floorMod(random.nextInt(), nodes.size()));
        ScriptClient client = new ScriptClient(node, id + name, name.endsWith("5"));
        clients.add(client);
        return client;
    }

    ScriptClient connect(String role) throws IOException {
        return client(name(role)).connect();
    }

    /** Runs each task in its own thread. Returns when all have ended, or throws the first failure. */
    static void together(List<Task> tasks) throws IOException {
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletionService<Task> ended = new ExecutorCompletionService<>(threads);
        try {
            for (Task task : tasks) {
                var _ = ended.submit(() -> {
                    task.run();
                    return task;
                });
            }
            for (int i = 0; i < tasks.size(); i++) {
                ended.take().get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public void close() throws IOException {
        for (ScriptClient client : clients) {
            client.close();
        }
    }
}
