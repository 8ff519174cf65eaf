// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.jspecify.annotations.Nullable;

/** Reads the header {@code X-Forwarded-For}, to which each HTTP proxy appends the address of its client. */
record ForwardedFor(List<Network> proxies) {

    static final String HEADER = "X-Forwarded-For";

    /**
     * Stands before a loopback address, which is that of the proxy's host or an invention of the client. No login, rule
     * or plug-in can then take the client for a local one, also at a gateway behind a front.
     */
    private static final String NOT_LOCAL = "forwarded:";

    /** Some proxies add the port. */
    private static final Pattern WITH_PORT = Pattern.compile("\\[(.*)](?::\\d+)?|([^:]*):\\d+");

    boolean isProxy(String address) {
        return isProxy(Network.addressOf(address));
    }

    private boolean isProxy(@Nullable InetAddress address) {
        return address != null && proxies.stream().anyMatch(each -> each.contains(address));
    }

    /**
     * Returns the rightmost address that is no proxy: the client can have written all before it. If that entry is no
     * address, or if all are proxies, returns the last proxy that is known.
     *
     * @param lines the values of the header, in their order
     */
    String clientOf(String proxy, List<String> lines) {
        InetAddress client = Network.addressOf(proxy);
        if (lines.isEmpty() || client == null) {
            return proxy;
        }
        String[] entries = String.join(",", lines).split(",", -1);
        for (int i = entries.length - 1; i >= 0 && isProxy(client); i--) {
            InetAddress before = addressOf(entries[i].strip());
            if (before == null) {
                break;
            }
            client = before;
        }
        return (client.isLoopbackAddress() ? NOT_LOCAL : "") + client.getHostAddress();
    }

    private static @Nullable InetAddress addressOf(String entry) {
        Matcher parts = WITH_PORT.matcher(entry);
        return Network.addressOf(parts.matches() ? parts.group(parts.group(1) != null ? 1 : 2) : entry);
    }
}
