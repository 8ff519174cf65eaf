// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * Identifies a message of QoS 2 among those that one connection publishes to one topic. No two messages have the same
 * serial, so a session can name a message before it is published.
 *
 * @param series the unique key of the first of these messages, without spaces
 * @param number counts them from 0
 */
public record Serial(String series, long number) {

    /** One connection needs 223 years for so many at 10,000 a second; later messages count as having no serial. It leaves room for a packet id in the same {@code long}. */
    public static final long MAX_NUMBER = 1L << 46;

    public Serial next() {
        return new Serial(series, number + 1);
    }
}
