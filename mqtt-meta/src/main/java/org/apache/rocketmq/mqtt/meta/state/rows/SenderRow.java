// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import org.apache.rocketmq.mqtt.common.model.Payload;

/**
 * The last entry of a metadata client, to detect repeated entries.
 *
 * @param sequence sequence number of the entry
 * @param usedAt time of the entry
 * @param reply encoded reply; empty if all further entries of the sender are refused
 */
public record SenderRow(long sequence, long usedAt, Payload reply) {}
