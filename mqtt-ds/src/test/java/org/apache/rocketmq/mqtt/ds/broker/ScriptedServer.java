// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.common.TlsMode;
import org.apache.rocketmq.remoting.netty.NettyRemotingServer;
import org.apache.rocketmq.remoting.netty.NettyRequestProcessor;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.remoting.netty.TlsSystemConfig;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.KVTable;
import org.apache.rocketmq.remoting.protocol.header.SendMessageResponseHeader;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.jspecify.annotations.Nullable;

/**
 * A name server and broker with responses defined by the test, for situations that are hard to create with a real one.
 * Does not answer requests without a defined response. Speaks RocketMQ's remoting protocol on its own port.
 */
public final class ScriptedServer implements AutoCloseable {

    /** Like a slow broker, the server answers these late, when the test defines their response. */
    private static final Set<Integer> PROBES =
            Set.of(RequestCode.GET_BROKER_RUNTIME_INFO, RequestCode.GET_BROKER_HA_STATUS);

    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final NettyRemotingServer server;
    private final Map<Integer, Function<RemotingCommand, @Nullable RemotingCommand>> answers =
            new ConcurrentHashMap<>();
    private final List<Integer> asked = new CopyOnWriteArrayList<>();
    private final Set<String> connections = ConcurrentHashMap.newKeySet();

    private final List<Unanswered> unanswered = new ArrayList<>(); // owned by the executor
    private final Queue<Unanswered> heldPulls = new ArrayDeque<>(); // owned by the executor

    private record Unanswered(ChannelHandlerContext connection, RemotingCommand request) {}

    public ScriptedServer() {
        server = withoutTls();
        server.registerDefaultProcessor(
                new NettyRequestProcessor() {
                    @Override
                    public @Nullable RemotingCommand processRequest(
                            ChannelHandlerContext connection, RemotingCommand request) {
                        connections.add(connection.channel().id().asLongText());
                        asked.add(request.getCode());
                        Function<RemotingCommand, @Nullable RemotingCommand> answer = answers.get(request.getCode());
                        if (answer == null && PROBES.contains(request.getCode())) {
                            unanswered.add(new Unanswered(connection, request));
                        }
                        RemotingCommand response = answer == null ? null : answer.apply(request);
                        if (response == null && request.getCode() == RequestCode.PULL_MESSAGE) {
                            heldPulls.add(new Unanswered(connection, request));
                        }
                        return response;
                    }

                    @Override
                    public boolean rejectRequest() {
                        return false;
                    }
                },
                executor);
        server.start();
    }

    /** Without TLS, even if another test in this JVM has enabled it. */
    private static NettyRemotingServer withoutTls() {
        TlsSystemConfig.tlsMode = TlsMode.DISABLED;
        NettyServerConfig config = new NettyServerConfig();
        config.setBindAddress("127.0.0.1");
        config.setListenPort(0);
        return new NettyRemotingServer(config);
    }

    public String address() {
        return "127.0.0.1:" + server.localListenPort();
    }

    /** The codes of all requests, in the order of their arrival. */
    public List<Integer> asked() {
        return asked;
    }

    /** The number of connections that sent a request. */
    public int connections() {
        return connections.size();
    }

    public ScriptedServer answers(int requestCode, Function<RemotingCommand, @Nullable RemotingCommand> answer) {
        answers.put(requestCode, answer);
        if (PROBES.contains(requestCode) && !executor.isShutdown()) {
            executor.execute(() -> answerLate(requestCode, answer));
        }
        return this;
    }

    private void answerLate(int requestCode, Function<RemotingCommand, @Nullable RemotingCommand> answer) {
        for (Unanswered each : List.copyOf(unanswered)) {
            RemotingCommand response = each.request().getCode() == requestCode ? answer.apply(each.request()) : null;
            if (response != null) {
                unanswered.remove(each);
                reply(each, response);
            }
        }
    }

