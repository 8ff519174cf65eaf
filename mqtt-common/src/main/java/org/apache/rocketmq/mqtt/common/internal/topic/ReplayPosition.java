// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/**
 * Where a replay continues.
 *
 * @param marks log position of the next message, for the brokers at which it is known
 * @param sinceMillis at other brokers, the replay starts with the messages that were stored at this time
 */
public record ReplayPosition(StartPoint marks, long sinceMillis) {
    public static final String EARLIEST = "earliest";
    public static final String LATEST = "latest";

    /** In a stored session, the time stands among the brokers. */
    private static final String SINCE = "$since";

    private static final int MAX_BROKERS = 256;
    private static final int RADIX = Character.MAX_RADIX;
    private static final Pattern AGE = Pattern.compile("-([0-9]{1,9})([smhd])");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /** Unix times in seconds stay below this for 3,000 years, and those in milliseconds have been above it since 1973. */
    private static final long FIRST_MILLIS = 100_000_000_000L;

    public static ReplayPosition since(long millis) {
        return new ReplayPosition(StartPoint.EARLIEST, Math.max(0, millis));
    }

    /** @throws IllegalArgumentException with the expected forms */
    public static ReplayPosition parse(String text, long nowMillis) {
        Matcher age = AGE.matcher(text);
        try {
            if (text.equals(EARLIEST) || text.equals(LATEST)) {
                return since(text.equals(LATEST) ? nowMillis : 0);
            } else if (age.matches()) {
                return since(nowMillis - Long.parseLong(age.group(1)) * millisOf(age.group(2)));
            } else if (NUMBER.matcher(text).matches()) {
                return since(unixMillis(Long.parseLong(text)));
            }
            return text.startsWith("p")
                    ? ofMessage(text)
                    : since(OffsetDateTime.parse(text).toInstant().toEpochMilli());
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "not a start of a replay (expected: earliest, latest, an age such as -15m, a Unix time, a time such"
                            + " as 2030-01-31T08:00:00Z, or the position of a message)",
                    e);
        }
    }

    private static long millisOf(String unit) {
        return switch (unit) {
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
    }

    /** The size tells the unit: seconds, milliseconds, or microseconds as in EMQX. */
    private static long unixMillis(long time) {
        return time < FIRST_MILLIS ? time * 1_000 : time < FIRST_MILLIS * 1_000 ? time : time / 1_000;
    }

    private static ReplayPosition ofMessage(String text) {
        String[] parts = text.substring(1).split("~", -1);
        if (parts.length < 2 || parts.length > MAX_BROKERS + 1) {
            throw new IllegalArgumentException(parts.length + " parts");
        }
        Map<String, Long> marks = new HashMap<>();
        for (int i = 1; i < parts.length; i++) {
            int dot = parts[i].lastIndexOf('.');
            String broker = URLDecoder.decode(parts[i].substring(0, Math.max(0, dot)), StandardCharsets.UTF_8);
            if (broker.isEmpty()) {
                throw new IllegalArgumentException("no broker");
            }
            marks.put(broker, number(parts[i].substring(dot + 1)));
        }
        return new ReplayPosition(new StartPoint(marks), number(parts[0]));
    }

    private static long number(String text) {
        long number = Long.parseLong(text, RADIX);
        if (number < 0) {
            throw new IllegalArgumentException("negative");
        }
        return number;
    }

    /** For clients, who may put it in a level of a topic filter. */
    public String text() {
        StringBuilder text = new StringBuilder(48).append('p').append(Long.toString(sinceMillis, RADIX));
        marks.marks()
                .forEach((broker, mark) -> text.append('~')
                        .append(URLEncoder.encode(broker, StandardCharsets.UTF_8)
                                .replace("+", "%20"))
                        .append('.')
                        .append(Long.toString(mark, RADIX)));
        return text.toString();
    }

    /** The log position at a broker; -1 if the time decides. */
    public long at(String broker) {
        return marks.marks().getOrDefault(broker, -1L);
    }

    public ReplayPosition with(String broker, long mark) {
        return new ReplayPosition(marks.with(broker, mark), sinceMillis);
    }

    /** The form in which a session stores it. */
    public StartPoint stored() {
        return marks.with(SINCE, sinceMillis);
    }

    /** The inverse of {@link #stored}. */
    public static ReplayPosition ofStored(StartPoint stored) {
        Map<String, Long> marks = new HashMap<>(stored.marks());
        marks.remove(SINCE);
        return new ReplayPosition(new StartPoint(marks), stored.at(SINCE));
    }
}
