// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.memory;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.KVTable;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A name server and a broker on one port of 127.0.0.1. They have every topic, and answer only the requests that storing
 * and reading messages needs. Each connection has a thread that reads, and one thread answers for all.
 */
public final class MemoryRocketMq implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemoryRocketMq.class);
    private static final String CLUSTER = "memory";
    private static final String BROKER = "memory";

    private final Host host;
    private final ExecutorService owner;
    private final ServerSocket server;
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final MemoryLightQueues queues = new MemoryLightQueues();

    public MemoryRocketMq(Host host) throws IOException {
        this.host = host;
        this.owner = host.newPool("memory-rocketmq", 1, Integer.MAX_VALUE);
        server = new ServerSocket(0, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        runOnNewThread(this::accept);
    }

    /** {@code host:port} of the name server. */
    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void runOnNewThread(Runnable task) {
        ExecutorService thread = host.newPool("memory-rocketmq", 1, 1);
        thread.execute(task);
        thread.shutdown();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = server.accept();
                connections.add(connection);
                connection.setTcpNoDelay(true);
                runOnNewThread(() -> serve(connection));
            }
        } catch (IOException e) {
            LOG.debug("no further connections", e); // closed
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(connection.getInputStream()));
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                RemotingCommand request = RemotingCommand.decode(frame);
                owner.execute(() -> handle(connection, request));
            }
        } catch (IOException | RemotingCommandException | RejectedExecutionException e) {
            LOG.debug("connection closed", e); // by the gateway
        }
    }

    private void handle(Socket connection, RemotingCommand request) {
        try {
            RemotingCommand response = answer(request, each -> send(connection, request, each));
            if (response != null) {
                send(connection, request, response);
            }
        } catch (RemotingCommandException e) {
            send(connection, request, RemotingCommand.createResponseCommand(ResponseCode.SYSTEM_ERROR, e.toString()));
        }
    }

    private static void send(Socket connection, RemotingCommand request, RemotingCommand response) {
        response.setOpaque(request.getOpaque());
        response.setSerializeTypeCurrentRPC(SerializeType.JSON); // like a broker, in any format of the request
        response.markResponseType();
        byte[] frame = response.encode().array();
        try {
            connection.getOutputStream().write(frame);
        } catch (IOException e) {
            LOG.debug("no answer to request {}", request.getCode(), e);
        }
    }

    /** @param later answers a held pull. @return null if the pull is held */
    private @Nullable RemotingCommand answer(RemotingCommand request, MemoryLightQueues.Answer later)
            throws RemotingCommandException {
        return switch (request.getCode()) {
            case RequestCode.GET_BROKER_CLUSTER_INFO -> withBody(cluster());
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> withBody(route());
            case RequestCode.GET_BROKER_RUNTIME_INFO -> withBody(runtimeInfo());
            case RequestCode.GET_BROKER_CONFIG -> RemotingCommand.createResponseCommand(ResponseCode.SUCCESS, "");
            case RequestCode.SEND_MESSAGE_V2 ->
                queues.store(request.decodeCommandCustomHeader(SendMessageRequestHeaderV2.class), request.getBody());
            case RequestCode.PULL_MESSAGE ->
                queues.pull(request.decodeCommandCustomHeader(PullMessageRequestHeader.class), later);
            case RequestCode.GET_MAX_OFFSET -> {
                GetMaxOffsetResponseHeader end = new GetMaxOffsetResponseHeader();
                end.setOffset(queues.end(request.decodeCommandCustomHeader(GetMaxOffsetRequestHeader.class)
                        .getTopic()));
                yield RemotingCommand.createResponseCommandWithHeader(ResponseCode.SUCCESS, end);
            }
            default ->
                RemotingCommand.createResponseCommand(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "request code " + request.getCode());
        };
    }

    private static RemotingCommand withBody(RemotingSerializable body) {
        RemotingCommand response = RemotingCommand.createResponseCommand(ResponseCode.SUCCESS, "");
        response.setBody(body.encode());
        return response;
    }

    private BrokerData broker() {
        return new BrokerData(CLUSTER, BROKER, new HashMap<>(Map.of(MixAll.MASTER_ID, address())));
    }

    private ClusterInfo cluster() {
        ClusterInfo cluster = new ClusterInfo();
        cluster.setBrokerAddrTable(new HashMap<>(Map.of(BROKER, broker())));
        cluster.setClusterAddrTable(new HashMap<>());
        return cluster;
    }

    private TopicRouteData route() {
        QueueData queue = new QueueData();
        queue.setBrokerName(BROKER);
        queue.setReadQueueNums(1);
        queue.setWriteQueueNums(1);
        queue.setPerm(PermName.PERM_READ | PermName.PERM_WRITE);
        TopicRouteData route = new TopicRouteData();
        route.setBrokerDatas(List.of(broker()));
        route.setQueueDatas(List.of(queue));
        return route;
    }

    private KVTable runtimeInfo() {
        KVTable info = new KVTable();
        info.setTable(new HashMap<>(Map.of("commitLogMaxOffset", Long.toString(queues.commitLogEnd()))));
        return info;
    }

    @Override
    public void close() throws IOException {
        owner.shutdownNow();
        server.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
