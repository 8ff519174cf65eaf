// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the figures of a broker's runtime info. */
public final class RuntimeInfo {
    /** Name of the end offset in a broker's runtime info. */
    public static final String LOG_END = "commitLogMaxOffset";

    private static final Pattern UPTIME =
            Pattern.compile("(\\d[^d]*) days, (\\d+) hours, (\\d+) minutes, (\\d+) seconds");

    private RuntimeInfo() {}

    /** Start time of the broker by its clock; 0 if unknown. */
    public static long bootMillis(Map<String, String> figures) {
        return number(figures, "bootTimestamp");
    }

    /** The start of the commit log; 0 if unknown. */
    public static long logStart(Map<String, String> figures) {
        return Math.max(0, number(figures, "commitLogMinOffset"));
    }

    /** How much of the disk with the commit log is used, from 0 to 1; 0 if unknown. */
    public static double usedShareOfDisk(Map<String, String> figures) {
        return Double.parseDouble(figures.getOrDefault("commitLogDiskRatio", "0"));
    }

    /** The end of the commit log; -1 if unknown. */
    public static long logEnd(Map<String, String> figures) {
        return Long.parseLong(figures.getOrDefault(LOG_END, "-1"));
    }

    /** The bytes that the broker has added to its commit log since its start; -1 if unknown. */
    public static long storedBytes(Map<String, String> figures) {
        return figures.containsKey("putMessageSizeTotal") ? number(figures, "putMessageSizeTotal") : -1;
    }

    /** How long the broker has run, in whole seconds. If it does not tell, the clocks are assumed to agree. */
    public static long uptimeMillis(Map<String, String> figures, long nowMillis) {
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
    public static String version(Map<String, String> figures) {
        return figures.getOrDefault("brokerVersionDesc", "");
    }

    public static long number(Map<String, String> figures, String name) {
        try {
            return Long.parseLong(figures.getOrDefault(name, "0").trim());
        } catch (NumberFormatException e) {
            return 0; // unknown format
        }
    }

    public static long notIndexedBytes(Map<String, String> figures) {
        return Math.max(0, number(figures, "dispatchBehindBytes"));
    }
}
