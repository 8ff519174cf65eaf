// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.jspecify.annotations.Nullable;

/** Prints answers for people. */
record Printer(PrintStream out) {

    private static final String GAP = "  ";
    private static final String BOUND = "Bound";
    private static final int PAYLOAD_IN_TABLE = 60;

    /** A longer cell, such as a list of ciphers, shifts only the rest of its own line. */
    private static final int WIDEST_COLUMN = 80;

    /**
     * Prints a line for each item, with aligned columns. Omits columns without any value, unless there is no item.
     *
     * @param columns names of properties, such as {@code connection.address}; {@code value=connects} sets the heading
     */
    void table(JsonArray items, List<String> columns) {
        List<String> lines = new ArrayList<>(Collections.nCopies(items.size() + 1, ""));
        for (String column : columns) {
            List<String> cells = new ArrayList<>();
            boolean isEmpty = true;
            int named = column.indexOf('=');
            String property = named < 0 ? column : column.substring(0, named);
            String heading = column.substring(Math.max(named, column.lastIndexOf('.')) + 1);
            int width = heading.length();
            for (JsonElement item : items) {
                String cell = shortened(figure(item, property), property);
                cells.add(cell);
                isEmpty &= cell.isEmpty();
                width = cell.length() > WIDEST_COLUMN ? width : Math.max(width, cell.length());
            }
            if (!isEmpty || items.isEmpty() || columns.indexOf(column) == 0) {
                cells.add(0, heading);
                for (int i = 0; i < cells.size(); i++) {
                    lines.set(
                            i,
                            lines.get(i)
                                    + cells.get(i)
                                    + " "
                                            .repeat(Math.max(
                                                    0, width - cells.get(i).length()))
                                    + GAP);
                }
            }
        }
        lines.forEach(line -> out.println(line.stripTrailing()));
    }

    /** Writes a number with its bound, which another property has. */
    private static String figure(JsonElement item, String property) {
        String bound = text(find(item, property + BOUND));
        String value = text(find(item, property));
        if (bound.equals(Count.AT_LEAST)) {
            return ">=" + value;
        }
        return bound.equals(Count.AT_MOST) ? "<=" + value : value;
    }

    private static String shortened(String cell, String property) {
        return property.endsWith("payload") && cell.length() > PAYLOAD_IN_TABLE
                ? cell.substring(0, PAYLOAD_IN_TABLE) + "..."
                : cell;
    }

    /** @param column name of a property, or of a property of a property, separated by a dot */
    private static @Nullable JsonElement find(JsonElement item, String column) {
        JsonElement found = item;
        for (String name : column.split("\\.", -1)) {
            found = found instanceof JsonObject object ? object.get(name) : null;
        }
        return found;
    }

    private static String text(@Nullable JsonElement value) {
        if (value == null) {
            return "";
        }
        if (value instanceof JsonArray items) {
            return items.asList().stream().map(Printer::text).collect(Collectors.joining(", "));
        }
        return printable(value instanceof JsonPrimitive simple ? simple.getAsString() : value.toString());
    }

    /** Client ids and topics may contain sequences that control the terminal. */
    static String printable(String text) {
        return PlainText.of(text, '\uFFFD');
    }

    /** Prints a line for each property, and its own table for each list of objects. */
    void object(JsonObject object) {
        properties(object, "");
        for (Map.Entry<String, JsonElement> each : object.entrySet()) {
            if (each.getValue() instanceof JsonArray items
                    && !items.isEmpty()
                    && items.get(0) instanceof JsonObject first) {
                if (first.has("kind") && each.getKey().equals("findings")) {
                    findings(items);
                } else {
                    section(each.getKey(), items, columnsOf(items));
                }
            }
        }
    }

    /** Verdicts are sentences, which do not fit a table. Prints nothing for a gateway that has none. */
    void findings(@Nullable JsonElement findings) {
        if (findings instanceof JsonArray items) {
            out.println();
            for (JsonElement each : items) {
                out.println(text(find(each, "severity")) + ": " + text(find(each, "text")));
                if (find(each, "advice") != null) {
                    out.println(GAP + text(find(each, "advice")));
                }
            }
        }
    }

    /** Prints a table after an empty line and a title. */
    void section(String title, JsonArray items, List<String> columns) {
        out.println();
        out.println(title + ":");
        table(items, columns);
    }

    private void properties(JsonObject object, String prefix) {
        for (Map.Entry<String, JsonElement> each : object.entrySet()) {
            if (each.getKey().equals("counters") || each.getKey().endsWith(BOUND)) {
                continue; // they are for programs
            }
            if (each.getValue() instanceof JsonObject inner) {
                properties(inner, prefix + each.getKey() + ".");
            } else if (!(each.getValue() instanceof JsonArray items)) {
                String value =
                        object.has(each.getKey() + BOUND) ? figure(object, each.getKey()) : text(each.getValue());
                out.println(prefix + each.getKey() + ": " + value);
            } else if (!items.isEmpty() && !items.get(0).isJsonObject()) {
                out.println(prefix + each.getKey() + ": " + text(items));
            }
        }
    }

    private static List<String> columnsOf(JsonArray items) {
        List<String> columns = new ArrayList<>();
        for (JsonElement item : items) {
            for (Map.Entry<String, JsonElement> each : item.getAsJsonObject().entrySet()) {
                if (!columns.contains(each.getKey())
                        && !each.getKey().endsWith(BOUND)
                        && (each.getValue() instanceof JsonPrimitive
                                || each.getKey().equals("capabilities"))) {
                    columns.add(each.getKey());
                }
            }
        }
        return columns;
    }
}
