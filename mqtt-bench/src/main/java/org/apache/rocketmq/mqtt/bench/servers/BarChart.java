// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.bench.servers.Comparison.Cell;
import org.apache.rocketmq.mqtt.bench.servers.Comparison.Measured;
import org.apache.rocketmq.mqtt.bench.servers.Comparison.MeasuredLine;

/** Draws the medians of the benchmarks page as SVG. Each figure has its own scale, and a bar for each server. */
final class BarChart {
    private static final int WIDTH = 860;
    private static final int MARGIN = 16;
    private static final int BARS = 500;
    private static final int LONGEST = 285;
    private static final int BAR = 13;
    private static final int STEP = 16;
    private static final String OWN = "#0969da";
    private static final String OTHER = "#8c959f";

    private final StringBuilder out = new StringBuilder();
    private int y;

    private BarChart() {}

    static String of(List<Measured> tables) {
        BarChart chart = new BarChart();
        tables.forEach(chart::draw);
        return String.format(Locale.ROOT, """
                <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>
                <rect width='100%%' height='100%%' fill='white'/>
                %s</svg>
                """, WIDTH, chart.y + MARGIN, chart.out);
    }

    private void draw(Measured table) {
        y += 2 * STEP;
        text(
                MARGIN,
                y - 4,
                "font-size='15' font-weight='bold'",
                table.comparison().heading());
        y += 4;
        table.lines().forEach(this::draw);
    }

    private void draw(MeasuredLine one) {
        add("<path d='M%d %dH%d' stroke='#d0d7de'/>", MARGIN, y, WIDTH - MARGIN);
        y += 5;
        String better = one.line().figure().isTime() ? "lower" : "higher";
        text(MARGIN, y + BAR - 2, "fill='#1f2328'", one.line().work());
        text(MARGIN, y + STEP + BAR - 2, "fill='#57606a'", one.line().unit() + "; " + better + " is better");
        double most = one.cells().stream()
                .flatMap(cell -> cell.spread().stream())
                .mapToDouble(Spread::median)
                .max()
                .orElse(0);
        for (Cell cell : one.cells()) {
            draw(cell, most);
            y += STEP;
        }
        y += 2;
    }

    private void draw(Cell cell, double most) {
        text(BARS - 6, y + BAR - 2, "text-anchor='end'", Comparison.name(cell.server()));
        if (cell.spread().isEmpty()) {
            text(BARS, y + BAR - 2, "fill='#57606a'", cell.failures() == 0 ? "not measured" : "failed");
            return;
        }
        double median = cell.spread().orElseThrow().median();
        int length = (int) Math.max(1, Math.round(LONGEST * median / most));
        String colour = cell.server() == Server.GATEWAY ? OWN : OTHER;
        add("<rect x='%d' y='%d' width='%d' height='%d' fill='%s'/>", BARS, y, length, BAR, colour);
        text(BARS + length + 5, y + BAR - 2, "fill='#1f2328'", Spread.rounded(median));
    }

    private void text(int x, int baseline, String attributes, String text) {
        add("<text x='%d' y='%d' %s>%s</text>", x, baseline, attributes, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a further library
    private void add(String format, Object... values) {
        out.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
