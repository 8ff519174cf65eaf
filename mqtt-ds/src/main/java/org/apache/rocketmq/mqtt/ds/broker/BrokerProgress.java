// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;

/**
 * What a broker reported when it was asked. {@code dispatchedTo}: messages before this commit-log offset are in the
 * queues and the key index. {@code oldestSendMillis}: how long the oldest queued send has waited; 0 if there is none,
 * {@link #IN_DOUBT} if it waits behind another task, or a send is stuck. {@code bootMillis} is 0 if it is unknown.
 */
public record BrokerProgress(long askedAtNanos, long end, long dispatchedTo, long oldestSendMillis, long bootMillis) {

    static final String NOT_FLUSHED = "remainHowManyDataToFlush";
    private static final long IN_DOUBT = Long.MAX_VALUE;

    private static final String UNITS = "KMGTPE";
    private static final Pattern SIZE = Pattern.compile("(\\d+(?:[.,]\\d+)?) ([" + UNITS + "]?)i?B");

    private static final double ROUNDING = 0.05;

    /** With {@code indexesAfterFlush}, {@code dispatchBehindBytes} starts at the last flushed message. */
    static BrokerProgress of(long askedAtNanos, long end, Map<String, String> figures, boolean indexesAfterFlush) {
        long notIndexed = RuntimeInfo.notIndexedBytes(figures);
        long notFlushed = indexesAfterFlush ? notFlushedBytes(figures) : 0;
        return new BrokerProgress(
                askedAtNanos,
                end,
                end - notIndexed - notFlushed,
                oldestSendMillis(figures),
                RuntimeInfo.bootMillis(figures));
    }

    /** At most so many bytes at the end of the log are not on the disk. */
    static long notFlushedBytes(Map<String, String> figures) {
        return bytes(figures.getOrDefault(NOT_FLUSHED, ""));
    }

    /** RocketMQ 5 also puts the answers to batches into this queue. It reports 0 while one is the first. */
    private static long oldestSendMillis(Map<String, String> figures) {
        if (RuntimeInfo.number(figures, "pageCacheLockTimeMills") > 0) {
            return IN_DOUBT; // sends that wait for the lock of the commit log have left the queue
        }
        long firstMillis = RuntimeInfo.number(figures, "sendThreadPoolQueueHeadWaitTimeMills");
        return firstMillis == 0 && RuntimeInfo.number(figures, "sendThreadPoolQueueSize") > 0 ? IN_DOUBT : firstMillis;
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
}
