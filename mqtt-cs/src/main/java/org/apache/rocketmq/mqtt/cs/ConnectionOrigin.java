// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a connection. TLS and PROXY protocol handlers set it before the CONNECT is decoded.
 *
 * @param address textual address, without port
 * @param certificate verified certificate of the client; null if it has none
 * @param serverName that the client has asked for in the TLS handshake; empty if none
 * @param tenant of the listener
 * @param certificateName common name of a certificate that a trusted load balancer has verified; empty if none
 * @param isNamedByBalancer whether only a load balancer tells the client's certificate, also that it has none
 */
public record ConnectionOrigin(
        String address,
        @Nullable X509Certificate certificate,
        String serverName,
        Tenant tenant,
        String certificateName,
        boolean isNamedByBalancer) {

    private static final AttributeKey<ConnectionOrigin> KEY = AttributeKey.valueOf(ConnectionOrigin.class, "origin");

    public ConnectionOrigin(String address, @Nullable X509Certificate certificate) {
        this(address, certificate, "", Tenant.DEFAULT);
    }

    public ConnectionOrigin(String address, @Nullable X509Certificate certificate, String serverName, Tenant tenant) {
        this(address, certificate, serverName, tenant, "");
    }

    public ConnectionOrigin(
            String address,
            @Nullable X509Certificate certificate,
            String serverName,
            Tenant tenant,
            String certificateName) {
        this(address, certificate, serverName, tenant, certificateName, !certificateName.isEmpty());
    }

    public boolean hasCertificate() {
        return certificate != null || !certificateName.isEmpty();
    }

    public Credentials credentials(
            ClientId client, @Nullable String user, @Nullable Payload password, Tenant entrance) {
        return new Credentials(
                client,
                user,
                password,
                address,
                certificate,
                entrance,
                certificateName.isEmpty() ? null : certificateName);
    }

    public ConnectionOrigin withAddress(String ofClient) {
        return new ConnectionOrigin(ofClient, certificate, serverName, tenant, certificateName, isNamedByBalancer);
    }

    public ConnectionOrigin withServerName(String name) {
        return new ConnectionOrigin(address, certificate, name, tenant, certificateName, isNamedByBalancer);
    }

    /** Has no effect if a load balancer names certificates: a client without one must not get the balancer's own. */
    public ConnectionOrigin with(X509Certificate verified) {
        return isNamedByBalancer ? this : new ConnectionOrigin(address, verified, serverName, tenant);
    }

    public ConnectionOrigin with(Tenant ofListener) {
        return new ConnectionOrigin(address, certificate, serverName, ofListener, certificateName, isNamedByBalancer);
    }

    /** Returns the address of the socket if no other origin was set. */
    public static ConnectionOrigin of(Channel channel) {
        ConnectionOrigin known = channel.attr(KEY).get();
        return known == null ? new ConnectionOrigin(text(channel.remoteAddress()), null) : known;
    }

    /** To be called on the event loop of the channel. */
    public void put(Channel channel) {
        channel.attr(KEY).set(this);
    }

    /** Returns the address without the port. */
    public static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : String.valueOf(address);
    }
}
