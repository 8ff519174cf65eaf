// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;

/**
 * Limits that protect the gateway against too many connections and against password guessing. 0 means unlimited.
 *
 * @param maxPerSecond connections accepted per second; a second's worth may arrive at once
 * @param maxPending open connections without a session, from accept to CONNACK
 * @param flapping how often one client identifier may connect
 * @param failures how often authentication may fail for one address
 */
public record ConnectionLimits(int maxPerSecond, int maxPending, PerAddress perAddress, Ban flapping, Ban failures) {

    /** Limits for one IPv4 address, or one IPv6 network of 64 bits, which providers give to each customer. */
    public record PerAddress(int maxConnections, int maxPerSecond, int maxPending) {}

    /** How often something may happen in a time window before it is banned for a while; 0: unlimited. */
    public record Ban(int most, Duration window, Duration duration) {}
}
