// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;

/**
 * A will that a node must publish.
 *
 * @param node the node; empty if no node is live
 * @param mustTell whether the node must still be told; false if it received the will when it made or ended a claim
 */
public record DueWillRow(String node, boolean mustTell, DueWill will) {}
