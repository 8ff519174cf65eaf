// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

/** A limit for each client. */
public enum Limit {
    /** Length of a topic name or topic filter, in bytes. */
    TOPIC_LENGTH,
    /** Number of levels in a topic name or topic filter. */
    TOPIC_LEVELS,
    /** Length of a client identifier, in bytes. */
    CLIENT_ID_LENGTH,
    /** Number of topic filters, or their size in a stored session. */
    SUBSCRIPTIONS,
    /** Messages of QoS 2 for which the client has not sent PUBREL. */
    UNRELEASED,
    /** Replays of all clients of the gateway. */
    REPLAYS
}
