// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.hosts.History.Message;
import org.apache.rocketmq.mqtt.bench.hosts.History.Visit;
import org.apache.rocketmq.mqtt.bench.hosts.Verdict.Promise;

/** Judges what the devices notice of a fault: lost connections, waiting messages and wills. */
final class DeviceChecker {
    private static final int CLOSE_SECONDS = 25;

    /** A connection was not served if it is closed while a message has waited this long for it. */
    private static final int OVERDUE_SECONDS = 3;

    private record Span(double from, double to) {}

    private final History history;
    private final int sick;
    private final Verdict verdict;
    private final List<Message> messages;
    private final int limit;
    private final Map<Integer, List<Visit>> visitsByDevice;

    DeviceChecker(History history, int sick, Verdict verdict) {
        this.history = history;
        this.sick = sick;
        this.verdict = verdict;
        // A cluster that has just started on busy cores is slow, which says nothing about the fault.
        this.messages =
                history.messages().stream().filter(one -> one.done() >= 0).toList();
        this.limit = history.fault().limitSeconds();
        this.visitsByDevice = history.visits().stream().collect(Collectors.groupingBy(Visit::device));
    }

    void checkHealthyNodes() {
        verdict.findAll(
                Promise.HEALTHY_DEVICES,
                history.visits().stream()
                        .filter(visit -> visit.node() != sick && visit.wasDisconnected())
                        .toList(),
                "devices were disconnected");
        double longest =
                messages.stream().mapToDouble(this::waitAtHealthyNodes).max().orElse(0);
        verdict.findAll(
                Promise.HEALTHY_DEVICES,
                messages.stream()
                        .filter(message -> waitAtHealthyNodes(message) > limit)
                        .toList(),
                "messages waited for more than " + limit + " s");
        verdict.seconds("wait_s", longest);
    }

    /**
     * Devices move while a message waits. So this is its whole way, without the times in which its target is at the sick node,
     * or its source is there and has not handed the message to a healthy node. {@link #checkSickNode} judges those times.
     */
    private double waitAtHealthyNodes(Message message) {
        List<Span> excused = new ArrayList<>(staysAtSickNode(message.target()));
        staysAtSickNode(message.source()).stream()
                .filter(stay -> stay.from <= message.acknowledged())
                .forEach(excused::add);
        excused.sort(Comparator.comparingDouble(Span::from));
        double end = Math.min(message.done(), history.ended());
        double wait = 0;
        double time = message.made();
        for (Span span : excused) {
            wait += Math.max(0, Math.min(span.from, end) - time);
            time = Math.max(time, span.to);
        }
        return wait + Math.max(0, end - time);
    }

    /** Each lasts from an attempt to connect there until the next attempt. */
    private List<Span> staysAtSickNode(int device) {
        List<Visit> visits = visitsByDevice.getOrDefault(device, List.of());
        List<Span> stays = new ArrayList<>();
        for (int i = 0; i < visits.size(); i++) {
            if (visits.get(i).node() == sick) {
                stays.add(new Span(
                        visits.get(i).begun(),
                        i + 1 < visits.size() ? visits.get(i + 1).begun() : NEVER));
            }
        }
        return stays;
    }

    void checkSickNode() {
        List<Visit> connections = history.visits().stream()
                .filter(visit -> visit.node() == sick && visit.wasAccepted())
                .toList();
        List<Visit> unserved = new ArrayList<>();
        double longest = -NEVER;
        for (Visit visit : connections) {
            if (visit.ended() > CLOSE_SECONDS) {
                double wait = longestWait(visit, false);
                if (wait > limit || (visit.wasDisconnected() && longestWait(visit, true) > OVERDUE_SECONDS)) {
                    unserved.add(visit);
                }
                longest = Math.max(longest, wait);
            }
        }
        verdict.findAll(
                Promise.SICK_DEVICES, unserved, "were neither served nor closed within " + CLOSE_SECONDS + " s");
        List<Visit> closed = connections.stream().filter(Visit::wasDisconnected).toList();
        verdict.seconds("sick_wait_s", longest);
        verdict.figure("closed", closed.size());
        verdict.seconds(
                "closed_s", closed.stream().mapToDouble(Visit::ended).max().orElse(NEVER));
        verdict.seconds(
                "back_s", closed.stream().mapToDouble(this::returned).max().orElse(NEVER));
    }

    /**
     * Of the messages to and from a device, while it had this connection.
     *
     * @param onlyAtTheEnd of those that still waited when the connection ended
     */
    private double longestWait(Visit visit, boolean onlyAtTheEnd) {
        double end = Math.min(visit.ended(), history.ended());
        double longest = 0;
        for (Message message : messages) {
            boolean isFromIt = message.source() == visit.device() && message.acknowledged() > visit.accepted();
            if (isFromIt || message.target() == visit.device()) {
                double done = isFromIt ? message.done() : message.arrived();
                if (!onlyAtTheEnd || done > end) {
                    longest = Math.max(longest, Math.min(done, end) - Math.max(message.made(), visit.accepted()));
                }
            }
        }
        return longest;
    }

    /** When the device of a closed connection had the next one. */
    private double returned(Visit closed) {
        return visitsByDevice.getOrDefault(closed.device(), List.of()).stream()
                .filter(visit -> visit.begun() > closed.begun())
                .mapToDouble(Visit::accepted)
                .min()
                .orElse(NEVER);
    }

    void checkWills() {
        List<Visit> withWill =
                history.visits().stream().filter(visit -> visit.will() != NEVER).toList();
        verdict.findAll(
                Promise.WILLS,
                withWill.stream()
                        .filter(visit -> visit.node() != sick && visit.wasAccepted() && visit.will() < visit.ended())
                        .toList(),
                "were published while their connection to a healthy node stood");
        verdict.figure(
                "wills", withWill.stream().filter(visit -> visit.will() >= 0).count());
    }
}
