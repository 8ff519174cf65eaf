// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts values such as {@code 10s} and {@code 1MB} to a number in the unit of their key. */
final class Units {

    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,15}(?:\\.[0-9]{1,9})?) ?([a-z%]+)");

    private static final Map<String, Long> MILLIS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    /** Powers of 1024, as in the options of the JVM and in Logback. */
    private static final Map<String, Long> BYTES = Map.ofEntries(
            Map.entry("b", 1L),
            Map.entry("bytes", 1L),
            Map.entry("k", 1L << 10),
            Map.entry("kb", 1L << 10),
            Map.entry("kib", 1L << 10),
            Map.entry("m", 1L << 20),
            Map.entry("mb", 1L << 20),
            Map.entry("mib", 1L << 20),
            Map.entry("g", 1L << 30),
            Map.entry("gb", 1L << 30),
            Map.entry("gib", 1L << 30));

    private Units() {}

    /**
     * Returns the text itself if its unit does not fit, or if the result would not be a whole number.
     *
     * @param unit of the key: ms, s, bytes or %
     */
    static String convert(String text, String unit) {
        Map<String, Long> factors = switch (unit) {
            case "ms", "s" -> MILLIS;
            case "bytes" -> BYTES;
            default -> Map.of(unit, 1L);
        };
        Matcher amount = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
        Long factor = amount.matches() ? factors.get(amount.group(2)) : null;
        if (factor == null) {
            return text;
        }
        BigDecimal[] wholeAndRest = new BigDecimal(amount.group(1))
                .multiply(BigDecimal.valueOf(factor))
                .divideAndRemainder(BigDecimal.valueOf(factors.getOrDefault(unit, 1L)));
        return wholeAndRest[1].signum() == 0 ? wholeAndRest[0].toBigInteger().toString() : text;
    }
}
