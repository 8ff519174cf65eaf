// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim.End;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.QueuePorts;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.jspecify.annotations.Nullable;

/** Claims the session of a shared group like that of a client: it is taken over, released and expires in the same way. */
record GroupOwnership(SessionOwnership ownership) implements GroupClaim {
    /** For a shared group that runs on an event loop. */
    static GroupServices servicesOf(EventLoopServices loop) {
        NodeServices node = loop.node();
        return new GroupServices(
                loop.executor(),
                node.settings(),
                node.ports(),
                loop.delivery(),
                loop.commits(),
                (owner, id, expiry) -> new GroupOwnership(new SessionOwnership(loop, owner, id, false, expiry, null)),
                (group, cause) -> node.meters().subscriptionDelayed(group.session(), group.filter(), cause),
                new QueuePorts(
                        node.groups().queueProtocol(), node.groups().queueCounter(), node.store(), node.permissions()));
    }

    @Override
    public void acquire(Consumer<@Nullable Acquired> onDone, Consumer<Throwable> onFailure) {
        ownership.acquire(
                owned -> onDone.accept(owned == null ? null : new Acquired(owned.claimed(), owned.unwritten())),
                onFailure);
    }

    @Override
    public boolean isCurrent() {
        return !ownership.slot().permit.hasEnded();
    }

    @Override
    public void cancel() {
        ownership.cancel();
    }

    @Override
    public void end(List<SessionChange> unwritten, End reason, @Nullable Long expirySeconds) {
        DisconnectReason disconnect = switch (reason) {
            case LEFT -> DisconnectReason.DISCONNECT;
            case TAKEN_OVER -> DisconnectReason.TAKEN_OVER;
            case LEASE_LOST -> DisconnectReason.LEASE_LOST;
            case UNAVAILABLE -> DisconnectReason.UNAVAILABLE;
            case INTERNAL_ERROR -> DisconnectReason.INTERNAL_ERROR;
        };
        ownership.end(unwritten, disconnect, true, expirySeconds);
    }
}
