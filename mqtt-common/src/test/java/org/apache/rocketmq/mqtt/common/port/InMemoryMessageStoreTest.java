// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import org.apache.rocketmq.mqtt.common.kit.MessageStoreContract;

final class InMemoryMessageStoreTest extends MessageStoreContract {

    @Override
    protected Subject subject() {
        InMemoryRoutes routes = new InMemoryRoutes();
        InMemoryMessageStore store = new InMemoryMessageStore(routes);
        return new Subject(store, store, store, routes);
    }
}
