// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.jspecify.annotations.Nullable;

/**
 * How fronts and gateways authenticate each other.
 *
 * @param secret the same on all fronts and gateways
 * @param tls own certificate and trusted authorities; null: the certificate derives from the secret
 */
public record LinkSecurity(String secret, @Nullable TlsFiles tls, AlsoAccepted accepted) {

    /** Omits the secret. */
    @Override
    public String toString() {
        return tls == null ? "secret" : "secret and own certificate";
    }
}
