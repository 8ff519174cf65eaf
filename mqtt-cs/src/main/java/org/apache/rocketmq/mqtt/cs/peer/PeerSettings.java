// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * Settings for the connections between gateways.
 *
 * @param host address to bind; a specific address is also used for outgoing connections
 * @param port TCP port; 0 selects a free one
 * @param advertised {@code host:port} that the other gateways use, or {@code host} if the port is the bound one
 * @param secret the same on all gateways of a cluster
 * @param askTimeout longest time until an answer arrives
 * @param silence time without any data after which notifications take another way
 * @param handshakeTimeout longest duration of the handshake
 * @param tls certificate of this gateway and trusted authorities; null: the certificate derives from the secret
 * @param lease of a gateway; at least {@code silence}. A silent connection stays open for this time
 */
public record PeerSettings(
        String host,
        int port,
        String advertised,
        String secret,
        Duration askTimeout,
        Duration silence,
        Duration handshakeTimeout,
        @Nullable TlsFiles tls,
        Duration lease,
        AlsoAccepted accepted) {

    public PeerSettings {
        lease = lease.compareTo(silence) < 0 ? silence : lease;
    }

    /** With the default times. */
    public PeerSettings(String host, int port, String advertised, String secret, @Nullable TlsFiles tls) {
        this(
                host,
                port,
                advertised,
                secret,
                Duration.ofMillis(1_500),
                Duration.ofSeconds(3),
                Duration.ofSeconds(3),
                tls,
                Duration.ZERO,
                AlsoAccepted.NOTHING);
    }

    public PeerSettings withLease(Duration time) {
        return new PeerSettings(
                host, port, advertised, secret, askTimeout, silence, handshakeTimeout, tls, time, accepted);
    }

    public PeerSettings withAdvertised(String address) {
        return new PeerSettings(
                host, port, address, secret, askTimeout, silence, handshakeTimeout, tls, lease, accepted);
    }

    public PeerSettings with(AlsoAccepted other) {
        return new PeerSettings(
                host, port, advertised, secret, askTimeout, silence, handshakeTimeout, tls, lease, other);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "PeerSettings[" + host + ":" + port + " as " + advertised + (tls == null ? "" : ", own certificate")
                + "]";
    }
}
