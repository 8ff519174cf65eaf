// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.util.List;

/**
 * What the clients saw before, during and after one fault. Times are seconds since the fault began, and {@link #NEVER} for what
 * has not happened. Each list is in the order of its first time.
 *
 * @param healed when the fault ended
 * @param ended when the recording ended: all was well, or the runner had waited long enough
 * @param violations of MQTT, and lost sessions
 */
record History(
        HostFault fault,
        Roles roles,
        double healed,
        double ended,
        List<Probe> probes,
        List<Check> checks,
        List<Visit> visits,
        List<Message> messages,
        List<String> violations) {

    static final double NEVER = Double.POSITIVE_INFINITY;

    /** In place of the device that publishes a message. */
    static final int SERVICE = -1;

    /** What a probe waited for when it ended. */
    enum Step {
        CONNECT,
        SUBSCRIBE,
        PUBLISH,
        MESSAGE,
        DONE
    }

    /** A new client that connects to a node, subscribes, publishes, and waits for its own message. */
    record Probe(int node, double begun, double ended, Step step) {
        boolean isGood() {
            return step == Step.DONE;
        }
    }

    /**
     * A request for {@code /readyz}.
     *
     * @param status 0 without an answer
     */
    record Check(int node, double at, int status, String text) {
        boolean isReady() {
            return status == 200;
        }

        boolean namesNoProblem() {
            return isReady() && text.equals("ready");
        }
    }

    /**
     * One attempt of a device to connect, and the connection if the node has accepted it.
     *
     * @param loss why it ended against the wish of the device; otherwise empty
     * @param will when its will first reached a subscriber
     */
    record Visit(int device, int node, double begun, double accepted, double ended, String loss, double will) {
        boolean wasAccepted() {
            return accepted != NEVER;
        }

        boolean wasDisconnected() {
            return wasAccepted() && !loss.isEmpty();
        }
    }

    /**
     * A message of a device or of the service to one device.
     *
     * @param made when the application of its source had it; a device keeps it until it has a connection
     */
    record Message(int source, int target, int qos, double made, double acknowledged, List<Double> arrivals) {
        double arrived() {
            return arrivals.isEmpty() ? NEVER : arrivals.get(0);
        }

        /** Until then, its source or its target waits for it. */
        double done() {
            return Math.max(acknowledged, arrived());
        }
    }

    List<Probe> probesOf(int node) {
        return probes.stream().filter(probe -> probe.node == node).toList();
    }

    List<Check> checksOf(int node) {
        return checks.stream().filter(check -> check.node == node).toList();
    }
}
