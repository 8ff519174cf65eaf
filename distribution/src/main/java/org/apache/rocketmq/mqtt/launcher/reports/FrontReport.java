// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.reports;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch;
import org.apache.rocketmq.mqtt.api.cluster.Fronts;
import org.apache.rocketmq.mqtt.api.cluster.Fronts.Front;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;

/** Shows the fronts of the cluster in the metrics and on the page {@code /status} of a gateway. Safe for any thread. */
public final class FrontReport {
    private final FrontWatch watch;
    private final PrometheusMeters meters;

    // changed under the lock of this object
    private volatile Fronts shown = Fronts.NONE;
    private Set<Labels> registered = Set.of();

    private record Labels(String name, String version) {
        static Labels of(Front front) {
            return new Labels(front.name(), front.version() == null ? "unknown" : front.version());
        }
    }

    public FrontReport(FrontWatch watch, PrometheusMeters meters) {
        this.watch = watch;
        this.meters = meters;
        meters.gauge("mqtt_fronts_missing", () -> shown.isMissing() ? 1 : 0);
    }

    /** To be called about once a second. */
    public synchronized void update() {
        watch.checkIfDue();
        Fronts next = watch.latest();
        Set<Labels> wanted = next.items().stream()
                .filter(front -> !front.state().equals(Fronts.UNKNOWN))
                .map(Labels::of)
                .collect(Collectors.toSet());
        // in this order, so that no scrape takes a front that has come or gone for a lost one
        registered.stream()
                .filter(labels -> !wanted.contains(labels))
                .forEach(labels -> meters.removeAll("front", labels.name, "version", labels.version));
        shown = next;
        wanted.stream().filter(labels -> !registered.contains(labels)).forEach(this::register);
        registered = wanted;
    }

    private void register(Labels of) {
        meters.gauge(
                "mqtt_front_up", () -> Math.min(1, sum(of, Front::links)), "front", of.name, "version", of.version);
        meters.gauge("mqtt_front_links", () -> sum(of, Front::links), "front", of.name, "version", of.version);
        meters.gauge("mqtt_front_clients", () -> sum(of, Front::connections), "front", of.name, "version", of.version);
    }

    private int sum(Labels of, ToIntFunction<Front> figure) {
        return shown.items().stream()
                .filter(front -> Labels.of(front).equals(of))
                .mapToInt(figure)
                .sum();
    }

    public List<String> lines() {
        Fronts now = watch.latest();
        List<String> lines = new ArrayList<>();
        now.items()
                .forEach(front -> lines.add("front " + front.name() + " " + front.state() + " connections="
                        + front.connections() + " links=" + front.links() + " version " + Labels.of(front).version));
        now.problems().forEach(each -> lines.add((each.severity().equals("error") ? "ERROR " : "WARN ") + each.text()));
        return lines;
    }
}
