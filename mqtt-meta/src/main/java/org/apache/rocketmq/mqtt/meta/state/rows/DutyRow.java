// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

/** The holder of a duty: a node in one of its runs. */
public record DutyRow(String node, long incarnation) {}
