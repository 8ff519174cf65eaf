// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What several rounds measured. */
record Spread(double lowest, double median, double highest) {
    private static final MathContext DIGITS = new MathContext(2);

    /** Empty if there are no values. */
    static Optional<Spread> of(Collection<Double> values) {
        if (values.isEmpty()) {
            return Optional.empty();
        }
        List<Double> sorted = values.stream().sorted().toList();
        int last = sorted.size() - 1;
        double median = (sorted.get(last / 2) + sorted.get((last + 1) / 2)) / 2;
        return Optional.of(new Spread(sorted.get(0), median, sorted.get(last)));
    }

    /** The median with its unit, and the range in parentheses. */
    String text(double divisor, String unit) {
        return rounded(median / divisor) + unit + " (" + rounded(lowest / divisor) + "–" + rounded(highest / divisor)
                + ")";
    }

    /** With two digits that count, for example "0.39", "5.7" and "12,000". */
    static String rounded(double value) {
        if (value == 0) {
            return "0";
        }
        BigDecimal number = BigDecimal.valueOf(value).round(DIGITS);
        int decimals = number.scale() + DIGITS.getPrecision() - number.precision();
        return String.format(Locale.ROOT, "%,." + Math.max(0, decimals) + "f", number);
    }
}
