// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Auth;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Lets a connected client renew its credentials, for example an expiring token (MQTT 5.0 section 4.12.1). Messages go on
 * meanwhile. Event loop only; ends with the session.
 */
public final class Reauthentication {

    private final ClientConnection connection;
    private final Consumer<Accepted> onRenewed;
    private @Nullable AuthExchange exchange;
    /** The last step is not answered yet. */
    private boolean isPending;

    public Reauthentication(ClientConnection connection, Consumer<Accepted> onRenewed) {
        this.connection = connection;
        this.onRenewed = onRenewed;
    }

    public boolean isRunning() {
        return exchange != null;
    }

    public void onAuth(Auth packet) {
        Supplier<@Nullable AuthExchange> authentication = connection.client().authentication();
        String method = connection.client().requested().text(Property.AUTHENTICATION_METHOD);
        if (authentication == null || method == null || !method.equals(packet.method())) {
            reject("authentication method (expected: that of the CONNECT) [MQTT5-4.12.1-1]");
            return;
        }
        if (isPending) {
            reject("the last step is not answered (expected: an answer to it)");
            return;
        }
        boolean isFirst = packet.reasonCode() == ReasonCode.REAUTHENTICATE;
        if (isFirst != (exchange == null)) {
            reject(isFirst ? "the last authentication is not finished" : "no authentication to continue");
            return;
        }
        AuthExchange current = isFirst ? authentication.get() : exchange;
        if (current == null) {
            connection.close(DisconnectReason.NOT_AUTHORIZED, "authentication method is no longer known");
            return;
        }
        exchange = current;
        isPending = true;
        current.next(
                packet.data(),
                answer -> {
                    isPending = false;
                    connection.send(answer);
                },
                this::done,
                fault -> connection.close(DisconnectReason.NOT_AUTHORIZED, "authentication failed: " + fault));
    }

    private void reject(String detail) {
        connection.reject(new Fault(Fault.Kind.PROTOCOL, "AUTH: " + detail));
    }

    private void done(Done done) {
        AuthExchange finished = exchange;
        exchange = null;
        isPending = false;
        Person person = connection.client().person();
        Person local = person.local();
        boolean isSameUser = done.verdict() instanceof Accepted accepted
                && accepted.tenant().equals(person.tenant())
                && accepted.user().equals(local.user())
                && (accepted.client() == null || accepted.client().equals(local.client()));
        if (finished == null || !isSameUser) { // [MQTT5-4.12.1-2]
            connection.close(DisconnectReason.NOT_AUTHORIZED, "authentication refused, or for another user");
            return;
        }
        connection.send(new OutgoingPacket.Auth(ReasonCode.SUCCESS, finished.method(), done.data()));
        onRenewed.accept((Accepted) done.verdict());
    }
}
