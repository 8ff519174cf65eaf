// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * One Prometheus page (text format 0.0.4).
 *
 * @param values by name and labels
 * @param gauges names of the values that may also fall
 */
public record MetricsPage(Map<String, Double> values, Set<String> gauges) {
    public static final MetricsPage EMPTY = new MetricsPage(Map.of(), Set.of());
    private static final int TIMEOUT_MILLIS = 5_000;

    public static MetricsPage read(URI page) throws IOException {
        return parse(text(page));
    }

    /** The body of any page of a gateway or a metadata member. */
    public static String text(URI page) throws IOException {
        URLConnection connection = page.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public static MetricsPage parse(String text) {
        Map<String, Double> values = new TreeMap<>();
        Set<String> gauges = new HashSet<>();
        for (String line : text.split("\n", -1)) {
            int space = line.indexOf(' ', line.lastIndexOf('}') + 1);
            if (line.startsWith("# TYPE ") && line.endsWith(" gauge")) {
                gauges.add(line.split(" ", -1)[2]);
            } else if (!line.startsWith("#") && space > 0) {
                String value = line.substring(space + 1).split(" ", 2)[0];
                if (!value.contains("Inf") && !value.contains("NaN")) {
                    values.put(line.substring(0, space), Double.parseDouble(value));
                }
            }
        }
        return new MetricsPage(values, gauges);
    }

    /** The sums of the values of two servers. */
    MetricsPage plus(MetricsPage other) {
        Map<String, Double> sums = new TreeMap<>(values);
        other.values.forEach((name, value) -> sums.merge(name, value, Double::sum));
        Set<String> allGauges = new HashSet<>(gauges);
        allGauges.addAll(other.gauges);
        return new MetricsPage(sums, allGauges);
    }

    boolean has(String name) {
        return values.keySet().stream().anyMatch(key -> key.startsWith(name));
    }

    /** The sum of all values of a name that have a label; 0 if there are none. */
    public double sum(String name, String label) {
        return values.entrySet().stream()
                .filter(value ->
                        value.getKey().startsWith(name) && value.getKey().contains(label))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    /** @throws IOException if the page has no value with this name and no labels */
    public long count(String name) throws IOException {
        Double value = values.get(name);
        if (value == null) {
            throw new IOException("the metric " + name + " is missing");
        }
        return value.longValue();
    }

    /** How much the counters grew whose names contain the pattern. */
    public Map<String, Double> grownSince(MetricsPage before, Pattern filter) {
        Map<String, Double> grown = new TreeMap<>();
        values.forEach((name, value) -> {
            double by = value - before.values.getOrDefault(name, 0.0);
            String plainName = name.split("\\{", 2)[0];
            if (by != 0
                    && filter.matcher(name).find()
                    && !gauges.contains(plainName)
                    && !plainName.endsWith("_bucket")) {
                grown.put(name, by);
            }
        });
        return grown;
    }
}
