// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.bench.hosts.History.Check;
import org.apache.rocketmq.mqtt.bench.hosts.History.Message;
import org.apache.rocketmq.mqtt.bench.hosts.History.Probe;
import org.apache.rocketmq.mqtt.bench.hosts.History.Visit;

/**
 * Notes what the clients see, and cuts it into one {@link History} for each fault. It keeps all visits and messages of the run,
 * so that a late copy is still recognized. Safe for any thread.
 */
final class Recorder {
    private static final int GOOD_IN_A_ROW = 3;

    private final DoubleSupplier clock;
    private final List<Visit> visits = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private final Map<Integer, Integer> latestVisits = new HashMap<>();
    private final Map<Integer, Double> latestDisconnects = new HashMap<>();

    // valid until the next history is taken
    private final SortedSet<Integer> changedVisits = new TreeSet<>();
    private final SortedSet<Integer> changedMessages = new TreeSet<>();
    private final List<Probe> probes = new ArrayList<>();
    private final List<Check> checks = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** @param clock seconds since the start of the run */
    Recorder(DoubleSupplier clock) {
        this.clock = clock;
    }

    double now() {
        return clock.getAsDouble();
    }

    synchronized void add(Probe probe) {
        probes.add(probe);
    }

    synchronized void add(Check check) {
        checks.add(check);
    }

    synchronized void violated(String how) {
        violations.add(how);
    }

    /** @return the number of the visit */
    synchronized int connecting(int device, int node) {
        int number = visits.size();
        visits.add(new Visit(device, node, now(), NEVER, NEVER, "", NEVER));
        latestVisits.put(device, number);
        changedVisits.add(number);
        return number;
    }

    synchronized void accepted(int number) {
        change(number, now(), NEVER, "", visits.get(number).will());
    }

    /** @param loss empty if the device wanted the end */
    synchronized void ended(int number, String loss) {
        Visit visit = visits.get(number);
        change(number, visit.accepted(), now(), loss, visit.will());
        if (visits.get(number).wasDisconnected()) {
            latestDisconnects.put(visit.node(), now());
        }
    }

    synchronized void willArrived(int number) {
        Visit visit = visits.get(number);
        change(number, visit.accepted(), visit.ended(), visit.loss(), Math.min(visit.will(), now()));
    }

    private void change(int number, double accepted, double ended, String loss, double will) {
        Visit old = visits.get(number);
        visits.set(number, new Visit(old.device(), old.node(), old.begun(), accepted, ended, loss, will));
        changedVisits.add(number);
    }

    /** @return the number of the message */
    synchronized int made(int source, int target, int qos) {
        messages.add(new Message(source, target, qos, now(), NEVER, List.of()));
        changedMessages.add(messages.size() - 1);
        return messages.size() - 1;
    }

    synchronized void acknowledged(int number) {
        change(number, now(), messages.get(number).arrivals());
    }

    /** A send of the service has failed, so the message may arrive or not. */
    synchronized void withdrawn(int number) {
        changedMessages.remove(number);
    }

    synchronized void arrived(int number, int device) {
        Message message = messages.get(number);
        if (message.target() != device) {
            violated("a message arrived at a device that it was not for");
            return;
        }
        List<Double> arrivals = new ArrayList<>(message.arrivals());
        arrivals.add(now());
        change(number, message.acknowledged(), arrivals);
    }

    private void change(int number, double acknowledged, List<Double> arrivals) {
        Message old = messages.get(number);
        messages.set(number, new Message(old.source(), old.target(), old.qos(), old.made(), acknowledged, arrivals));
        changedMessages.add(number);
    }

    /** When a node last disconnected a device; minus infinity if it never has. */
    synchronized double latestDisconnect(int node) {
        return latestDisconnects.getOrDefault(node, -NEVER);
    }

    synchronized boolean hasSeenAWill() {
        return visits.stream().anyMatch(visit -> visit.will() != NEVER);
    }

    /** Whether all messages that were made before this time are acknowledged and have arrived. */
    synchronized boolean areMessagesDone(double before) {
        return recentMessages().stream().allMatch(message -> message.made() >= before || message.done() != NEVER);
    }

    private List<Message> recentMessages() {
        return changedMessages.stream()
                .map(messages::get)
                .filter(message -> message.source() != History.SERVICE
                        || message.acknowledged() != NEVER
                        || message.arrivals().isEmpty())
                .toList();
    }

    /** Whether, since this time, the last three probes of each node were good, and its last three checks named no problem. */
    synchronized boolean areNodesWell(double since) {
        return Roles.NODES.stream()
                .allMatch(node -> endsWell(probes, one -> one.node() == node && one.begun() > since, Probe::isGood)
                        && endsWell(checks, one -> one.node() == node && one.at() > since, Check::namesNoProblem));
    }

    private static <T> boolean endsWell(List<T> all, Predicate<T> counts, Predicate<T> isGood) {
        List<T> counted = all.stream().filter(counts).toList();
        return counted.size() >= GOOD_IN_A_ROW
                && counted.stream().skip(counted.size() - GOOD_IN_A_ROW).allMatch(isGood);
    }

    /**
     * The history up to now. The next one has only what happens or changes from now on.
     *
     * @param begun like {@code healed}, a time of the clock
     */
    synchronized History take(HostFault fault, Roles roles, double begun, double healed) {
        History history = new History(
                fault,
                roles,
                healed - begun,
                now() - begun,
                probes.stream()
                        .map(one -> new Probe(one.node(), one.begun() - begun, one.ended() - begun, one.step()))
                        .sorted(Comparator.comparingDouble(Probe::begun))
                        .toList(),
                checks.stream()
                        .map(one -> new Check(one.node(), one.at() - begun, one.status(), one.text()))
                        .sorted(Comparator.comparingDouble(Check::at))
                        .toList(),
                changedVisits.stream().map(one -> since(begun, visits.get(one))).toList(),
                recentMessages().stream().map(one -> since(begun, one)).toList(),
                List.copyOf(violations));
        changedVisits.clear();
        changedVisits.addAll(latestVisits.values());
        changedMessages.clear();
        probes.clear();
        checks.clear();
        violations.clear();
        return history;
    }

    private static Visit since(double zero, Visit visit) {
        return new Visit(
                visit.device(),
                visit.node(),
                visit.begun() - zero,
                visit.accepted() - zero,
                visit.ended() - zero,
                visit.loss(),
                visit.will() - zero);
    }

    private static Message since(double zero, Message message) {
        return new Message(
                message.source(),
                message.target(),
                message.qos(),
                message.made() - zero,
                message.acknowledged() - zero,
                message.arrivals().stream().map(at -> at - zero).toList());
    }
}
