// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Continue;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Exchange;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.Auth;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * One authentication with AUTH packets, at the CONNECT or in a session (MQTT 5.0 section 4.12). Event loop only; ends
 * with its last step.
 */
public record AuthExchange(SessionOwner owner, String method, Exchange exchange) {
    /** Begins the exchange of a connected client. */
    public static @Nullable AuthExchange begin(
            Authenticator authenticator, SessionOwner owner, String method, Credentials credentials) {
        return begin(authenticator, owner, method, credentials, LoginAttempt.RENEWAL);
    }

    /** Returns null if the authenticator does not know the method. */
    public static @Nullable AuthExchange begin(
            Authenticator authenticator,
            SessionOwner owner,
            String method,
            Credentials credentials,
            LoginAttempt attempt) {
        Exchange exchange = QueuingAuthenticator.begin(authenticator, method, credentials, attempt);
        return exchange == null ? null : new AuthExchange(owner, method, exchange);
    }

    /**
     * Handles one packet of the client. One of the callbacks runs on the event loop.
     *
     * @param data Authentication Data of the packet
     * @param onContinue gets the packet that the client must answer
     */
    public void next(
            @Nullable Payload data, Consumer<Auth> onContinue, Consumer<Done> onDone, Consumer<Throwable> onFailure) {
        PortCall.call(
                owner,
                () -> exchange.next(data),
                step -> {
                    if (step instanceof Continue more) {
                        onContinue.accept(new Auth(ReasonCode.CONTINUE_AUTHENTICATION, method, more.data()));
                    } else {
                        onDone.accept((Done) step);
                    }
                },
                onFailure);
    }
}
