// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * A limited number of open connections. A new connection above the limit closes the oldest one of the address that has
 * most within the tenant that has most, so that no host or tenant can disconnect another.
 * Event loop of the server only.
 */
final class ConnectionBudget {
    /** That of the connection's latest request, since a proxy uses one connection for many callers. */
    static final AttributeKey<Tenant> TENANT = AttributeKey.valueOf(ConnectionBudget.class, "tenant");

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
            Channel oldest = oldestOfLargestShare();
            open.remove(oldest);
            rejections.add(Rejections.Reason.CROWDED, oldest);
            oldest.close();
        }
    }

    void remove(Channel channel) {
        open.remove(channel);
    }

    private Channel oldestOfLargestShare() {
        List<Channel> ofTenant = FairShares.largest(
                open, each -> Objects.requireNonNullElse(each.attr(TENANT).get(), Tenant.DEFAULT));
        return FairShares.largest(ofTenant, ConnectionBudget::address).get(0);
    }

    private static Object address(Channel channel) {
        if (channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null) {
            return remote.getAddress();
        }
        return "closed"; // the client has disconnected
    }
}
