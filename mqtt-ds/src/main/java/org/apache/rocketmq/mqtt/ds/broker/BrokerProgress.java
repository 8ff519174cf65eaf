// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a broker reported when it was asked. {@code dispatchedTo}: messages before this commit-log offset are in the
 * queues and the key index. {@code oldestSendMillis}: how long the oldest queued send has waited; 0 if there is none,
 * {@link #IN_DOUBT} if it waits behind another task. {@code bootMillis} is 0 if it is unknown.
 */
public record BrokerProgress(long askedAtNanos, long end, long dispatchedTo, long oldestSendMillis, long bootMillis) {

    private static final long IN_DOUBT = Long.MAX_VALUE;

    /** Name of the end offset in a broker's runtime info. */
    static final String LOG_END = "commitLogMaxOffset";

    private static final String UNITS = "KMGTPE";
    private static final Pattern SIZE = Pattern.compile("(\\d+(?:[.,]\\d+)?) ([" + UNITS + "]?)i?B");
    private static final Pattern UPTIME =
            Pattern.compile("(\\d[^d]*) days, (\\d+) hours, (\\d+) minutes, (\\d+) seconds");
    private static final double ROUNDING = 0.05;

    /** With {@code indexesAfterFlush}, {@code dispatchBehindBytes} starts at the last flushed message. */
    static BrokerProgress of(long askedAtNanos, long end, Map<String, String> figures, boolean indexesAfterFlush) {
        long notIndexed = Math.max(0, number(figures, "dispatchBehindBytes"));
        long notFlushed = indexesAfterFlush ? bytes(figures.getOrDefault("remainHowManyDataToFlush", "")) : 0;
        return new BrokerProgress(
                askedAtNanos, end, end - notIndexed - notFlushed, oldestSendMillis(figures), bootMillis(figures));
    }

    /** RocketMQ 5 also puts the answers to batches into this queue. It reports 0 while one is the first. */
    private static long oldestSendMillis(Map<String, String> figures) {
        long firstMillis = number(figures, "sendThreadPoolQueueHeadWaitTimeMills");
        return firstMillis == 0 && number(figures, "sendThreadPoolQueueSize") > 0 ? IN_DOUBT : firstMillis;
    }

    /** Start time of the broker by its clock; 0 if unknown. */
    static long bootMillis(Map<String, String> figures) {
        return number(figures, "bootTimestamp");
    }

    /** The start of the commit log; 0 if unknown. */
    static long logStart(Map<String, String> figures) {
        return Math.max(0, number(figures, "commitLogMinOffset"));
    }

    /** The end of the commit log; -1 if unknown. */
    static long logEnd(Map<String, String> figures) {
        return Long.parseLong(figures.getOrDefault(LOG_END, "-1"));
    }

    /** The bytes that the broker has added to its commit log since its start; -1 if unknown. */
    static long storedBytes(Map<String, String> figures) {
        return figures.containsKey("putMessageSizeTotal") ? number(figures, "putMessageSizeTotal") : -1;
    }

    /** How long the broker has run, in whole seconds. If it does not tell, the clocks are assumed to agree. */
    static long uptimeMillis(Map<String, String> figures, long nowMillis) {
        Matcher parts = UPTIME.matcher(figures.getOrDefault("runtime", ""));
        if (!parts.find()) {
            return nowMillis - bootMillis(figures);
        }
        return Duration.ofDays(Long.parseLong(parts.group(1).replaceAll("\\D", "")))
                .plusHours(Long.parseLong(parts.group(2)))
                .plusMinutes(Long.parseLong(parts.group(3)))
                .plusSeconds(Long.parseLong(parts.group(4)))
                .toMillis();
    }

    /** Such as {@code V5_3_2}; empty if unknown. */
    static String version(Map<String, String> figures) {
        return figures.getOrDefault("brokerVersionDesc", "");
    }

    /** The largest size that a rounded text such as {@code 1.5 KiB} can stand for; 0 if it is not a size. */
    private static long bytes(String size) {
        Matcher parts = SIZE.matcher(size.trim());
        if (!parts.matches()) {
            return 0;
        }
        double number = Double.parseDouble(parts.group(1).replace(',', '.'));
        int power = UNITS.indexOf(parts.group(2)) + 1;
        return parts.group(2).isEmpty() ? (long) number : (long) Math.ceil((number + ROUNDING) * Math.pow(1024, power));
    }

    /** Whether all sends before a time were started; false if in doubt: a wait of 0 ms can belong to a new send. */
    public boolean hasStartedSendsBefore(long nanos) {
        return oldestSendMillis < (askedAtNanos - nanos) / 1_000_000;
    }

    private static long number(Map<String, String> figures, String name) {
        try {
            return Long.parseLong(figures.getOrDefault(name, "0").trim());
        } catch (NumberFormatException e) {
            return 0; // unknown format
        }
    }
}
