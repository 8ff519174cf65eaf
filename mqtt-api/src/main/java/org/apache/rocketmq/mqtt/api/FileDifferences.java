// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the files of users, rules and tokens that the live gateways use. Any thread. */
final class FileDifferences {
    private static final Logger LOG = LoggerFactory.getLogger(FileDifferences.class);

    private final Operation<NoDetails, Digests> digests;
    private final AtomicReference<List<String>> logged = new AtomicReference<>(List.of());

    record Digests(String gateway, Map<String, String> byKey) {}

    FileDifferences(AccessSource source, Tokens tokens, GatewayCalls calls) {
        digests = calls.define("access.files", NoDetails.class, Digests.class, request -> {
            Map<String, String> own = new HashMap<>(source.fileDigests());
            own.put("apiTokensFile", tokens.fileDigest());
            return CompletableFuture.completedStage(new Digests(calls.nodes().self(), own));
        });
    }

    /** Returns a warning for each file that differs, and logs the new ones. Never fails. */
    CompletionStage<List<String>> find() {
        return digests.askLiving(new NoDetails()).thenApply(answers -> {
            List<String> warnings = warnings(answers.answers());
            List<String> known = logged.getAndSet(warnings);
            warnings.stream().filter(text -> !known.contains(text)).forEach(text -> LOG.warn("{}", text));
            return warnings;
        });
    }

    private static List<String> warnings(List<Digests> all) {
        Map<String, Map<String, Set<String>>> gateways = new TreeMap<>();
        for (Digests each : all) {
            each.byKey.forEach((key, digest) -> gateways.computeIfAbsent(key, _ -> new HashMap<>())
                    .computeIfAbsent(digest, _ -> new TreeSet<>())
                    .add(each.gateway));
        }
        return gateways.entrySet().stream()
                .filter(file -> file.getValue().size() > 1)
                .map(
                        file -> file.getKey() + ": differs between the gateways "
                                + file.getValue().values().stream()
                                        .map(Object::toString)
                                        .sorted()
                                        .collect(Collectors.joining(" and "))
                                + " (expected: copies of one file, or its contents in the metadata; see docs/guides/access-in-a-cluster.md)")
                .toList();
    }
}
