// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import org.apache.rocketmq.store.ha.DefaultHAService;

/**
 * RocketMQ's replication, which starts only if {@code haListenPort} is set, because it listens on every network
 * interface. RocketMQ creates it from {@code META-INF/service/org.apache.rocketmq.store.ha.HAService}.
 */
public final class OptionalReplication extends DefaultHAService {

    @Override
    public void start() throws Exception {
        if (replicates()) {
            super.start();
        }
    }

    @Override
    public void shutdown() {
        if (replicates()) {
            super.shutdown();
        }
    }

    /** There is no store yet if the broker failed before its start. */
    private boolean replicates() {
        return defaultMessageStore != null
                && defaultMessageStore.getMessageStoreConfig().getHaListenPort() != 0;
    }
}