    private static void reply(Unanswered to, RemotingCommand response) {
        response.setOpaque(to.request().getOpaque());
        response.markResponseType();
        var _ = to.connection().writeAndFlush(response);
    }

    /** Makes a change once, while the answer to the next such request is ready but not sent. */
    public void beforeNextAnswer(int requestCode, Runnable change) {
        Function<RemotingCommand, @Nullable RemotingCommand> usual = Objects.requireNonNull(answers.get(requestCode));
        answers.put(requestCode, request -> {
            answers.put(requestCode, usual);
            RemotingCommand response = usual.apply(request);
            change.run();
            return response;
        });
    }

    /** Answers the oldest pull that has got no answer. */
    public void answerHeldPull(Function<RemotingCommand, RemotingCommand> answer) {
        executor.execute(() -> {
            Unanswered held = heldPulls.remove();
            reply(held, answer.apply(held.request()));
        });
    }

    public void ignores(int requestCode) {
        answers.remove(requestCode);
    }

    /** As a name server: lists these brokers, with the address of each master. */
    public ScriptedServer lists(Map<String, String> masters) {
        return lists(brokers("cluster", masters));
    }

    /** As a name server of two clusters. */
    public ScriptedServer lists(
            String one, Map<String, String> itsMasters, String other, Map<String, String> otherMasters) {
        List<BrokerData> all = new ArrayList<>(brokers(one, itsMasters));
        all.addAll(brokers(other, otherMasters));
        return lists(all);
    }

    private ScriptedServer lists(List<BrokerData> brokers) {
        ClusterInfo cluster = new ClusterInfo();
        cluster.setBrokerAddrTable(new HashMap<>());
        cluster.setClusterAddrTable(new HashMap<>());
        brokers.forEach(data -> cluster.getBrokerAddrTable().put(data.getBrokerName(), data));
        return answers(RequestCode.GET_BROKER_CLUSTER_INFO, request -> withBody(cluster));
    }

    /** As a name server: one broker, with the addresses of its master (0) and its slaves. */
    public ScriptedServer lists(String name, Map<Long, String> servers) {
        ClusterInfo cluster = new ClusterInfo();
        cluster.setBrokerAddrTable(
                new HashMap<>(Map.of(name, new BrokerData("cluster", name, new HashMap<>(servers)))));
        cluster.setClusterAddrTable(new HashMap<>());
        return answers(RequestCode.GET_BROKER_CLUSTER_INFO, request -> withBody(cluster));
    }

    /** As a name server: every topic has one queue at each of these brokers. */
    public ScriptedServer routes(Map<String, String> masters) {
        return routes(() -> masters);
    }

    /** The same with brokers that may differ for each request. */
    public ScriptedServer routes(Supplier<Map<String, String>> masters) {
        return answers(RequestCode.GET_ROUTEINFO_BY_TOPIC, request -> withBody(routeOf(masters.get())));
    }

    /** The same after {@code mqadmin wipeWritePerm} for one broker. */
    public ScriptedServer routes(Map<String, String> masters, String readOnly) {
        TopicRouteData route = routeOf(masters);
        route.getQueueDatas().stream()
                .filter(queues -> queues.getBrokerName().equals(readOnly))
                .forEach(queues -> queues.setPerm(PermName.PERM_READ));
        return answers(RequestCode.GET_ROUTEINFO_BY_TOPIC, request -> withBody(route));
    }

    private static TopicRouteData routeOf(Map<String, String> masters) {
        TopicRouteData route = new TopicRouteData();
        route.setBrokerDatas(brokers("cluster", masters));
        route.setQueueDatas(masters.keySet().stream()
                .map(name -> {
                    QueueData queues = new QueueData();
                    queues.setBrokerName(name);
                    queues.setReadQueueNums(1);
                    queues.setWriteQueueNums(1);
                    queues.setPerm(PermName.PERM_READ | PermName.PERM_WRITE);
                    return queues;
                })
                .toList());
        return route;
    }

