// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.jspecify.annotations.Nullable;

/**
 * Stops messages that would return to their bridge, by a user property with its client ID. Only these get it: messages that
 * it relays, and those that a server without No Local would send back. Event loop only.
 */
final class LoopGuard {
    private final Bridge bridge;
    private final UserProperty own;
    private boolean expectsEchoes;

    /** A server that ignores No Local returns each message, so one of them is enough to suspect it. */
    private @Nullable Message sample;

    LoopGuard(Bridge bridge) {
        this.bridge = bridge;
        this.own = bridge.mark();
    }

    void connected(RemoteClient.Terms terms) {
        expectsEchoes |= terms.echoes() == RemoteClient.Echoes.MAYBE;
        sample = null;
    }

    /** Returns the message to publish in place of the remote one. */
    Message outbound(Message local, Message remote) {
        boolean mayReturn = bridge.fetches(remote.topic());
        if (mayReturn && sample == null) {
            sample = remote;
        }
        ClientId publisher = local.publisher();
        boolean isRelayed = bridge.relays() && publisher != null && Forward.isSession(publisher);
        if ((!isRelayed && !(mayReturn && expectsEchoes)) || bridge.hasMarked(remote)) {
            return remote;
        }
        List<UserProperty> all = new ArrayList<>(remote.properties().userProperties());
        all.add(own);
        return remote.with(remote.properties().withUserProperties(all));
    }

    /** An equal message without the mark may be a new one, so it only lets the next ones have the mark. */
    boolean isEcho(Message inbound) {
        expectsEchoes |= sample != null
                && sample.topic().equals(inbound.topic())
                && Arrays.equals(sample.payload().bytes(), inbound.payload().bytes());
        return inbound.properties().userProperties().contains(own);
    }
}
