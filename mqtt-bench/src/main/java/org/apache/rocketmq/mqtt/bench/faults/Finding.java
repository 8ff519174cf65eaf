// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

/**
 * One broken promise.
 *
 * @param what the same for all findings of a kind; follows their number in the report
 * @param about the message, and who got it
 * @param sentNanos when the message was published, by {@link System#nanoTime()}
 */
record Finding(String what, String about, long sentNanos) {}
