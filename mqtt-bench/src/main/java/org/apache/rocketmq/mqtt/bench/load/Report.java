// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;

/** What one run found: figures by section, tables, and the faults that make its exit code 1. */
public final class Report {
    private final String scenario;
    private final Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
    private final Map<String, List<Map<String, Object>>> tables = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    public Report(String scenario) {
        this.scenario = scenario;
    }

    /** @param value a String, Number or Boolean */
    public void put(String section, String name, Object value) {
        sections.computeIfAbsent(section, s -> new LinkedHashMap<>()).put(name, value);
    }

    /** All rows of a table have the same keys, which become its heading. */
    public void row(String table, Map<String, Object> row) {
        tables.computeIfAbsent(table, t -> new ArrayList<>()).add(row);
    }

    /** @param namesAndValues by turns */
    public void row(String table, Object... namesAndValues) {
        row(table, map(namesAndValues));
    }

    public void latency(String name, Latencies latencies) {
        row("latency", latencies.row("latency", name));
    }

    /** Something the reader should know that is no fault of the server. */
    public void note(String note) {
        notes.add(note);
    }

    public void fault(String fault) {
        faults.add(fault);
    }

    /** Adds the fault only if something was counted. */
    public void faultIf(long count, String what) {
        if (count > 0) {
            fault(count + " " + what);
        }
    }

    public List<String> faults() {
        return List.copyOf(faults);
    }

    /** @param row first cell of the row of a table; empty for a section, which has no rows */
    public double number(String tableOrSection, String row, String name) {
        return find(tableOrSection, row, name)
                .orElseThrow(() -> new IllegalArgumentException(
                        scenario + " has no figure " + String.join("/", tableOrSection, row, name)));
    }

    /** Like {@link #number}, for a figure that may be missing. */
    public OptionalDouble find(String tableOrSection, String row, String name) {
        Map<String, Object> values = row.isEmpty()
                ? sections.getOrDefault(tableOrSection, Map.of())
                : tables.getOrDefault(tableOrSection, List.of()).stream()
                        .filter(one -> row.equals(one.values().iterator().next()))
                        .findFirst()
                        .orElse(Map.of());
        return values.get(name) instanceof Number number
                ? OptionalDouble.of(number.doubleValue())
                : OptionalDouble.empty();
    }

    public boolean ok() {
        return faults.isEmpty();
    }

    public String text() {
        StringBuilder out = new StringBuilder(scenario).append('\n');
        tables.forEach((name, rows) -> {
            List<List<Object>> lines = new ArrayList<>();
            lines.add(new ArrayList<>(rows.get(0).keySet()));
            rows.forEach(row -> lines.add(new ArrayList<>(row.values())));
            out.append('\n').append(aligned(lines));
        });
        sections.forEach((name, values) -> {
            List<List<Object>> lines = new ArrayList<>();
            values.forEach((key, value) -> lines.add(List.of(key, value)));
            out.append('\n').append(name).append('\n').append(aligned(lines).indent(2));
        });
        out.append('\n');
        notes.forEach(note -> out.append("note: ").append(note).append('\n'));
        faults.forEach(fault -> out.append("FAULT: ").append(fault).append('\n'));
        return out.append(ok() ? "ok\n" : "failed\n").toString();
    }

    private static String aligned(List<List<Object>> lines) {
        int[] widths = new int[lines.get(0).size()];
        for (List<Object> line : lines) {
            for (int i = 0; i < line.size(); i++) {
                widths[i] = Math.max(widths[i], text(line.get(i)).length());
            }
        }
        StringBuilder out = new StringBuilder();
        for (List<Object> line : lines) {
            for (int i = 0; i < line.size(); i++) {
                String pattern = (i == 0 ? "%-" : "  %") + widths[i] + "s";
                out.append(String.format(Locale.ROOT, pattern, text(line.get(i))));
            }
            out.append('\n');
        }
        return out.toString();
    }

    private static String text(Object value) {
        return value instanceof Double number ? String.format(Locale.ROOT, "%.2f", number) : value.toString();
    }

    public String json() {
        Map<String, Object> all = map("scenario", scenario, "ok", ok());
        all.putAll(sections);
        all.putAll(tables);
        all.put("notes", notes);
        all.put("faults", faults);
        return json(all);
    }

    /** @param value maps, lists, strings, numbers and booleans */
    public static String json(Object value) {
        return RemotingSerializable.toJson(value, false);
    }

    /** @param namesAndValues by turns */
    public static Map<String, Object> map(Object... namesAndValues) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            map.put(namesAndValues[i].toString(), namesAndValues[i + 1]);
        }
        return map;
    }
}
