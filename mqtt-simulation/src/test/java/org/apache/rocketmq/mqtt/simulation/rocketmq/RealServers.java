// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.awaitility.Awaitility;

/** Processes of an unchanged RocketMQ, with the settings that the model reports. The embedded one has another store. */
final class RealServers implements Servers {
    private static final String LOOPBACK = "127.0.0.1";

    private final Path folder;
    private final String classPath;
    private final Map<String, ChildProcess> processes = new LinkedHashMap<>();
    private final BrokerSetup setup;
    private final int controllerPort = FreePorts.one();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final int nameServerPort = FreePorts.one();
    private final int masterPort = FreePorts.last(4) - 1; // a broker also uses the ports at -2 and +1
    private final int slavePort = FreePorts.last(4) - 1;

    RealServers(BrokerSetup setup, Path folder) throws IOException {
        this.folder = folder;
        this.setup = setup;
        // This JVM lacks the libraries of the controller.
        this.classPath = setup.replication().hasController()
                ? "../mqtt-embedded/proxy/target/lib/*"
                : setup.isV5() ? librariesOfThisJvm() : "../mqtt-embedded/rocketmq-4.9/target/lib/*";
        Path conf = Files.createDirectories(folder.resolve("conf"));
        for (String part : List.of("namesrv", "broker")) {
            Files.writeString(
                    conf.resolve("logback_" + part + ".xml"), "<configuration><root level=\"OFF\"/></configuration>");
        }
        try {
            launch("names", "namesrv.NamesrvStartup", "listenPort=" + nameServerPort + controllerSettings());
            launch("master", "broker.BrokerStartup", brokerSettings(setup, 0, masterPort));
            launch("slave", "broker.BrokerStartup", brokerSettings(setup, 1, slavePort));
        } catch (IOException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Without the modules of this project: the embedded broker replaces a service of RocketMQ. */
    private static String librariesOfThisJvm() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry ->
                        entry.endsWith(".jar") && !new File(entry).getName().startsWith("mqtt-"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private String controllerSettings() {
        return !setup.replication().hasController()
                ? ""
                : String.join(
                        "\n",
                        "",
                        "enableControllerInNamesrv=true",
                        "controllerDLegerGroup=controllers",
                        "controllerDLegerPeers=n0-" + LOOPBACK + ":" + controllerPort,
                        "controllerDLegerSelfId=n0",
                        "mappedFileSize=1048576");
    }

    private String brokerSettings(BrokerSetup setup, int id, int port) {
        return setup.configuration(BROKER, id, PermName.PERM_READ | PermName.PERM_WRITE)
                + String.join(
                        "\n",
                        "namesrvAddr=" + LOOPBACK + ":" + nameServerPort,
                        "listenPort=" + port,
                        "haListenPort=" + (port + 1),
                        "registerNameServerPeriod=10000",
                        "brokerIP1=" + LOOPBACK,
                        "brokerIP2=" + LOOPBACK,
                        "mappedFileSizeConsumeQueue=20000",
                        "maxHashSlotNum=1000",
                        "maxIndexNum=4000",
                        "timerWheelEnable=" + (id == 0),
                        "waitTimeMillsInSendQueue=30000",
                        "osPageCacheBusyTimeOutMills=30000",
                        "diskMaxUsedSpaceRatio=95",
                        setup.replication().hasController()
                                ? "brokerId=-1\nbrokerRole=SLAVE\ntimerWheelEnable=false\ncontrollerAddr=" + LOOPBACK
                                        + ":" + controllerPort
                                : "");
    }

    private void launch(String name, String main, String settings) throws IOException {
        Path conf = Files.writeString(folder.resolve(name + ".conf"), settings + "\nbindAddress=" + LOOPBACK);
        Path output = folder.resolve(name + ".out");
        List<String> command = Jvm.server("-Xmx256m");
        command.addAll(EmbeddedProcess.SHORT_LIVED);
        command.addAll(Jvm.opensForRocketMq());
        command.addAll(List.of(
                "-Djava.net.preferIPv4Stack=true",
                "-Dtls.server.mode=disabled",
                "-Dlogback.configurationFile=" + folder.resolve("conf/logback_broker.xml"),
                "-Djava.io.tmpdir=" + folder,
                "-Drocketmq.home.dir=" + folder,
                "-Duser.home=" + folder.resolve(name),
                "-cp",
                classPath,
                "org.apache.rocketmq." + main,
                "-c",
                conf.toString()));
        int seconds = (int) PATIENCE.toSeconds();
        ChildProcess process =
                new ChildProcess(name, new ProcessBuilder(command).redirectOutput(output.toFile()), seconds, seconds);
        processes.put(name, process);
        process.readyWhenPrinted("boot success").start();
    }

    @Override
    public InetSocketAddress nameServer() {
        return new InetSocketAddress(LOOPBACK, nameServerPort);
    }

    @Override
    public InetSocketAddress master() {
        return new InetSocketAddress(LOOPBACK, masterPort);
    }

    @Override
    public InetSocketAddress slave() {
        return new InetSocketAddress(LOOPBACK, slavePort);
    }

    @Override
    public ChannelFuture connect(InetSocketAddress server, Consumer<Channel> init) {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        init.accept(channel);
                    }
                })
                .connect(server);
    }

    @Override
    public RemotingCommand await(CompletableFuture<RemotingCommand> answer) {
        return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void awaitUntil(BooleanSupplier condition) {
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition::getAsBoolean);
    }

    @Override
    public void stopReplication() {
        try {
            processes.get("slave").pause();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The slave is killed too, or it would read the last messages from its socket. */
    @Override
    public void failOver(BooleanSupplier isElected) {
        Stream.of("master", "slave").forEach(name -> processes.get(name).kill());
        try {
            launch("slave", "broker.BrokerStartup", brokerSettings(setup, 1, slavePort));
            awaitUntil(isElected);
            launch("master", "broker.BrokerStartup", brokerSettings(setup, 0, masterPort));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
