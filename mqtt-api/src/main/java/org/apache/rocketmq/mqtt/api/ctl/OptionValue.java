// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What an option takes.
 *
 * @param placeholder stands for the value in the help; empty if the option has no value
 * @param expected describes the values in an error
 * @param choices all values, if they are few
 * @param reader translates what the user has typed, at the present time, into what the API takes; empty if it is wrong
 */
record OptionValue(
        String placeholder,
        String expected,
        List<String> choices,
        BiFunction<String, Instant, Optional<String>> reader) {

    private static final String TIME = "a time such as 2027-01-31T08:00:00Z";
    private static final Pattern PART = Pattern.compile("(\\d{1,9}) ?(s|min|m|h|d|w) ?");
    private static final Pattern DURATION = Pattern.compile("(" + PART + "){1,5}");
    private static final Map<String, Long> UNIT_SECONDS =
            Map.of("s", 1L, "m", 60L, "min", 60L, "h", 3_600L, "d", 86_400L, "w", 604_800L);

    static final OptionValue NONE = text("");

    static final OptionValue NUMBER = new OptionValue("NUMBER", "a number", List.of(), (text, now) -> number(text));

    static final OptionValue SECONDS = new OptionValue(
            "DURATION",
            "seconds, or a duration such as 90s, 5m or 1h30m",
            List.of(),
            (text, now) -> number(text).or(() -> duration(text).map(length -> Long.toString(length.toSeconds()))));

    static final OptionValue FUTURE = new OptionValue(
            "TIME",
            "a duration such as 30m, 1h or 7d, or " + TIME,
            List.of(),
            (text, now) -> time(text)
                    .or(() -> duration(text.replaceFirst("^\\+", "")).map(length -> written(now.plus(length)))));

    static final OptionValue PAST = new OptionValue(
            "TIME",
            "now, how long ago, such as 15m or 1h, or " + TIME,
            List.of(),
            (text, now) -> time(text)
                    .or(() -> duration(text.equals("now") ? "0s" : text.replaceFirst("^-| ago$", ""))
                            .map(length -> written(now.minus(length)))));

    /** The word {@code now} is passed on, because for the gateway it means the end of each queue and not a time. */
    static final OptionValue POSITION = new OptionValue(
            PAST.placeholder,
            PAST.expected,
            List.of(),
            (text, now) -> text.equals("now") ? Optional.of(text) : PAST.reader.apply(text, now));

    static OptionValue text(String placeholder) {
        return new OptionValue(placeholder, "", List.of(), (text, now) -> Optional.of(text));
    }

    static OptionValue oneOf(String... values) {
        List<String> choices = List.of(values);
        return new OptionValue(String.join("|", choices), String.join(", ", choices), choices, (text, now) -> {
            String plain = number(text).orElse(text);
            return choices.stream().filter(plain::equalsIgnoreCase).findFirst();
        });
    }

    /** The periods of the charts, also by their length. */
    static OptionValue period() {
        OptionValue names = oneOf("hour", "day", "week");
        Map<Duration, String> lengths =
                Map.of(Duration.ofHours(1), "hour", Duration.ofDays(1), "day", Duration.ofDays(7), "week");
        return new OptionValue(
                names.placeholder,
                names.expected,
                names.choices,
                (text, now) ->
                        names.reader.apply(text, now).or(() -> duration(text).map(lengths::get)));
    }

    private static Optional<String> number(String text) {
        return Optional.of(text)
                .filter(digits -> digits.matches("[-+]?\\d{1,18}"))
                .map(digits -> Long.toString(Long.parseLong(digits)));
    }

    /** A capital M is refused: it may mean months. */
    private static Optional<Duration> duration(String text) {
        String small = text.contains("M") ? text : text.toLowerCase(Locale.ROOT);
        if (!DURATION.matcher(small).matches()) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofSeconds(
                PART.matcher(small).results().mapToLong(OptionValue::seconds).sum()));
    }

    private static long seconds(MatchResult part) {
        return Long.parseLong(part.group(1)) * UNIT_SECONDS.getOrDefault(part.group(2), 0L);
    }

    /** A time without an offset is refused: the user, this host and the gateway may be in three zones. */
    private static Optional<String> time(String text) {
        String joined = text.replaceFirst("(?<=^\\d{4}-\\d\\d-\\d\\d) ", "T");
        try {
            var _ = OffsetDateTime.parse(joined);
            return Optional.of(joined);
        } catch (DateTimeException e) { // the caller names the value
            return Optional.empty();
        }
    }

    private static String written(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS).toString();
    }
}
