// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import java.time.Instant;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.jspecify.annotations.Nullable;

/**
 * An accepted client.
 *
 * @param isStored whether its session is stored, so that it can continue on the next connection
 * @param keepAliveSeconds 0 for none
 * @param until when the client's credentials expire; null: never
 * @param requested properties of its CONNECT; none in MQTT 3.x
 * @param authentication begins an authentication with AUTH packets; null if the client did not use one to connect
 */
public record ConnectedClient(
        Person person,
        Dialect dialect,
        boolean isStored,
        int keepAliveSeconds,
        @Nullable Instant until,
        PacketProperties requested,
        @Nullable Supplier<@Nullable AuthExchange> authentication) {

    public ClientId id() {
        return person.client();
    }

    public ConnectedClient renewed(Person next, @Nullable Instant nextUntil) {
        return new ConnectedClient(next, dialect, isStored, keepAliveSeconds, nextUntil, requested, authentication);
    }
}
