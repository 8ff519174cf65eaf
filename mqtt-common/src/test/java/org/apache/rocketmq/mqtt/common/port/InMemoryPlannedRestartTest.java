// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

final class InMemoryPlannedRestartTest extends PlannedRestartContract {
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);

    @Override
    protected Subject subject() {
        return new Subject(metadata, routes, metadata);
    }

    @Override
    protected void timePasses() {
        metadata.claimsStopWaiting();
        metadata.patiencePasses(client);
        metadata.drainDelayPasses(client);
    }
}