    private static List<BrokerData> brokers(String cluster, Map<String, String> masters) {
        return masters.entrySet().stream()
                .map(each -> new BrokerData(cluster, each.getKey(), new HashMap<>(Map.of(0L, each.getValue()))))
                .toList();
    }

    /** As a broker: its commit log ends there. */
    public ScriptedServer endsAt(long commitLogOffset) {
        return reports(Map.of("commitLogMaxOffset", Long.toString(commitLogOffset)));
    }

    /** As a broker: its runtime information and its configuration. */
    public ScriptedServer reports(Map<String, String> runtimeInfo, String configuration) {
        return reports(runtimeInfo).answers(RequestCode.GET_BROKER_CONFIG, request -> {
            RemotingCommand response = code(ResponseCode.SUCCESS, "");
            response.setBody(configuration.getBytes(StandardCharsets.UTF_8));
            return response;
        });
    }

    private ScriptedServer reports(Map<String, String> runtimeInfo) {
        KVTable figures = new KVTable();
        figures.setTable(new HashMap<>(runtimeInfo));
        return answers(RequestCode.GET_BROKER_RUNTIME_INFO, request -> withBody(figures));
    }

    /** As a broker of RocketMQ 5: answers the request for the end of its commit log alone. */
    ScriptedServer tellsLogEnd(long commitLogOffset) {
        HARuntimeInfo status = new HARuntimeInfo();
        status.setMasterCommitLogMaxOffset(commitLogOffset);
        return answers(RequestCode.GET_BROKER_HA_STATUS, request -> withBody(status));
    }

    /** As a master of RocketMQ 5: the ends of its commit log and of that of its slave, which is in sync. */
    public ScriptedServer replicates(long masterEnd, long slaveEnd) {
        HARuntimeInfo.HAConnectionRuntimeInfo slave = new HARuntimeInfo.HAConnectionRuntimeInfo();
        slave.setSlaveAckOffset(slaveEnd);
        slave.setInSync(true);
        HARuntimeInfo status = new HARuntimeInfo();
        status.setMasterCommitLogMaxOffset(masterEnd);
        status.setInSyncSlaveNums(1);
        status.getHaConnectionInfo().add(slave);
        return answers(RequestCode.GET_BROKER_HA_STATUS, request -> withBody(status));
    }

    /** As a broker in controller mode that has been the master from the beginning of its log. */
    public ScriptedServer isFirstMaster() {
        EpochEntryCache epochs = new EpochEntryCache("cluster", "broker-a", 0, List.of(new EpochEntry(1, 0)), 0);
        return answers(RequestCode.GET_BROKER_EPOCH_CACHE, request -> withBody(epochs));
    }

    /** As a broker: stores what is sent, at this offset of its commit log. */
    public ScriptedServer storesAt(long commitLogOffset) {
        return answers(RequestCode.SEND_MESSAGE_V2, request -> {
            RemotingCommand stored = RemotingCommand.createResponseCommand(SendMessageResponseHeader.class);
            stored.setCode(ResponseCode.SUCCESS);
            SendMessageResponseHeader header = (SendMessageResponseHeader) stored.readCustomHeader();
            header.setMsgId("7F00000100002A9F" + String.format("%016X", commitLogOffset));
            header.setQueueId(0);
            header.setQueueOffset(0L);
            return stored;
        });
    }

    /** As a broker: all its queues are empty. */
    public ScriptedServer hasEmptyQueues() {
        answers(RequestCode.QUERY_MESSAGE, request -> code(ResponseCode.QUERY_NOT_FOUND, "none"));
        queuesEndAt(0);
        return answers(
                RequestCode.PULL_MESSAGE,
                request -> withFields(
                        ResponseCode.PULL_NOT_FOUND,
                        Map.of(
                                "suggestWhichBrokerId",
                                "0",
                                "nextBeginOffset",
                                "0",
                                "minOffset",
                                "0",
                                "maxOffset",
                                "0")));
    }

