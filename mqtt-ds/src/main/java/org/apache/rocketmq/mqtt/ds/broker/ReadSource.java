// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.common.MixAll;

/** The server that answers reads for a broker, and the generation of its log. Answers of one source agree. */
public record ReadSource(long serverId, String address, long logGeneration) {
    public boolean isSlave() {
        return serverId != MixAll.MASTER_ID;
    }
}
