// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.TimeDuration;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.member.RaftMembers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one member. It is replaced after a failure, because an old connection waits longer and longer
 * before it reconnects. Safe for any thread. Closing takes some seconds if the member does not respond, so another
 * thread does it.
 */
final class MemberConnection implements MemberLink {

    private static final Logger LOG = LoggerFactory.getLogger(MemberConnection.class);

    /** The time after which the library considers a connection without an answer broken. */
    private static final TimeDuration TIMEOUT = TimeDuration.valueOf(10, TimeUnit.SECONDS);

    private final RaftPeer peer;
    private final GroupResolver group;
    private final GrpcFactory factory;
    private final Executor closer;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    // guarded by this
    private final Map<Lane, RaftClientRpc> connections = new EnumMap<>(Lane.class);
    private boolean closed;

    /** Each has its own socket, because the library handles the requests and answers of one in turn. */
    private enum Lane {
        /** Entries and routes, with one request of each kind at a time. The lease and each CONNECT wait for them. */
        STATE,
        /** Thousands at once when a fleet subscribes, and some answers are large. */
        QUERIES
    }

    /** @param factory creates the connections to all members of a group */
    MemberConnection(String address, GroupResolver group, GrpcFactory factory, Executor closer) {
        this.peer = RaftMembers.peer(address);
        this.group = group;
        this.factory = factory;
        this.closer = closer;
    }

    @Override
    public CompletionStage<ByteBuffer> send(Kind kind, byte[] request) {
        Lane lane = kind == Kind.QUERY ? Lane.QUERIES : Lane.STATE;
        RaftClientRequest.Type type = kind == Kind.ENTRY
                ? RaftClientRequest.writeRequestType()
                : RaftClientRequest.readRequestType(kind == Kind.LEADER_CHECK);
        return group.idFrom(peer.getAddress())
                .thenCompose(id -> send(id, lane, type, RaftMembers.message(request)))
                .thenApply(MemberConnection::content);
    }

    private static ByteBuffer content(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    private CompletionStage<RaftClientReply> send(
            RaftGroupId id, Lane lane, RaftClientRequest.Type type, Message message) {
        RaftClientRpc rpc = connection(lane);
        if (rpc == null) {
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "closed"));
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(peer.getId())
                .setGroupId(id)
                .setCallId(calls.incrementAndGet())
                .setMessage(message)
                .setType(type)
                .build();
        return rpc.sendRequestAsyncUnordered(request).whenComplete((reply, fault) -> {
            if (fault != null) {
                drop(rpc);
            }
        });
    }

    private synchronized @Nullable RaftClientRpc connection(Lane lane) {
        RaftClientRpc connection = connections.get(lane);
        if (connection == null && !closed) {
            RaftProperties properties = new RaftProperties();
            RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TIMEOUT);
            connection = factory.newRaftClientRpc(clientId, properties);
            connection.addRaftPeers(List.of(peer));
            connections.put(lane, connection);
        }
        return connection;
    }

    private void drop(RaftClientRpc old) {
        synchronized (this) {
            if (!connections.values().remove(old)) {
                return;
            }
        }
        try {
            closer.execute(() -> {
                try {
                    old.close();
                } catch (IOException e) {
                    LOG.debug("cannot close the connection to member={}", peer, e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("closed member={}", peer, e);
        }
    }

    /** Open requests fail, and the next one connects again. */
    void disconnect() {
        List<RaftClientRpc> open;
        synchronized (this) {
            open = List.copyOf(connections.values());
        }
        open.forEach(this::drop);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        disconnect();
    }

    @Override
    public String toString() {
        return String.valueOf(peer.getAddress());
    }
}
