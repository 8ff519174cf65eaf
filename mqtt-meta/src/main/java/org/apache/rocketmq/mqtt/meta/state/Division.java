// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Homes;

/** What a group knows of the others: see {@link org.apache.rocketmq.mqtt.meta.command.Command.Divide}. */
record Division(int number, int groups, boolean isSettled) {

    static final Division NONE = new Division(Homes.ROOT, 1, false);

    static final Codec<Division> CODEC =
            Codec.versions("division", List.of(Codec.record(Division.class, Codec.SMALL, Codec.SMALL, Codec.FLAG)));

    boolean isHomeOf(ClientId client) {
        return groups == 1 || Homes.of(client, groups) == number;
    }

    boolean isHomeOf(TopicName topic) {
        return groups == 1 || Homes.of(topic, groups) == number;
    }

    /** Whether copies of retained messages may still come. */
    boolean takesCopies() {
        return number != Homes.ROOT && !isSettled;
    }

    /** Whether another group has made a claim. */
    boolean isForeign(Claim claim) {
        return Homes.ofEpoch(claim.epoch()) != number;
    }
}
