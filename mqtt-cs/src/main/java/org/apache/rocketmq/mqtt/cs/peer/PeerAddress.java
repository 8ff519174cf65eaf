// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * The address at which a gateway accepts connections of the others.
 *
 * @param host name or address; an IPv6 address without brackets
 * @param port 1..65535
 */
public record PeerAddress(String host, int port) {

    private static final Pattern FORMAT = Pattern.compile("(?:\\[([^]]+)]|([^:\\[\\]]+))(?::(\\d{1,5}))?");
    private static final int MAX_PORT = 65_535;

    /**
     * @param text {@code host:port} or {@code [IPv6 address]:port}
     * @param defaultPort port if the text contains none; 0: the text must contain one
     * @throws GatewayException FATAL if the text has another format
     */
    public static PeerAddress parse(String text, int defaultPort) {
        Matcher parts = FORMAT.matcher(text);
        if (parts.matches()) {
            String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
            int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
            if (!host.isBlank() && port >= 1 && port <= MAX_PORT) {
                return new PeerAddress(host, port);
            }
        }
        throw new GatewayException(Category.FATAL, "peer address: " + text + " (expected: host:port)");
    }

    /** Returns the socket address; null if the host name must be looked up. */
    @Nullable
    InetSocketAddress withoutLookup() {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null ? null : new InetSocketAddress(address, port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
