// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.reports;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.junit.jupiter.api.Test;

final class FrontReportTest implements FrontLinks {
    private List<Linked> linked = List.of(new Linked(new FrontProcess("north", "2.0", 1), "192.0.2.5", 2, 7));
    private Runnable changed = () -> {};

    @Override
    public Survey survey() {
        return new Survey(false, Long.MAX_VALUE, linked, List.of());
    }

    @Override
    public void onChange(Runnable listener) {
        changed = listener;
    }

    @Override
    public void acceptPlainWhile(BooleanSupplier isAllowed) {}

    @Test
    void metricsAndStatusFollowAFrontUntilItIsForgotten() {
        InMemoryCluster.Member member = new InMemoryCluster().join("one");
        FrontWatch watch = new FrontWatch(
                new GatewayCalls(member, member, Runnable::run, Host.system()),
                new InMemoryMetadata(new InMemoryRoutes()));
        watch.follow(this);
        try (PrometheusMeters meters = new PrometheusMeters()) {
            FrontReport report = new FrontReport(watch, meters);
            report.update();
            assertThat(report.lines()).containsExactly("front north running connections=7 links=2 version 2.0");
            assertThat(meters.scrape())
                    .contains("mqtt_front_up{front=\"north\",version=\"2.0\"} 1", "mqtt_fronts_missing 0");

            linked = List.of();
            changed.run();
            report.update();
            assertThat(report.lines()).anyMatch(line -> line.startsWith("WARN front north crashed"));
            assertThat(meters.scrape())
                    .contains("mqtt_front_up{front=\"north\",version=\"2.0\"} 0", "mqtt_fronts_missing 1");

            watch.forget("north").toCompletableFuture().join();
            report.update();
            assertThat(meters.scrape()).doesNotContain("north");
        }
    }
}
