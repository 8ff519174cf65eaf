// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Port;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.BrokerReplicasInfo;
import org.apache.rocketmq.remoting.protocol.body.BrokerReplicasInfo.ReplicasInfo;

/** The requests of an operator to the name server, the controller and the brokers. Safe for any thread. */
final class RocketMqAdmin implements AutoCloseable {
    private static final int REQUEST_MILLIS = 2_000;

    private final Layout layout;
    private final NettyRemotingClient remoting = new NettyRemotingClient(new NettyClientConfig());

    RocketMqAdmin(Layout layout) {
        this.layout = layout;
        remoting.start();
    }

    /** Whether the name server knows this replica of a broker. */
    boolean isRegistered(Node replica) throws IOException {
        byte[] brokers = succeed(address(Layout.NAMES), request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of()))
                .getBody();
        return new String(brokers, StandardCharsets.UTF_8).contains(layout.name(replica, Port.SERVICE));
    }

    /** Like {@code mqadmin wipeWritePerm} and {@code addWritePerm}. */
    void setWritable(Node broker, boolean writable) throws IOException {
        int code = writable ? RequestCode.ADD_WRITE_PERM_OF_BROKER : RequestCode.WIPE_WRITE_PERM_OF_BROKER;
        succeed(address(Layout.NAMES), request(code, Map.of("brokerName", broker.toString())));
    }

    /** The replica of the first broker that the controller has elected. */
    Node master() throws IOException {
        String address = replicas().getMasterAddress();
        return layout.replicas().stream()
                .filter(replica -> layout.name(replica, Port.SERVICE).equals(address))
                .findFirst()
                .orElseThrow(() -> new IOException("the controller has elected no master"));
    }

    /** Whether the controller could elect either replica of the first broker. */
    boolean areReplicasInSync() throws IOException {
        return replicas().getInSyncReplicas().size() == layout.replicas().size();
    }

    private ReplicasInfo replicas() throws IOException {
        String broker = Layout.REPLICATED.toString();
        RemotingCommand request = request(RequestCode.CONTROLLER_GET_SYNC_STATE_DATA, Map.of());
        request.setBody(RemotingSerializable.encode(List.of(broker)));
        byte[] answer = succeed(layout.controller(), request).getBody();
        ReplicasInfo replicas = RemotingSerializable.decode(answer, BrokerReplicasInfo.class)
                .getReplicasInfoTable()
                .get(broker);
        if (replicas == null) {
            throw new IOException("the controller does not know " + broker);
        }
        return replicas;
    }

    /** Sends a message to the topic that each broker has with its own name, and tells whether its store is closed. */
    boolean refusesMessages(Node replica) throws IOException {
        RemotingCommand request = request(
                RequestCode.SEND_MESSAGE,
                Map.of(
                        "producerGroup", "faults",
                        "topic", replica.brokerName(),
                        "defaultTopic", "TBW102",
                        "defaultTopicQueueNums", "1",
                        "queueId", "0",
                        "sysFlag", "0",
                        "bornTimestamp", Long.toString(System.currentTimeMillis()),
                        "flag", "0"));
        request.setBody(new byte[1]);
        RemotingCommand response = call(address(replica), request);
        return switch (response.getCode()) {
            case ResponseCode.SERVICE_NOT_AVAILABLE -> true;
            case ResponseCode.SUCCESS -> false;
            default -> throw refusal(address(replica), response);
        };
    }

    private String address(Node node) {
        return layout.address(node) + ":" + layout.port(Port.SERVICE);
    }

    private static RemotingCommand request(int code, Map<String, String> fields) {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        fields.forEach(request::addExtField);
        return request;
    }

    private RemotingCommand succeed(String address, RemotingCommand request) throws IOException {
        RemotingCommand response = call(address, request);
        if (response.getCode() != ResponseCode.SUCCESS) {
            throw refusal(address, response);
        }
        return response;
    }

    private static IOException refusal(String address, RemotingCommand response) {
        return new IOException(address + " answers with code " + response.getCode() + ": " + response.getRemark());
    }

    private RemotingCommand call(String address, RemotingCommand request) throws IOException {
        try {
            return remoting.invokeSync(address, request, REQUEST_MILLIS);
        } catch (RemotingException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while asking " + address);
        }
    }

    @Override
    public void close() {
        remoting.shutdown();
    }
}
