// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;

final class MemoryAccessStoreTest extends AccessStoreContract {
    @Override
    protected AccessStore store() {
        return new MemoryAccessStore();
    }
}
