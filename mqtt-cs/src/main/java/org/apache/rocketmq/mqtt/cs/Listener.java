// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * An address on which the gateway accepts MQTT clients, and the transport that they use there.
 *
 * @param name unique in a gateway; appears in logs and metrics
 * @param host address to bind
 * @param port TCP port, or UDP port for QUIC; 0 selects a free one
 * @param tls null: without TLS
 * @param webSocketPath path of the WebSocket endpoint, beginning with a slash, or {@link #ANY_PATH}; null: without
 *     WebSocket
 * @param balancers networks of the load balancers. Connections from there must begin with a PROXY protocol header,
 *     which names the client's address; other connections must not.
 * @param tenant the only one whose clients may connect here; the default tenant: all may
 * @param isQuic whether clients use QUIC instead of TCP; it needs TLS settings, and has no WebSocket and no balancers
 * @param isOptional whether the gateway starts without this listener if its port is in use
 * @param admitsOnlyLocalPages whether it refuses the WebSockets of web pages that are not from localhost
 */
public record Listener(
        String name,
        String host,
        int port,
        @Nullable TlsSettings tls,
        @Nullable String webSocketPath,
        List<Network> balancers,
        Tenant tenant,
        boolean isQuic,
        ProxyTrust proxyTrust,
        boolean isOptional,
        boolean admitsOnlyLocalPages) {

    /** Accepts WebSocket requests for every path. */
    public static final String ANY_PATH = "*";

    /** MQTT over TCP. */
    public static Listener tcp(String name, String host, int port) {
        return new Listener(
                name, host, port, null, null, List.of(), Tenant.DEFAULT, false, ProxyTrust.NONE, false, false);
    }

    /** MQTT over QUIC. */
    public static Listener quic(String name, String host, int port, TlsSettings tls) {
        return new Listener(
                name, host, port, tls, null, List.of(), Tenant.DEFAULT, true, ProxyTrust.NONE, false, false);
    }

    public Listener with(TlsSettings settings) {
        return new Listener(
                name,
                host,
                port,
                settings,
                webSocketPath,
                balancers,
                tenant,
                isQuic,
                proxyTrust,
                isOptional,
                admitsOnlyLocalPages);
    }

    public Listener withWebSocket(String path) {
        return new Listener(
                name, host, port, tls, path, balancers, tenant, isQuic, proxyTrust, isOptional, admitsOnlyLocalPages);
    }

    public Listener withBalancers(List<Network> networks) {
        return new Listener(
                name,
                host,
                port,
                tls,
                webSocketPath,
                networks,
                tenant,
                isQuic,
                proxyTrust,
                isOptional,
                admitsOnlyLocalPages);
    }

    public Listener with(ProxyTrust trust) {
        return new Listener(
                name,
                host,
                port,
                tls,
                webSocketPath,
                balancers,
                tenant,
                isQuic,
                trust,
                isOptional,
                admitsOnlyLocalPages);
    }

    public Listener with(Tenant only) {
        return new Listener(
                name,
                host,
                port,
                tls,
                webSocketPath,
                balancers,
                only,
                isQuic,
                proxyTrust,
                isOptional,
                admitsOnlyLocalPages);
    }

    public Listener optional() {
        return new Listener(
                name,
                host,
                port,
                tls,
                webSocketPath,
                balancers,
                tenant,
                isQuic,
                proxyTrust,
                true,
                admitsOnlyLocalPages);
    }

    public Listener forLocalPages() {
        return new Listener(
                name, host, port, tls, webSocketPath, balancers, tenant, isQuic, proxyTrust, isOptional, true);
    }

    /** {@code tcp}, {@code tls}, {@code ws}, {@code wss} or {@code quic}. */
    public String scheme() {
        if (isQuic) {
            return "quic";
        }
        if (webSocketPath == null) {
            return tls == null ? "tcp" : "tls";
        }
        return tls == null ? "ws" : "wss";
    }
}
