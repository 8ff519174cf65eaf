// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.channel.Channel;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.tls.RevocationLists;
import org.apache.rocketmq.mqtt.cs.codec.Fault;

/**
 * The open connections of one {@link TlsContext} that have shown a certificate, so that a new revocation list can end
 * them. The limit of connections bounds their number. Thread-safe.
 */
final class CertifiedConnections {

    private final Map<Channel, List<X509Certificate>> chains = new ConcurrentHashMap<>();

    void add(Channel channel, List<X509Certificate> chain) {
        chains.put(channel, chain);
        channel.closeFuture().addListener(closed -> chains.remove(channel));
    }

    void endRevoked(RevocationLists lists) {
        chains.forEach((channel, chain) -> {
            if (lists.revokes(chain)) {
                channel.pipeline().fireUserEventTriggered(Fault.REVOKED_CERTIFICATE);
            }
        });
    }
}
