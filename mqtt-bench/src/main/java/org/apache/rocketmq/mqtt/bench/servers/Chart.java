// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/**
 * Draws the comparison as SVG, with a panel for each state. For each figure, each server has a point for the median and
 * a line from the lowest to the highest speed, in multiples of the first server.
 */
final class Chart {
    private static final List<String> COLOURS =
            List.of("#0969da", "#bf8700", "#8250df", "#1a7f37", "#cf222e", "#1b7c83", "#bf3989", "#57606a");
    private static final List<String> TICKS = List.of("0.01", "0.1", "1", "10", "100", "1000");
    private static final int NAMES = 500;
    private static final int DECADE = 50;
    private static final int PANEL = DECADE * TICKS.size();
    private static final int LEGEND_LINE = 16;
    private static final int STEP = 6;

    private final StringBuilder out = new StringBuilder();
    private final Results results;
    private final List<State> states;
    private final List<Column> columns;

    private Chart(Results results) {
        this.results = results;
        states = results.states();
        columns = results.columns();
    }

    static String of(Results results) {
        Chart chart = new Chart(results);
        chart.draw();
        return chart.out.toString();
    }

    private void draw() {
        List<Row> rows = results.rows().stream()
                .filter(row -> row.figure().isComparable())
                .toList();
        List<String> titles = rows.stream().map(Chart::title).distinct().toList();
        int top = 40 + LEGEND_LINE * columns.size();
        int line = STEP * Math.max(4, columns.size() + 1);
        int bottom = top + line * titles.size();
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>",
                NAMES + states.size() * PANEL, bottom + 10);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        drawLegend();
        states.forEach(state -> drawScale(state, top, bottom));
        for (int i = 0; i < titles.size(); i++) {
            text(10, top + line * i + line / 2 + 2, "start", titles.get(i));
        }
        rows.forEach(row -> drawSpeeds(row, top + line * titles.indexOf(title(row))));
        add("</svg>");
    }

    private static String title(Row row) {
        return row.workload().title() + ": " + row.figure().title();
    }

    private void drawLegend() {
        for (int i = 0; i < columns.size(); i++) {
            int y = 20 + LEGEND_LINE * i;
            if (i == 0) {
                text(10, y, "start", "Speed in multiples of " + columns.get(0).title() + ": median and range");
            } else {
                point(10, 16, 22, y - 4, i);
                text(28, y, "start", columns.get(i).title());
            }
        }
    }

    private void drawScale(State state, int top, int bottom) {
        text(x(state, 1), top - 32, "middle", state.title());
        for (String tick : TICKS) {
            int x = x(state, Double.parseDouble(tick));
            text(x, top - 14, "middle", tick);
            add("<path d='M%d %dV%d' stroke='%s'/>", x, top - 8, bottom, tick.equals("1") ? "black" : "lightgrey");
        }
    }

    private void drawSpeeds(Row row, int y) {
        State state = row.state();
        for (int i = 1; i < columns.size(); i++) {
            int column = i;
            results.speed(row, columns.get(column), columns.get(0))
                    .ifPresent(speed -> point(
                            x(state, speed.lowest()),
                            x(state, speed.median()),
                            x(state, speed.highest()),
                            y + STEP * column,
                            column));
        }
    }

    /** Speeds beyond the scale are at its end. */
    private int x(State state, double speed) {
        double decades = Math.log10(speed / Double.parseDouble(TICKS.get(0)));
        double shown = Math.max(0, Math.min(TICKS.size() - 1, decades));
        return NAMES + states.indexOf(state) * PANEL + (int) Math.round(DECADE * shown);
    }

    private void point(int from, int median, int to, int y, int column) {
        String colour = COLOURS.get((column - 1) % COLOURS.size());
        add("<path d='M%d %dH%d' stroke='%s' stroke-width='2'/>", from, y, to, colour);
        add("<circle cx='%d' cy='%d' r='3' fill='%s'/>", median, y, colour);
    }

    private void text(int x, int y, String anchor, String text) {
        add("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a further library
    private void add(String format, Object... values) {
        out.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
