// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.State;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.jspecify.annotations.Nullable;

/**
 * A client, as the API shows it.
 *
 * @param state connected or away
 * @param persistent whether its session continues after the connection
 * @param gateway null unless it is connected
 * @param disconnectedAt null unless it is away
 * @param connection null if it is not connected, or its gateway does not answer
 * @param behind messages that wait for it; only in a list that is sorted by them
 */
public record Client(
        String id,
        String state,
        boolean persistent,
        long epoch,
        @Nullable String gateway,
        @Nullable Instant disconnectedAt,
        @Nullable Instant expiresAt,
        @Nullable Connection connection,
        @Nullable Long behind,
        @Nullable String behindBound) {

    /** @param behindBound null if {@code behind} is an estimate, because the count has failed */
    public record Connection(
            String gateway,
            Instant connectedAt,
            String address,
            @Nullable String user,
            String protocol,
            int keepAliveSeconds,
            int inflight,
            long behind,
            @Nullable String behindBound) {}

    /** What a gateway tells others about one of its clients. */
    public record Connected(String client, long epoch, boolean persistent, Connection connection) {

        /** @param behind null if it was not counted */
        static Connected of(String gateway, ConnectedClients.Connection connection, @Nullable Count behind) {
            return new Connected(
                    connection.client().value(),
                    connection.epoch(),
                    connection.isStored(),
                    new Connection(
                            gateway,
                            Instant.ofEpochMilli(connection.connectedAtMillis()),
                            connection.address(),
                            Tenant.local(connection.user()).isEmpty() ? null : connection.user(),
                            connection.protocol(),
                            connection.keepAliveSeconds(),
                            connection.inflight(),
                            behind == null ? connection.behind() : behind.value(),
                            behind == null ? null : behind.bound()));
        }
    }

    /** @param connection what its gateway answered, if it did */
    static Client of(ClientDirectory.Entry entry, @Nullable Connection connection) {
        boolean isConnected = entry.node() != null;
        return new Client(
                entry.client().value(),
                text(isConnected ? State.CONNECTED : State.AWAY),
                entry.isStored(),
                entry.epoch(),
                entry.node(),
                isConnected ? null : Instant.ofEpochMilli(entry.endedAtMillis()),
                isConnected ? null : Instant.ofEpochMilli(entry.expiresAtMillis()),
                connection,
                null,
                null);
    }

    static Client of(Connected connected) {
        return new Client(
                connected.client,
                text(State.CONNECTED),
                connected.persistent,
                connected.epoch,
                connected.connection.gateway,
                null,
                null,
                connected.connection,
                null,
                null);
    }

    Client withBehind(long messages, @Nullable String bound) {
        return new Client(
                id, state, persistent, epoch, gateway, disconnectedAt, expiresAt, connection, messages, bound);
    }

    static String text(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
