// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * How long some messages are delivered: enough to skip them without reading them. Times are Unix milliseconds.
 *
 * @param atMostOnce how many have QoS 0
 * @param atMostOnceUntil none of these expires later
 * @param others how many have QoS 1 or 2
 * @param othersUntil none of these expires later
 */
public record Lifetimes(long atMostOnce, long atMostOnceUntil, long others, long othersUntil) {

    /** The time of a message that does not expire. */
    public static final long FOREVER = Long.MAX_VALUE;

    public static final Lifetimes NO_MESSAGES = new Lifetimes(0, 0, 0, 0);

    public static Lifetimes of(Message message) {
        return of(message.qos() == Qos.AT_MOST_ONCE, message.properties().expiresAtMillis());
    }

    /** @param expiresAtMillis of one message; 0: never */
    public static Lifetimes of(boolean isAtMostOnce, long expiresAtMillis) {
        long until = expiresAtMillis <= 0 ? FOREVER : expiresAtMillis;
        return isAtMostOnce ? new Lifetimes(1, until, 0, 0) : new Lifetimes(0, 0, 1, until);
    }

    public long messages() {
        return atMostOnce + others;
    }

    /** Whether each message has QoS 0 or expires. */
    public boolean areShort() {
        return othersUntil != FOREVER;
    }

    public Lifetimes plus(Lifetimes more) {
        return new Lifetimes(
                atMostOnce + more.atMostOnce,
                Math.max(atMostOnceUntil, more.atMostOnceUntil),
                others + more.others,
                Math.max(othersUntil, more.othersUntil));
    }

    /** Without some of these messages. The times may then be later than necessary. */
    public Lifetimes minus(Lifetimes part) {
        return new Lifetimes(
                atMostOnce - part.atMostOnce,
                atMostOnce == part.atMostOnce ? 0 : atMostOnceUntil,
                others - part.others,
                others == part.others ? 0 : othersUntil);
    }
}
