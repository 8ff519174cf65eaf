// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import org.apache.rocketmq.common.MixAll;

/** A consume queue. A light queue has its name as topic, and the id 0. */
record QueueKey(String topic, int id) {
    boolean isLight() {
        return MixAll.isLmq(topic);
    }
}
