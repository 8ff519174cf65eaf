// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Adds the rules of a fleet to a {@link DeliveryChecker}: a gap is a finding at once, and each repeat needs a lost
 * acknowledgement. Safe for any thread.
 */
final class MessageChecker {
    static final String BACKEND = "backend";
    static final String GAP = "messages arrived before an earlier one";
    static final String REPEATED = "acknowledged messages came again";
    static final String LOST = "messages lost";
    static final String FOREIGN = "messages at a wrong receiver";
    static final String UNACKNOWLEDGED = "messages that the server did not acknowledge";

    /** An older message that has not reached a connected device is lost. */
    private static final long ON_THEIR_WAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Flow(String device, String topic, int qos) {}

    private record Subscription(String receiver, int flow) {}

    private record Delivery(String receiver, Stamp message) {}

    private final int run;
    private final History history;
    private final DeliveryChecker deliveries = new DeliveryChecker();
    private final List<Flow> flows = new ArrayList<>();
    private final Map<String, DeliveryChecker.Receiver> receivers = new HashMap<>();
    private final Map<Subscription, Long> nextSequences = new HashMap<>();
    private final Map<Delivery, Integer> allowedRepeats = new HashMap<>();
    private final Map<Stamp, Integer> resends = new HashMap<>();
    private final Set<Publish> unacknowledged = new HashSet<>();

    MessageChecker(int run, History history) {
        this.run = run;
        this.history = history;
    }

    /** @param device in whose history the messages to this topic are */
    synchronized int addFlow(String device, String topic, int qos) {
        flows.add(new Flow(device, topic, qos));
        return deliveries.addFlow(qos, true);
    }

    /** All messages of the flow must reach this device, or the {@link #BACKEND}. */
    synchronized void expect(String name, int flow) {
        DeliveryChecker.Receiver receiver = receivers.computeIfAbsent(name, _ -> deliveries.addReceiver(name, false));
        receiver.expectAll(flow, flows.get(flow).qos);
        nextSequences.put(new Subscription(name, flow), 0L);
    }

    synchronized Publish next(int flow, int bytes, boolean retain) {
        long now = System.nanoTime();
        Flow one = flows.get(flow);
        Stamp stamp = new Stamp(run, flow, deliveries.next(flow, now), now);
        Publish message = new Publish(one.topic, one.qos, retain, stamp, bytes).withRandomPayload();
        unacknowledged.add(message);
        history.event(one.device, "published " + name(flow, stamp.sequence()));
        return message;
    }

    synchronized void acknowledged(Publish message) {
        Stamp stamp = message.stamp();
        unacknowledged.remove(message);
        deliveries.acknowledged(stamp.flow(), stamp.sequence());
        history.event(flows.get(stamp.flow()).device, "stored " + name(stamp.flow(), stamp.sequence()));
    }

    /** An acknowledgement may be lost, so a message of QoS 1 may arrive once more. */
    synchronized void allowRepeat(String receiver, Stamp message) {
        allowedRepeats.merge(new Delivery(receiver, message), 1, Integer::sum);
    }

    /** Its publisher sends it again, so a message of QoS 1 may arrive once more at each receiver. */
    synchronized void resent(Stamp message) {
        resends.merge(message, 1, Integer::sum);
    }

    /** @return whether a message of QoS 1 may arrive once more. That uses the permission up */
    synchronized boolean takeRepeat(String receiver, Stamp message) {
        int left = allowedRepeats.merge(new Delivery(receiver, message), -1, Integer::sum);
        return left + resends.getOrDefault(message, 0) >= 0;
    }

    /** A crash has ended a clean session, together with the messages that were on their way to it. */
    synchronized void sessionEnded(String name, long nowNanos) {
        Objects.requireNonNull(receivers.get(name)).excuse(nowNanos - ON_THEIR_WAY_NANOS);
    }

    /** @return whether the message is new to its receiver */
    synchronized boolean arrived(String receiver, Stamp stamp, int qos, boolean dup) {
        Subscription subscription = new Subscription(receiver, stamp.flow());
        Long expected = nextSequences.get(subscription);
        if (expected == null) {
            history.finding(receiver, FOREIGN, stamp.toString());
            return false;
        }
        String device = device(receiver, stamp.flow());
        String name = name(stamp.flow(), stamp.sequence());
        history.event(device, "arrived " + name + (dup ? " with DUP" : ""));
        DeliveryChecker.Receiver checked = Objects.requireNonNull(receivers.get(receiver));
        if (stamp.sequence() > checked.nextDue(stamp.flow(), expected)) {
            history.finding(device, GAP, name + " (expected: #" + expected + ")");
        }
        nextSequences.put(subscription, Math.max(expected, stamp.sequence() + 1));
        boolean first = checked.arrived(stamp.flow(), stamp.sequence(), qos, dup);
        if (!first && (qos != 1 || !takeRepeat(receiver, stamp))) {
            history.finding(device, REPEATED, name);
        }
        return first;
    }

    /** Messages that are not yet acknowledged or delivered. */
    long outstanding() {
        return deliveries.unacknowledged() + deliveries.undelivered(1);
    }

    /** Only when no more messages are on their way. */
    synchronized void describe(Report report) {
        for (DeliveryChecker.Violation one : deliveries.violations()) {
            if (one.what().equals("missing")) {
                history.finding(device(one.receiver(), one.flow()), LOST, name(one.flow(), one.sequence()));
            }
        }
        for (Publish message : unacknowledged) {
            Stamp stamp = message.stamp();
            history.finding(flows.get(stamp.flow()).device, UNACKNOWLEDGED, name(stamp.flow(), stamp.sequence()));
        }
        deliveries.describe(report);
    }

    private String device(String receiver, int flow) {
        return receiver.equals(BACKEND) ? flows.get(flow).device : receiver;
    }

    private String name(int flow, long sequence) {
        return flows.get(flow).topic + " #" + sequence;
    }
}
