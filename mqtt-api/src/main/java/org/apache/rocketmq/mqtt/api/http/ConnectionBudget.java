// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A limited number of open connections. A new connection above the limit closes the oldest one of the address that has
 * most, so that one host cannot disconnect another. Event loop of the server only.
 */
final class ConnectionBudget {

    private final Set<Channel> open = new LinkedHashSet<>();
    private final int most;
    private final Rejections rejections;

    ConnectionBudget(int most, Rejections rejections) {
        this.most = most;
        this.rejections = rejections;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result is not needed
    void add(Channel channel) {
        open.add(channel);
        if (open.size() > most) {
            Channel oldest = oldestOfLargestGroup();
            open.remove(oldest);
            rejections.add(Rejections.Reason.CROWDED, oldest);
            oldest.close();
        }
    }

    void remove(Channel channel) {
        open.remove(channel);
    }

    private Channel oldestOfLargestGroup() {
        Map<Object, List<Channel>> byAddress = open.stream()
                .collect(Collectors.groupingBy(ConnectionBudget::address, LinkedHashMap::new, Collectors.toList()));
        return Collections.max(byAddress.values(), Comparator.comparingInt(List::size))
                .get(0);
    }

    private static Object address(Channel channel) {
        if (channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null) {
            return remote.getAddress();
        }
        return "closed"; // the client has disconnected
    }
}