    /** As a broker: pulls return only this message of a queue. Its offsets in queue and log are equal. */
    public ScriptedServer hasOneMessage(String key, long offset, long end) {
        return queuesEndAt(end).answers(RequestCode.PULL_MESSAGE, request -> {
            long from = Long.parseLong(request.getExtFields().get("queueOffset"));
            boolean isFound = from <= offset;
            RemotingCommand response = withFields(
                    isFound ? ResponseCode.SUCCESS : ResponseCode.PULL_NOT_FOUND,
                    Map.of(
                            "suggestWhichBrokerId",
                            "0",
                            "nextBeginOffset",
                            Long.toString(isFound ? offset + 1 : end),
                            "minOffset",
                            "0",
                            "maxOffset",
                            Long.toString(end)));
            if (isFound) {
                response.setBody(encoded(offset, 200, key));
            }
            return response;
        });
    }

    public ScriptedServer queuesEndAt(long offset) {
        return answers(
                RequestCode.GET_MAX_OFFSET,
                request -> withFields(ResponseCode.SUCCESS, Map.of("offset", Long.toString(offset))));
    }

    /** As a broker: a search finds only this key. Only then it tells where the last message in its index is. */
    public ScriptedServer indexes(String key, long lastCommitLogOffset) {
        return answers(RequestCode.QUERY_MESSAGE, request -> {
            boolean isFound = key.equals(request.getExtFields().get("key"));
            return withFields(
                    isFound ? ResponseCode.SUCCESS : ResponseCode.QUERY_NOT_FOUND,
                    Map.of(
                            "indexLastUpdatePhyoffset",
                            Long.toString(isFound ? lastCommitLogOffset : 0),
                            "indexLastUpdateTimestamp",
                            "0"));
        });
    }

    /** As a broker: its commit log consists of messages of one size with these keys. An empty one stands for none. */
    public ScriptedServer hasLog(int messageBytes, String... keys) {
        return tellsLogEnd((long) messageBytes * keys.length).answers(RequestCode.VIEW_MESSAGE_BY_ID, request -> {
            int offset = Integer.parseInt(request.getExtFields().get("offset"));
            RemotingCommand response = code(ResponseCode.SUCCESS, "");
            response.setBody(encoded(offset, messageBytes, keys[offset / messageBytes]));
            return response;
        });
    }

    /** As a broker with RocksDB: the latest marker that can be read is there. Other queues are answered as before. */
    public ScriptedServer showsMarkerAt(long commitLogOffset) {
        Function<RemotingCommand, @Nullable RemotingCommand> others =
                answers.getOrDefault(RequestCode.PULL_MESSAGE, request -> null);
        return answers(RequestCode.PULL_MESSAGE, request -> {
            if (!Markers.QUEUE.equals(request.getExtFields().get("topic"))) {
                return others.apply(request);
            }
            RemotingCommand response = code(ResponseCode.SUCCESS, "");
            response.setBody(encoded(commitLogOffset, 200, "marker"));
            return response;
        });
    }

    static byte[] encoded(long commitLogOffset, int bytes, String key) {
        MessageExt message = new MessageExt();
        message.setTopic("other");
        message.setBody(new byte[1]);
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        message.setCommitLogOffset(commitLogOffset);
        message.setQueueOffset(commitLogOffset);
        message.setStoreSize(bytes);
        if (!key.isEmpty()) {
            MessageAccessor.putProperty(message, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, key);
        }
        try {
            return MessageDecoder.encode(message, false);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    static RemotingCommand withFields(int responseCode, Map<String, String> fields) {
        RemotingCommand response = code(responseCode, "");
        fields.forEach(response::addExtField);
        return response;
    }

    public static RemotingCommand code(int responseCode, String remark) {
        return RemotingCommand.createResponseCommand(responseCode, remark);
    }

    static RemotingCommand withBody(RemotingSerializable body) {
        RemotingCommand response = RemotingCommand.createResponseCommand(ResponseCode.SUCCESS, "");
        response.setBody(body.encode());
        return response;
    }

    @Override
    public void close() {
        server.shutdown();
        executor.shutdownNow();
    }
}
