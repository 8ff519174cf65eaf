// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;

/** The network as one process sees it. Owns the connections of the process, and ends them when it crashes. */
public final class Sockets implements Network {
    private final SimNetwork network;
    private final SimProcess process;
    private final Set<SimSocket> connections = new LinkedHashSet<>();
    private final Map<SimProcess, Pipe> messages = new LinkedHashMap<>();
    private int channels;

    Sockets(SimNetwork network, SimProcess process) {
        this.network = network;
        this.process = process;
        process.onCrash(() -> {
            List.copyOf(connections).forEach(SimSocket::release);
            if (process.hasLostPower()) {
                messages.values().forEach(Pipe::abandon);
            }
        });
    }

    public SimProcess process() {
        return process;
    }

    @Override
    public boolean isInMemory() {
        return true;
    }

    @Override
    public EventLoopGroup newLoops(int threads, String name) {
        return process.newLoops(threads, name);
    }

    @Override
    public Channel newSocket() {
        return new SimSocket(null, this);
    }

    @Override
    public ServerChannel newServerSocket() {
        return new SimServerSocket(this);
    }

    /** Accepts connections on {@link SimProcess#loop}. */
    public ChannelFuture listen(int port, Consumer<Channel> init) {
        ChannelFactory<ServerChannel> factory = this::newServerSocket;
        return new ServerBootstrap()
                .group(process.loop())
                .channelFactory(factory)
                .childHandler(initializer(init))
                .bind(process.machine().address(port));
    }

    /** Opens a connection on {@link SimProcess#loop}. */
    public ChannelFuture connect(InetSocketAddress server, Consumer<Channel> init) {
        ChannelFactory<Channel> factory = this::newSocket;
        return new Bootstrap()
                .group(process.loop())
                .channelFactory(factory)
                .handler(initializer(init))
                .connect(server);
    }

    private static ChannelInitializer<Channel> initializer(Consumer<Channel> init) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                init.accept(channel);
            }
        };
    }

    int nextChannelNumber() {
        return ++channels;
    }

    int bind(int port, SimServerSocket listener) throws BindException {
        return network.ports(process.machine()).bind(port, listener);
    }

    /** An address without a machine never answers. */
    void dial(InetSocketAddress server, SimSocket socket) {
        Machine from = process.machine();
        Machine to =
                server.getAddress().isLoopbackAddress() ? from : process.world().machineAt(server.getAddress());
        if (to != null) {
            TcpEnd end = new TcpEnd(
                    from.address(network.ports(from).nextEphemeral()),
                    network.link(from, to),
                    server,
                    network.link(to, from));
            Ports ports = network.ports(to);
            socket.use(end);
            end.connect(() -> ports.isListening(server.getPort()), ports::accept);
        }
    }

    void send(SimProcess to, Runnable onArrival) {
        if (process.isAlive() && to.isAlive()) {
            messages.computeIfAbsent(to, key -> new Pipe(network.link(process.machine(), to.machine())))
                    .send(() -> to.loop().executeIo(onArrival));
        }
    }

    void opened(SimSocket socket) {
        connections.add(socket);
    }

    void closed(SimSocket socket) {
        connections.remove(socket);
    }

    void sever(Link link) {
        connections.stream()
                .map(SimSocket::end)
                .filter(end -> end.out.link.equals(link))
                .forEach(TcpEnd::sever);
    }
}
