// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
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
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.util.TimeDuration;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.member.RaftMembers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one member. It is replaced when it is broken, because an old one waits longer and longer before it
 * reconnects. It stays through slow answers and searches for the leader: a new one costs both sides a TLS handshake, which
 * would slow them further. Safe for any thread. Closing takes some seconds if the member does not respond, so another
 * thread does it.
 */
final class MemberConnection implements MemberLink, MemberProbes.Target {

    private static final Logger LOG = LoggerFactory.getLogger(MemberConnection.class);

    /** The time after which the library considers a connection without an answer broken. */
    private static final TimeDuration TIMEOUT = TimeDuration.valueOf(10, TimeUnit.SECONDS);

    private final RaftPeer peer;
    private final PartitionResolver partition;
    private final GrpcFactory factory;
    private final Executor closer;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong answers = new AtomicLong();
    private final Set<Lane> probing = ConcurrentHashMap.newKeySet();

    // guarded by this
    private final Map<Lane, Connection> connections = new EnumMap<>(Lane.class);
    private boolean closed;

    /** Each has its own socket, because the library handles the requests and answers of one in turn. */
    private enum Lane {
        /** Entries and routes, with one request of each kind at a time. The lease and each CONNECT wait for them. */
        STATE,
        /** Thousands at once when a fleet subscribes, and some answers are large. */
        QUERIES
    }

    private record Connection(RaftClientRpc rpc, AtomicLong answers) {}

    /** @param factory creates the connections to all members of a partition */
    MemberConnection(String address, PartitionResolver partition, GrpcFactory factory, Executor closer) {
        this.peer = RaftMembers.peer(address);
        this.partition = partition;
        this.factory = factory;
        this.closer = closer;
    }

    @Override
    public CompletionStage<ByteBuffer> send(Kind kind, byte[] request) {
        requests.incrementAndGet();
        Lane lane = kind == Kind.QUERY ? Lane.QUERIES : Lane.STATE;
        RaftClientRequest.Type type = switch (kind) {
            case ENTRY -> RaftClientRequest.writeRequestType();
            case QUERY, ROUTES -> RaftClientRequest.readRequestType(false);
            // The library's own refusal of a follower would end the connection. The state machine's does not.
            case LEADER_CHECK -> RaftClientRequest.staleReadRequestType(RaftMembers.ANY_INDEX);
        };
        return partition
                .idFrom(peer.getAddress())
                .thenCompose(id -> send(id, lane, type, RaftMembers.message(request)))
                .thenApply(MemberConnection::content);
    }

    /**
     * One lane still answers while the other carries a large request. The second one is opened only when the first one
     * works, because closing a connection that does not work takes seconds.
     */
    @Override
    public void probe(byte[] request) {
        requests.incrementAndGet();
        probe(Lane.STATE, request);
        if (hasWorkingLane()) {
            probe(Lane.QUERIES, request);
        }
    }

    private synchronized boolean hasWorkingLane() {
        return connections.values().stream().anyMatch(connection -> connection.answers.get() > 0);
    }

    private void probe(Lane lane, byte[] request) {
        if (probing.add(lane)) {
            CompletionStage<RaftClientReply> _ = partition
                    .idFrom(peer.getAddress())
                    .thenCompose(id -> send(
                            id,
                            lane,
                            RaftClientRequest.staleReadRequestType(RaftMembers.ANY_INDEX),
                            RaftMembers.message(request)))
                    .whenComplete((reply, fault) -> {
                        probing.remove(lane);
                        LOG.trace("probed member={} lane={}", peer, lane, fault);
                    });
        }
    }

    @Override
    public long requests() {
        return requests.get();
    }

    @Override
    public long answers() {
        return answers.get();
    }

    private static ByteBuffer content(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    private CompletionStage<RaftClientReply> send(
            RaftGroupId id, Lane lane, RaftClientRequest.Type type, Message message) {
        Connection connection = connection(lane);
        if (connection == null) {
            return Stages.failed(Category.RETRY, "closed");
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(peer.getId())
                .setGroupId(id)
                .setCallId(calls.incrementAndGet())
                .setMessage(message)
                .setType(type)
                .build();
        long answersBefore = connection.answers.get();
        return connection.rpc.sendRequestAsyncUnordered(request).whenComplete((reply, fault) -> {
            if (fault == null) {
                connection.answers.incrementAndGet();
                answers.incrementAndGet();
            } else if (!(Stages.causeOf(fault) instanceof TimeoutIOException)
                    || connection.answers.get() == answersBefore) {
                drop(connection);
            }
        });
    }

    private synchronized @Nullable Connection connection(Lane lane) {
        Connection connection = connections.get(lane);
        if (connection == null && !closed) {
            RaftProperties properties = new RaftProperties();
            RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TIMEOUT);
            connection = new Connection(factory.newRaftClientRpc(clientId, properties), new AtomicLong());
            connection.rpc.addRaftPeers(List.of(peer));
            connections.put(lane, connection);
        }
        return connection;
    }

    private void drop(Connection old) {
        synchronized (this) {
            if (!connections.values().remove(old)) {
                return;
            }
        }
        try {
            closer.execute(() -> {
                try {
                    old.rpc.close();
                } catch (IOException e) {
                    LOG.debug("cannot close the connection to member={}", peer, e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("closed member={}", peer, e);
        }
    }

    @Override
    public void disconnect() {
        List<Connection> open;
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
