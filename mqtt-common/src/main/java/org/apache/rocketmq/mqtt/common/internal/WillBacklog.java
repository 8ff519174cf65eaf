// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import org.apache.rocketmq.mqtt.common.port.Nodes;

/** {@link Nodes} that know whether this node is publishing wills, so that other work can wait. Safe for any thread. */
public interface WillBacklog {
    /** Whether the metadata has assigned wills to this node that are not published yet. Can be a second old. */
    boolean hasDueWills();
}
