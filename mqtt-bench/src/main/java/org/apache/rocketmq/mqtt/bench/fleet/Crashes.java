// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Knows which connections the kill of a node has hit, and allows the repeats that docs/reference/reliability.md allows for
 * them. Safe for any thread; it keeps the deliveries of the last second.
 */
final class Crashes {
    /** A session stores its progress within {@code commitIntervalMs}; the write takes some time too. */
    private static final long UNSTORED_NANOS = TimeUnit.MILLISECONDS.toNanos(1_100);

    private record Delivery(String receiver, Stamp message, long nanos) {}

    private static final class Node {
        final Deque<Delivery> recent = new ArrayDeque<>();
        int kills;
        int deaths;
        int returns;
    }

    /** One attempt to connect to a node. */
    final class Link {
        private final Node node;
        private final int earlierDeaths;
        private final boolean foundNodeAway;

        private Link(Node node) {
            this.node = node;
            earlierDeaths = node.deaths;
            foundNodeAway = node.returns < node.kills;
        }

        /** Whether its process is being killed, or is dead. */
        boolean isHit() {
            synchronized (Crashes.this) {
                return node.kills > earlierDeaths;
            }
        }

        /** Whether a crash explains that it gets no CONNACK. */
        boolean mayFail() {
            return foundNodeAway || isHit();
        }

        /** A persistent session has got a message. A crash can lose the acknowledgement. */
        void delivered(String receiver, Stamp message, long nowNanos) {
            synchronized (Crashes.this) {
                if (isHit()) {
                    messages.allowRepeat(receiver, message);
                } else {
                    forgetStored(node, nowNanos);
                    node.recent.add(new Delivery(receiver, message, nowNanos));
                }
            }
        }
    }

    private final MessageChecker messages;
    private final Map<Integer, Node> nodes = new HashMap<>();

    Crashes(MessageChecker messages) {
        this.messages = messages;
    }

    synchronized Link linkTo(int node) {
        return new Link(node(node));
    }

    /** Before the signal is sent. */
    synchronized void killBegins(int number, long nowNanos) {
        Node node = node(number);
        node.kills++;
        forgetStored(node, nowNanos);
        node.recent.forEach(one -> messages.allowRepeat(one.receiver, one.message));
        node.recent.clear();
    }

    synchronized void died(int node) {
        node(node).deaths++;
    }

    synchronized void returned(int node) {
        node(node).returns++;
    }

    private Node node(int number) {
        return nodes.computeIfAbsent(number, _ -> new Node());
    }

    private static void forgetStored(Node node, long nowNanos) {
        while (!node.recent.isEmpty() && nowNanos - node.recent.element().nanos > UNSTORED_NANOS) {
            node.recent.remove();
        }
    }
}
