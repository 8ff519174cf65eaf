// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.rocketmq.mqtt.bench.hosts.History.Check;

/**
 * Reads the pages of the nodes, and chooses nodes for devices by the checks of distribution/container/haproxy.cfg: two equal
 * answers of {@code /readyz} in a row take a node in or out. Safe for any thread.
 */
final class Balancer {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final Recorder recorder;
    private final Set<Integer> usable = new TreeSet<>();
    private final Map<Integer, Check> latest = new HashMap<>();

    Balancer(Recorder recorder) {
        this.recorder = recorder;
    }

    /** To be called each second. It does not wait for the answer. */
    void check(int node) {
        double at = recorder.now();
        CompletableFuture<?> _ = get(node, "/readyz", CHECK_TIMEOUT)
                .handle((answer, fault) -> fault == null
                        ? new Check(node, at, answer.statusCode(), answer.body().strip())
                        : new Check(node, at, 0, "no answer"))
                .thenAccept(this::checked);
    }

    private synchronized void checked(Check check) {
        recorder.add(check);
        Check previous = latest.put(check.node(), check);
        if (previous != null && previous.isReady() && check.isReady()) {
            usable.add(check.node());
        } else if (previous != null && !previous.isReady() && !check.isReady()) {
            usable.remove(check.node());
        }
    }

    /** A ready node, if possible another than the one that the device has left. If none is ready, any. */
    synchronized int choose(int left) {
        List<Integer> nodes = usable.isEmpty() ? Roles.NODES : List.copyOf(usable);
        List<Integer> others = nodes.stream().filter(node -> node != left).toList();
        List<Integer> choice = others.isEmpty() ? nodes : others;
        return choice.get(ThreadLocalRandom.current().nextInt(choice.size()));
    }

    synchronized boolean usesAllNodes() {
        return usable.containsAll(Roles.NODES);
    }

    /** The latest answers, for people. */
    synchronized String states() {
        return latest.values().stream()
                .map(check -> "h" + check.node() + ": " + check.text())
                .toList()
                .toString();
    }

    /** The page {@code /status}, or why there is none. */
    CompletableFuture<String> status(int node) {
        return get(node, "/status", STATUS_TIMEOUT)
                .handle((answer, fault) -> fault == null ? answer.body() : "h" + node + " does not answer: " + fault);
    }

    private CompletableFuture<HttpResponse<String>> get(int node, String path, Duration timeout) {
        URI page = URI.create("http://" + Sandbox.addressForClients(node) + ":9090" + path);
        return http.sendAsync(
                HttpRequest.newBuilder(page).timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
    }
}
