// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/** The model in a world of its own. */
final class ModelServers implements Servers {
    final World world = new World(1);
    final SimNetwork network = new SimNetwork(world);
    final Machine client = world.newMachine("client", "10.0.0.4");
    final RocketMq cluster = new RocketMq(world, network, world.newMachine("names", "10.0.0.1"));
    final BrokerGroup broker;

    private final Sockets sockets = network.of(client.newProcess("client"));

    ModelServers(BrokerSetup setup) {
        List<Machine> machines = List.of(world.newMachine("first", "10.0.0.2"), world.newMachine("second", "10.0.0.3"));
        broker = cluster.addBroker(BROKER, setup, BrokerAge.NEW, machines.subList(0, setup.servers()));
        awaitUntil(cluster::isHealthy);
    }

    @Override
    public InetSocketAddress nameServer() {
        return cluster.nameServer.machine.address(NameServer.PORT);
    }

    @Override
    public InetSocketAddress master() {
        return broker.master().address(Server.PORT);
    }

    @Override
    public InetSocketAddress slave() {
        return broker.roles.slave().orElseThrow().machine.address(Server.PORT);
    }

    @Override
    public ChannelFuture connect(InetSocketAddress server, Consumer<Channel> init) {
        return sockets.connect(server, init);
    }

    @Override
    public RemotingCommand await(CompletableFuture<RemotingCommand> answer) {
        return world.await(answer, PATIENCE);
    }

    @Override
    public void awaitUntil(BooleanSupplier condition) {
        long deadline = world.nanos() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(world.nanos()).as("simulated time without the condition").isLessThan(deadline);
            world.runFor(Duration.ofMillis(10));
        }
    }

    @Override
    public void stopReplication() {
        broker.inject(BrokerFault.REPLICATION_LAG, Duration.ofSeconds(2));
    }

    @Override
    public void failOver(BooleanSupplier isElected) {
        Duration down = Duration.ofSeconds(15);
        broker.inject(BrokerFault.RESTART, down);
        awaitUntil(isElected);
        world.runFor(down);
    }

    @Override
    public void close() {
        try (world) {
            assertThat(world.failures()).isEmpty();
        }
    }
}
