// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.jspecify.annotations.Nullable;

/**
 * A name server and a broker of any RocketMQ release, each in its own process. After {@link #kill}, {@link #start} uses
 * the same data and ports. RocketMQ 4.9 and the port for replication listen on all addresses of the host;
 * this cannot be changed. For one thread.
 */
final class RocketMqProcess implements RocketMqUnderTest.Killable {

    private static final int PATIENCE_SECONDS = 60;
    private static final int PORTS_BELOW_THE_BROKERS = 2;

    private final Path libraries;
    private final Path folder;
    private final int nameServerPort;
    private final int brokerPort;
    private final Map<String, String> environment = new HashMap<>();
    private @Nullable ChildProcess nameServer;
    private @Nullable ChildProcess broker;

    /**
     * @param libraries folder of the version's jars
     * @param folder for its data, configuration and logs
     * @param properties {@code key=value}, for the broker; they replace the defaults below
     */
    RocketMqProcess(Path libraries, Path folder, String... properties) throws IOException {
        this(libraries, folder, FreePorts.one(), List.of(), List.of(properties));
    }

    /**
     * Returns a RocketMQ 5 broker in controller mode. The controller runs in the process of the name server.
     *
     * @param controller {@code host:port} for the controller
     */
    static RocketMqProcess withController(Path libraries, Path folder, String controller) throws IOException {
        List<String> ofNameServer = List.of(
                "enableControllerInNamesrv=true",
                "controllerDLegerGroup=controllers",
                "controllerDLegerPeers=n0-" + controller,
                "controllerDLegerSelfId=n0",
                "controllerStorePath=" + folder.resolve("controller"),
                "mappedFileSize=1048576");
        return new RocketMqProcess(libraries, folder, FreePorts.one(), ofNameServer, controllerMode(controller));
    }

    /** The settings of RocketMQ's conf/controller/quick-start. The controller assigns the ID and the role. */
    private static List<String> controllerMode(String controller) {
        return List.of(
                "enableControllerMode=true",
                "controllerAddr=" + controller,
                "allAckInSyncStateSet=true",
                "brokerId=-1",
                "brokerRole=SLAVE");
    }

    /** Returns a slave of this broker. The master and its name server must be running. */
    RocketMqProcess slave() throws IOException {
        return slave(List.of("brokerRole=SLAVE", "brokerId=1"));
    }

    /** Returns a slave that the controller can elect. The master and its name server must be running. */
    RocketMqProcess electableSlave(String controller) throws IOException {
        return slave(controllerMode(controller));
    }

    private RocketMqProcess slave(List<String> properties) throws IOException {
        RocketMqProcess slave =
                new RocketMqProcess(libraries, folder.resolve("slave"), nameServerPort, List.of(), properties);
        slave.nameServer = nameServer;
        return slave;
    }

    private RocketMqProcess(
            Path libraries, Path folder, int nameServerPort, List<String> nameServerProperties, List<String> properties)
            throws IOException {
        if (!Files.isDirectory(libraries)) {
            throw new IllegalStateException(
                    libraries + " is missing (expected: the jars of a RocketMQ, which the build puts there)");
        }
        this.libraries = libraries.toRealPath();
        this.folder = Files.createDirectories(folder).toRealPath();
        this.nameServerPort = nameServerPort;
        this.brokerPort = FreePorts.last(PORTS_BELOW_THE_BROKERS + 2) - 1;
        Path conf = Files.createDirectories(this.folder.resolve("conf"));
        for (String part : List.of("namesrv", "broker")) {
            Files.writeString(conf.resolve("logback_" + part + ".xml"), logging(part));
        }
        List<String> ofNameServer = new ArrayList<>(List.of(
                "bindAddress=127.0.0.1",
                "listenPort=" + nameServerPort,
                "kvConfigPath=" + this.folder.resolve("kvConfig.json")));
        ofNameServer.addAll(nameServerProperties);
        Files.write(conf.resolve("namesrv.conf"), ofNameServer);
        List<String> ofBroker = new ArrayList<>(brokerConf());
        ofBroker.addAll(properties); // the last line with a key applies
        Files.write(conf.resolve("broker.conf"), ofBroker);
    }

    private List<String> brokerConf() {
        return List.of(
                "brokerClusterName=DefaultCluster",
                "brokerName=broker-a",
                "brokerId=0",
                "brokerRole=ASYNC_MASTER",
                "flushDiskType=ASYNC_FLUSH",
                "namesrvAddr=" + nameServer(),
                "bindAddress=127.0.0.1",
                "listenPort=" + brokerPort,
                "haListenPort=" + (brokerPort + 1),
                "brokerIP1=127.0.0.1",
                "brokerIP2=127.0.0.1",
                "storePathRootDir=" + folder.resolve("store"),
                "storePathCommitLog=" + folder.resolve("store/commitlog"),
                // Required by the gateway.
                "enableLmq=true",
                "enableMultiDispatch=true",
                "enablePropertyFilter=true",
                "maxLmqConsumeQueueNum=2000000",
                // Small files for tests.
                "mappedFileSizeCommitLog=67108864",
                "mappedFileSizeConsumeQueue=20000",
                "maxHashSlotNum=50000",
                "maxIndexNum=200000",
                "waitTimeMillsInSendQueue=3000",
                "diskMaxUsedSpaceRatio=95");
    }

