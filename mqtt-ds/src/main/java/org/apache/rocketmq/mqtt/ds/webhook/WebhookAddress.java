// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses receivers with a link-local address. Only services of the host or its cloud have one, and they may trust each
 * program of the host.
 */
final class WebhookAddress {

    private static final Logger LOG = LoggerFactory.getLogger(WebhookAddress.class);

    private WebhookAddress() {}

    /**
     * Looks up the name again for each request, because its addresses may change. The JVM keeps the result for some
     * seconds, so that the request uses the same one. May block.
     *
     * @throws GatewayException if the address is refused
     */
    static void check(String host) {
        try {
            InetAddress address = InetAddress.getByName(host); // the one that the HTTP client uses
            if (!isAllowed(address)) {
                throw new GatewayException(
                        Category.RETRY,
                        host + " has the address " + address.getHostAddress() + " (expected: no link-local address)");
            }
        } catch (UnknownHostException e) {
            LOG.debug("only a proxy may know {}; without one, the request fails", host, e);
        }
    }

    static boolean isAllowed(InetAddress address) {
        return !address.isLinkLocalAddress();
    }
}
