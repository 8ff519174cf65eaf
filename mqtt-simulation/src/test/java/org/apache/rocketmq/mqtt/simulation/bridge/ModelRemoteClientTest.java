// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;

final class ModelRemoteClientTest extends RemoteClientContract {
    private final World world = new World(1);
    private final OtherServer server = new OtherServer(new SimNetwork(world), world.newMachine("server", "10.0.0.1"));
    private final SimProcess gateway = world.newMachine("gateway", "10.0.0.2").newProcess("gateway");

    @Override
    RemoteClient client() {
        return server.clientIn(gateway);
    }

    @Override
    URI url() {
        return URI.create("mqtt://other.invalid");
    }

    @Override
    void await(BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofSeconds(5))).isTrue();
    }

    @Override
    void killServer() {
        server.kill();
    }

    @Override
    void stopServer() {
        world.close();
        assertThat(world.failures()).isEmpty();
    }
}