    private String logging(String part) {
        return "<configuration><appender name=\"FILE\" class=\"ch.qos.logback.core.FileAppender\"><file>"
                + folder.resolve(part + ".log")
                + "</file><encoder><pattern>%d %p %c - %m%n</pattern></encoder></appender>"
                + "<root level=\"INFO\"><appender-ref ref=\"FILE\"/></root></configuration>";
    }

    @Override
    public String nameServer() {
        return "127.0.0.1:" + nameServerPort;
    }

    /** Starts the processes that are not running, and waits until the name server lists the broker. */
    @Override
    public void start() throws IOException {
        if (nameServer == null) {
            nameServer = launch("namesrv", "org.apache.rocketmq.namesrv.NamesrvStartup", "-Xmx128m");
            awaitStart(nameServer, "namesrv");
        }
        deleteEmptyStoreFiles();
        broker = launch("broker", "org.apache.rocketmq.broker.BrokerStartup", "-Xmx512m");
        awaitStart(broker, "broker");
        awaitRegistration();
    }

    /** A kill can leave a new file empty, and 4.9 does not start with it. See docs/start/existing-cluster.md. */
    private void deleteEmptyStoreFiles() throws IOException {
        for (String name : List.of("store/commitlog", "store/consumequeue")) {
            try (Stream<Path> empty = Files.find(
                    Files.createDirectories(folder.resolve(name)),
                    Integer.MAX_VALUE,
                    (file, attributes) -> attributes.isRegularFile() && attributes.size() == 0)) {
                for (Path file : empty.toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private ChildProcess launch(String part, String main, String heap) throws IOException {
        Path conf = folder.resolve("conf");
        List<String> command = Jvm.server(
                heap, "-Djava.net.preferIPv4Stack=true", "-Dtls.server.mode=disabled", "-Dtls.test.mode.enable=false");
        command.addAll(EmbeddedProcess.SHORT_LIVED);
        command.addAll(Jvm.opensForRocketMq());
        command.addAll(List.of(
                "-Drocketmq.home.dir=" + folder,
                "-Duser.home=" + folder,
                "-Drmq.logback.configurationFile=" + conf.resolve("logback_" + part + ".xml"),
                "-cp",
                libraries + "/*",
                main,
                "-c",
                conf.resolve(part + ".conf").toString()));

        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(output(part).toFile());
        builder.environment().putAll(environment);
        ChildProcess process = new ChildProcess(part, builder, PATIENCE_SECONDS, PATIENCE_SECONDS);
        process.readyWhenPrinted("boot success").begin();
        return process;
    }

    /** For the processes that start from now on. */
    void setVariable(String name, String value) {
        environment.put(name, value);
    }

    int brokerPort() {
        return brokerPort;
    }

    String brokerAddress() {
        return "127.0.0.1:" + brokerPort;
    }

    Process broker() {
        return Objects.requireNonNull(broker).process();
    }

    /** @param part {@code namesrv} or {@code broker} */
    Path output(String part) {
        return folder.resolve(part + ".out");
    }

    private void awaitStart(ChildProcess process, String part) throws IOException {
        try {
            process.awaitReady();
        } catch (IOException e) {
            throw new IllegalStateException(part + " did not start: " + warnings(part), e);
        }
    }

    /** A broker that cannot load its store prints nothing. */
    private List<String> warnings(String part) throws IOException {
        Path log = folder.resolve(part + ".log");
        if (Files.notExists(log)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                    .toList();
        }
    }

    private void awaitRegistration() {
        DefaultMQAdminExt admin = SdkClients.admin();
        try {
            SdkClients.start(admin, nameServer());
            await().atMost(PATIENCE_SECONDS, SECONDS)
                    .ignoreExceptionsMatching(e -> e instanceof RemotingException || e instanceof MQBrokerException)
                    .until(() -> admin.examineBrokerClusterInfo().getBrokerAddrTable().values().stream()
                            .anyMatch(known -> known.getBrokerAddrs().containsValue(brokerAddress())));
        } catch (MQClientException e) {
            throw new IllegalStateException("cannot ask " + nameServer(), e);
        } finally {
            SdkClients.inBackground(admin::shutdown);
        }
    }

    /**
     * Waits until a slave confirms the messages of this sync master. A slave of RocketMQ 4.9 connects up to 5 s after its
     * start, and asks for the log 5 s later. In between, the master holds each send for 3 s, which is the SDK's time-out.
     */
    void awaitReplication() {
        DefaultMQProducer probe = new DefaultMQProducer("replication-probe");
        try {
            SdkClients.start(probe, nameServer());
            await().atMost(PATIENCE_SECONDS, SECONDS)
                    .pollInterval(Duration.ofMillis(250))
                    .until(() -> probe.send(new Message(TopicValidator.RMQ_SYS_BENCHMARK_TOPIC, new byte[1]))
                                    .getSendStatus()
                            == SendStatus.SEND_OK);
        } catch (MQClientException e) {
            throw new IllegalStateException("cannot send to " + nameServer(), e);
        } finally {
            SdkClients.inBackground(probe::shutdown);
        }
    }

    @Override
    public void stop() {
        Process running = broker();
        running.destroy();
        running.onExit().join();
        broker = null;
    }

    /** Kills the broker. The name server keeps running. */
    @Override
    public void kill() {
        end(broker);
        broker = null;
    }

    @Override
    public void close() {
        kill();
        end(nameServer);
        nameServer = null;
    }

    private static void end(@Nullable ChildProcess process) {
        Optional.ofNullable(process).ifPresent(ChildProcess::close);
    }
}
