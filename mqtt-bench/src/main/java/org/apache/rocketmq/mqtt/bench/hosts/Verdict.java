// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Whether the cluster has kept its promises under one fault, and the figures. {@link Judge} fills it in. */
final class Verdict {

    /** Each promise has a name, with which its findings begin. */
    enum Promise {
        /** The healthy nodes accept, subscribe and deliver again within the limit of the fault, and keep doing so. */
        SERVICE,
        /** Their devices are not disconnected, and no message between them or from the service waits longer. */
        HEALTHY_DEVICES,
        /** The devices of the sick node are served as well, or closed within 25 s. */
        SICK_DEVICES,
        /** No will is published while its connection to a healthy node stands. */
        WILLS,
        /** Nothing is lost, reordered, or twice at QoS 2. */
        MESSAGES,
        /** No node is ready but useless, and all is well after the fault. */
        RECOVERY,
        /** The operator reads which host is sick, and why. */
        DIAGNOSIS
    }

    record Finding(Promise promise, String text) {
        @Override
        public String toString() {
            return promise.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + text;
        }
    }

    private final List<Finding> findings = new ArrayList<>();
    private final Map<String, Object> figures = new LinkedHashMap<>();

    List<Finding> findings() {
        return List.copyOf(findings);
    }

    /** By their names, which are the same for all faults. docs/internals/measuring.md explains them. */
    Map<String, Object> figures() {
        return figures;
    }

    void find(Promise promise, String text) {
        findings.add(new Finding(promise, text));
    }

    /** One finding for all cases, with the first as an example; none if there is no case. */
    void findAll(Promise promise, List<?> cases, String what) {
        if (!cases.isEmpty()) {
            find(promise, cases.size() + " " + what + ", such as " + Timeline.rounded(cases.get(0)));
        }
    }

    void figure(String name, Object value) {
        figures.put(name, value);
    }

    /** An infinite time is one of something that did not happen. */
    void seconds(String name, double value) {
        figure(name, Double.isFinite(value) ? Math.round(value * 10) / 10.0 : "-");
    }
}
