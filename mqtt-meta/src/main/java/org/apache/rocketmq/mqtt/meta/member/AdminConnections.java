// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedFunction;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of a {@link PartitionAdminClient}. A node that starts asks the members again and again, and a TLS handshake
 * costs both sides much more than the answer. So one that has just worked is kept for a moment. One that has failed is
 * closed, because it would reconnect late. Safe for any thread.
 */
final class AdminConnections {
    private static final Logger LOG = LoggerFactory.getLogger(AdminConnections.class);
    private static final Duration KEPT = Duration.ofSeconds(3);

    private final GrpcFactory factory;
    private final ClientId clientId;
    private final Duration patience;
    private final Host host;
    private final Executor closer;
    private final Map<String, Idle> idle = new ConcurrentHashMap<>();

    private record Idle(RaftClientRpc connection, long sinceNanos) {}

    AdminConnections(Parameters tls, ClientId clientId, Duration patience, Host host) {
        this.factory = new GrpcFactory(tls);
        this.clientId = clientId;
        this.patience = patience;
        this.host = host;
        this.closer = host.newPool("mqtt-meta-closer", 1, Integer.MAX_VALUE);
    }

    /** Blocks. The connection has no other user meanwhile. */
    <T> T use(String address, CheckedFunction<RaftClientRpc, T, IOException> talk) throws IOException {
        Idle kept = idle.remove(address);
        RaftClientRpc connection = kept == null ? open(address, patience) : kept.connection;
        T answer;
        try {
            answer = run(address, connection, talk);
        } catch (IOException e) {
            close(connection);
            throw e;
        }
        keep(address, new Idle(connection, host.nanos()));
        return answer;
    }

    /** The same on a connection of its own, with another time limit. */
    <T> T useOnce(String address, Duration time, CheckedFunction<RaftClientRpc, T, IOException> talk)
            throws IOException {
        try (RaftClientRpc connection = open(address, time)) {
            return run(address, connection, talk);
        }
    }

    private RaftClientRpc open(String address, Duration time) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(time.toMillis(), TimeUnit.MILLISECONDS));
        try {
            RaftClientRpc connection = factory.newRaftClientRpc(clientId, properties);
            connection.addRaftPeers(List.of(RaftMembers.peer(address)));
            return connection;
        } catch (RuntimeException e) {
            throw new IOException(address + ": " + e.getMessage(), e);
        }
    }

    private static <T> T run(
            String address, RaftClientRpc connection, CheckedFunction<RaftClientRpc, T, IOException> talk)
            throws IOException {
        try {
            return talk.apply(connection);
        } catch (RuntimeException e) { // the library does not translate all network exceptions
            throw new IOException(address + ": " + e.getMessage(), e);
        }
    }

    private void keep(String address, Idle used) {
        if (idle.putIfAbsent(address, used) != null) {
            close(used.connection);
            return;
        }
        Future<?> _ = host.after(KEPT, () -> {
            if (idle.remove(address, used)) {
                close(used.connection);
            }
        });
    }

    /** Closing takes some seconds if the member does not respond. */
    private void close(RaftClientRpc connection) {
        closer.execute(() -> {
            try {
                connection.close();
            } catch (IOException e) {
                LOG.debug("cannot close a connection to a member", e);
            }
        });
    }
}
