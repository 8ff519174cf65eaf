// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.session.connection.AuthExchange;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a client that connects: at once, or in several steps with AUTH packets if the client names a method
 * (MQTT 5.0 section 4.12). Event loop only; ends with the CONNACK.
 */
final class ConnectAuthentication {

    private final Authenticator authenticator;
    private final SessionOwner owner;
    private final Credentials credentials;
    private final LoginAttempt attempt;
    private final @Nullable String method;
    /** Begins another exchange with the same method; null if the client named none. */
    private final @Nullable Supplier<@Nullable AuthExchange> beginExchange;

    private @Nullable AuthExchange exchange;
    private @Nullable Payload lastData;

    /** @param method Authentication Method of the CONNECT; null if it has none */
    ConnectAuthentication(
            Authenticator authenticator,
            SessionOwner owner,
            Credentials credentials,
            LoginAttempt attempt,
            @Nullable String method) {
        this.authenticator = authenticator;
        this.owner = owner;
        this.credentials = credentials;
        this.attempt = attempt;
        this.method = method;
        this.beginExchange =
                method == null ? null : () -> AuthExchange.begin(authenticator, owner, method, credentials);
    }

    /** To be called first. Returns false if no authenticator knows the method. */
    boolean begin() {
        exchange = method == null ? null : AuthExchange.begin(authenticator, owner, method, credentials, attempt);
        return method == null || exchange != null;
    }

    /**
     * Handles the CONNECT or an AUTH. One of the callbacks runs on the event loop.
     *
     * @param data Authentication Data of the packet
     * @param onContinue gets the packet that the client must answer
     */
    void next(
            @Nullable Payload data,
            Consumer<OutgoingPacket.Auth> onContinue,
            Consumer<Verdict> onDone,
            Consumer<Throwable> onFailure) {
        if (exchange == null) {
            PortCall.call(
                    owner,
                    () -> QueuingAuthenticator.authenticate(authenticator, credentials, attempt),
                    onDone,
                    onFailure);
            return;
        }
        exchange.next(
                data,
                onContinue,
                done -> {
                    lastData = done.data();
                    onDone.accept(done.verdict());
                },
                onFailure);
    }

    /** Whether a packet is the client's next step, with the method of the CONNECT [MQTT5-4.12.0-5]. */
    boolean isContinuedBy(Packet packet) {
        return packet instanceof Packet.Auth auth
                && auth.reasonCode() == ReasonCode.CONTINUE_AUTHENTICATION
                && exchange != null
                && exchange.method().equals(auth.method());
    }

    /** Adds the method and the last data to a CONNACK. */
    void addTo(PacketProperties answer) {
        if (exchange != null) {
            answer.with(Property.AUTHENTICATION_METHOD, exchange.method()).with(Property.AUTHENTICATION_DATA, lastData);
        }
    }

    /** For a client that authenticates again; null if it may not. */
    @Nullable
    Supplier<@Nullable AuthExchange> again() {
        return beginExchange;
    }
}
