// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Network;

/**
 * What a listener believes of proxies, beside the address in a PROXY header.
 *
 * @param webProxies networks of the HTTP proxies whose header {@code X-Forwarded-For} names the client of a WebSocket
 * @param takesCertificateNames whether the name of a verified certificate in a PROXY header can be a login
 */
public record ProxyTrust(List<Network> webProxies, boolean takesCertificateNames) {

    public static final ProxyTrust NONE = new ProxyTrust(List.of(), false);
}
