// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.meters;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.launcher.release.Build;

/**
 * Metrics in the format of Prometheus, with those of the JVM. The counter {@code mqtt_publish_in} is
 * {@code mqtt_publish_in_total} there, and the timer {@code mqtt_store_latency} is the histogram
 * {@code mqtt_store_latency_seconds}. Safe for any thread.
 */
public final class PrometheusMeters implements Meters, AutoCloseable {

    /** The same buckets for all histograms: 1, 2.5 and 5 times each power of ten, from 100 µs to 10 s. */
    private static final Duration[] BUCKETS = LongStream.of(100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000)
            .flatMap(micros -> LongStream.of(micros, micros * 5 / 2, micros * 5))
            .limit(16)
            .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
            .toArray(Duration[]::new);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final Properties descriptions = descriptions();

    public PrometheusMeters() {
        gc.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        Build build = Build.read();
        gauge("mqtt_version", () -> 1, "version", build.version(), "build", build.id());
    }

    private static Properties descriptions() {
        Properties texts = new Properties();
        try (InputStream file = PrometheusMeters.class.getResourceAsStream("metrics.properties")) {
            texts.load(Objects.requireNonNull(file, "metrics.properties"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return texts;
    }

    private String description(String name) {
        return descriptions.getProperty(name, "");
    }

    public String scrape() {
        return registry.scrape();
    }

    /** The totals of the gateway's own counters by their name in {@code /metrics}, without their tags. */
    public Map<String, Double> totals() {
        Map<String, Double> totals = new TreeMap<>();
        registry.forEachMeter(meter -> {
            String name = meter.getId().getName();
            if (name.startsWith("mqtt_") && meter instanceof io.micrometer.core.instrument.Counter counter) {
                totals.merge(name + "_total", counter.count(), Double::sum);
            }
        });
        return totals;
    }

    @Override
    public Counter counter(String name, String... tags) {
        return io.micrometer.core.instrument.Counter.builder(name)
                .description(description(name))
                .tags(tags)
                .register(registry)::increment;
    }

    @Override
    public Timer timer(String name, String... tags) {
        io.micrometer.core.instrument.Timer timer = io.micrometer.core.instrument.Timer.builder(name)
                .description(description(name))
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Replaces an earlier gauge with the same name and tags. */
    @Override
    public void gauge(String name, LongSupplier value, String... tags) {
        registry.find(name).tags(tags).gauges().stream()
                .filter(gauge -> Tags.of(gauge.getId().getTags()).equals(Tags.of(tags)))
                .forEach(registry::remove);
        Gauge.builder(name, value, LongSupplier::getAsLong)
                .description(description(name))
                .strongReference(true)
                .tags(tags)
                .register(registry);
    }

    /** Removes the meters that have these tags. */
    public void removeAll(String... tags) {
        Search.in(registry).tags(tags).meters().forEach(registry::remove);
    }

    /** The value of a counter or gauge, added up over its labels; 0 if there is none. */
    public long sum(String name) {
        return sum(registry.find(name));
    }

    /** The same for one value of a label. */
    public long sum(String name, String label, String value) {
        return sum(registry.find(name).tag(label, value));
    }

    private static long sum(Search wanted) {
        return (long) wanted.meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
    }

    /** The total time that a timer has recorded. {@link #sum} returns how many times it has recorded. */
    public double totalMillis(String name) {
        return registry.find(name).timers().stream()
                .mapToDouble(timer -> timer.totalTime(TimeUnit.MILLISECONDS))
                .sum();
    }

    @Override
    public void close() {
        gc.close();
        registry.close();
    }
}
