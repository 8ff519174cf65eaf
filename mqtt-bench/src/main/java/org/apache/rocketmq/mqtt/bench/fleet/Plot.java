// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;

/** Draws figures over time as SVG, with one panel below another. */
final class Plot {
    private static final List<String> COLOURS =
            List.of("#0969da", "#bf8700", "#8250df", "#1a7f37", "#cf222e", "#1b7c83", "#bf3989", "#57606a", "#000000");
    private static final int LEFT = 60;
    private static final int WIDTH = 800;
    private static final int LEGEND = 200;
    private static final int HEIGHT = 240;
    private static final int MARGIN = 36;
    private static final int TICKS = 6;

    private final StringBuilder out = new StringBuilder();
    private final double seconds;
    private final List<Double> rollout;
    private int top = MARGIN;

    /** @param rollout the seconds of the samples during the roll-out, which get a grey background */
    Plot(double seconds, List<Double> rollout) {
        this.seconds = Math.max(1, seconds);
        this.rollout = rollout;
    }

    Plot linear(String title, Collection<Series> all) {
        double most = all.stream()
                .flatMap(series -> series.points().stream())
                .mapToDouble(Series.Point::value)
                .reduce(1, Math::max);
        double step = 10 * Math.ceil(most / TICKS / 10);
        return panel(title, all, value -> value / step, tick -> tick * step);
    }

    /** From 0.1 to 100,000. */
    Plot logarithmic(String title, Collection<Series> all) {
        return panel(title, all, value -> Math.log10(value) + 1, tick -> Math.pow(10, tick - 1));
    }

    private Plot panel(String title, Collection<Series> all, DoubleUnaryOperator toTicks, DoubleUnaryOperator toValue) {
        add("<text x='%d' y='%d' font-weight='bold'>%s</text>", LEFT, top - 12, title);
        drawAxes(toValue);
        int index = 0;
        for (Series series : all) {
            String colour = COLOURS.get(index++ % COLOURS.size());
            String points = series.points().stream()
                    .map(point -> x(point.seconds()) + "," + y(toTicks.applyAsDouble(point.value())))
                    .collect(Collectors.joining(" "));
            add("<polyline points='%s' fill='none' stroke='%s'/>", points, colour);
            add("<text x='%d' y='%d' fill='%s'>%s</text>", LEFT + WIDTH + 10, top + 16 * index, colour, series.name());
        }
        top += HEIGHT + 2 * MARGIN;
        return this;
    }

    private void drawAxes(DoubleUnaryOperator toValue) {
        if (!rollout.isEmpty()) {
            long from = x(rollout.get(0));
            add(
                    "<path d='M%d %dH%dv%dH%dz' fill='#eeeeee'/>",
                    from, top, x(rollout.get(rollout.size() - 1)), HEIGHT, from);
            add("<text x='%d' y='%d'>roll-out</text>", from + 4, top + 14);
        }
        for (int tick = 0; tick <= TICKS; tick++) {
            String label = Double.toString(toValue.applyAsDouble(tick)).replaceFirst("\\.0$", "");
            add("<path d='M%d %dh%d' stroke='lightgrey'/>", LEFT, y(tick), WIDTH);
            add("<text x='%d' y='%d' text-anchor='end'>%s</text>", LEFT - 6, y(tick) + 4, label);
        }
        int step = (int) Math.ceil(seconds / 600);
        for (int minute = 0; minute * 60 <= seconds; minute += step) {
            add("<text x='%d' y='%d' text-anchor='middle'>%d min</text>", x(minute * 60), y(0) + 18, minute);
        }
    }

    String svg() {
        return "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + (LEFT + WIDTH + LEGEND) + " " + (top - MARGIN)
                + "' font-family='sans-serif' font-size='12'>\n<rect width='100%' height='100%' fill='white'/>\n" + out
                + "</svg>\n";
    }

    private long x(double at) {
        return LEFT + Math.round(WIDTH * at / seconds);
    }

    private long y(double ticks) {
        return top + HEIGHT - Math.round(HEIGHT * Math.max(0, Math.min(TICKS, ticks)) / TICKS);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a further library
    private void add(String format, Object... values) {
        out.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
