// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.jspecify.annotations.Nullable;

/** Finds the forwards that fail or do not run. Unlike the list of forwards, it asks no broker. */
final class ForwardFailures {
    private final StoredForwards stored;
    private final Tenants tenants;
    private final Operation<NoDetails, Part> read;

    record Part(String gateway, List<Running> forwards) {}

    record Running(String name, @Nullable String problem) {}

    /** @param gateway null if none works on the forward */
    record Failure(String text, @Nullable String gateway) {}

    ForwardFailures(ApiPorts.Devices devices, GatewayCalls calls) {
        this.stored = devices.forwards();
        this.tenants = devices.ports().tenants();
        this.read = calls.define(
                "forwards.problems",
                NoDetails.class,
                Part.class,
                question -> devices.forwarding()
                        .get()
                        .running()
                        .thenApply(all -> new Part(
                                calls.nodes().self(),
                                all.stream()
                                        .map(each -> new Running(each.name(), each.problem()))
                                        .toList())));
    }

    /** Fails if the metadata does not answer. */
    CompletionStage<List<Failure>> find() {
        return stored.load()
                .thenCompose(all -> all.isEmpty()
                        ? CompletableFuture.completedStage(List.of())
                        : read.askLiving(new NoDetails())
                                .thenApply(answers -> all.stream()
                                        .filter(each -> tenants.isActive(each.tenant()))
                                        .flatMap(each -> failuresOf(each, answers).stream())
                                        .toList()));
    }

    private static List<Failure> failuresOf(Forward forward, Operation.Answers<Part> answers) {
        String subject = (forward.bridge() == null ? "forward " : "bridge ") + forward.name() + ": ";
        List<Failure> failures = new ArrayList<>();
        boolean mayRun = !answers.unreached().isEmpty();
        for (Part part : answers.answers()) {
            for (Running each : part.forwards) {
                mayRun |= each.name.equals(forward.name());
                if (each.name.equals(forward.name()) && each.problem != null) {
                    failures.add(new Failure(subject + each.problem, part.gateway));
                }
            }
        }
        return mayRun ? failures : List.of(new Failure(subject + "no gateway works on it", null));
    }
}
