// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.bench.hosts.History.Check;
import org.apache.rocketmq.mqtt.bench.hosts.History.Message;
import org.apache.rocketmq.mqtt.bench.hosts.History.Probe;
import org.apache.rocketmq.mqtt.bench.hosts.History.Step;
import org.apache.rocketmq.mqtt.bench.hosts.History.Visit;

/**
 * Writes a history for a test. It begins as one of a fault of 60 s that no client notices: node 1 leads, and the devices 1 to 3
 * are connected to the nodes with their numbers.
 */
final class Story {
    static final int LEADER = 1;
    static final int FOLLOWER = 2;
    static final int OTHER = 3;
    static final int HEALED = 60;
    static final int ENDED = 110;

    private final HostFault fault;
    private final Roles roles = new Roles(LEADER, FOLLOWER, OTHER);
    private final List<Probe> probes = new ArrayList<>();
    private final List<Check> checks = new ArrayList<>();
    private final List<Visit> visits = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private double healed = HEALED;

    Story(HostFault fault) {
        this.fault = fault;
        int sick = fault.maybeSick(roles).get(0);
        for (int node : Roles.NODES) {
            for (int second = -3; second < ENDED; second++) {
                probes.add(new Probe(node, second, second + 0.1, Step.DONE));
                checks.add(new Check(node, second, 200, "ready"));
            }
            visits.add(new Visit(node, node, -10, -9, NEVER, "", NEVER));
            says(node, 4, HEALED, 200, "ready, but metadata member h" + sick + ".test:8081" + fault.sign.words);
        }
        message(History.SERVICE, OTHER, 1, -2, -1.9, -1.8);
    }

    Story healedAt(double time) {
        healed = time;
        return this;
    }

    /** The probes fail that begin from one second up to, but not at, another. */
    Story fails(int node, int from, int to) {
        probes.replaceAll(probe -> probe.node() == node && probe.begun() >= from && probe.begun() < to
                ? new Probe(node, probe.begun(), probe.begun() + 3, Step.CONNECT)
                : probe);
        return this;
    }

    Story says(int node, int from, int to, int status, String text) {
        checks.replaceAll(check -> check.node() == node && check.at() >= from && check.at() < to
                ? new Check(node, check.at(), status, text)
                : check);
        return this;
    }

    /** The node neither serves nor claims to. */
    Story isOut(int node, int from, int to) {
        return fails(node, from, to).says(node, from, to, 503, "no metadata");
    }

    Story closes(int device, double time) {
        return change(device, old -> ended(old, time, "the server closed the connection"));
    }

    Story leaves(int device, double time) {
        return change(device, old -> ended(old, time, ""));
    }

    private static Visit ended(Visit old, double time, String loss) {
        return new Visit(old.device(), old.node(), old.begun(), old.accepted(), time, loss, old.will());
    }

    Story will(int device, double time) {
        return change(
                device,
                old -> new Visit(device, old.node(), old.begun(), old.accepted(), old.ended(), old.loss(), time));
    }

    /** The latest visit of a device. */
    private Story change(int device, UnaryOperator<Visit> change) {
        int latest = visits.stream().map(Visit::device).toList().lastIndexOf(device);
        visits.set(latest, change.apply(visits.get(latest)));
        return this;
    }

    Story connects(int device, int node, double time) {
        visits.add(new Visit(device, node, time, time + 0.1, NEVER, "", NEVER));
        return this;
    }

    Story isRefused(int device, int node, double time) {
        visits.add(new Visit(device, node, time, NEVER, time + 0.1, "refused with code 3", NEVER));
        return this;
    }

    Story message(int source, int target, int qos, double made, double acknowledged, double... arrivals) {
        messages.add(new Message(
                source,
                target,
                qos,
                made,
                acknowledged,
                Arrays.stream(arrivals).boxed().toList()));
        return this;
    }

    Story withoutMessages() {
        messages.clear();
        return this;
    }

    Story violated(String how) {
        violations.add(how);
        return this;
    }

    History history() {
        visits.sort(Comparator.comparingDouble(Visit::begun));
        messages.sort(Comparator.comparingDouble(Message::made));
        return new History(fault, roles, healed, ENDED, probes, checks, visits, messages, violations);
    }
}
