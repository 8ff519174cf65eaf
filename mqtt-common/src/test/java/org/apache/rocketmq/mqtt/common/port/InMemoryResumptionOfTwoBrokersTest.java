// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import org.apache.rocketmq.mqtt.common.kit.ResumptionContract;

/** Windows of four messages, so that most reads need a fetch. */
final class InMemoryResumptionOfTwoBrokersTest extends ResumptionContract {

    @Override
    protected Subject subject() {
        InMemoryRoutes routes = new InMemoryRoutes();
        InMemoryMessageStore store = new InMemoryMessageStore(routes, 2, 4);
        return new Subject(store, store, store, routes);
    }
}
