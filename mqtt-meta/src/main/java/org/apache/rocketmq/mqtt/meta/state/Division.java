// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Homes;

/** What a partition knows of the others: see {@link org.apache.rocketmq.mqtt.meta.command.Command.Divide}. */
record Division(int number, int partitions, boolean isSettled) {

    static final Division NONE = new Division(Homes.ROOT, 1, false);

    static final Codec<Division> CODEC =
            Codec.versions("division", List.of(Codec.record(Division.class, Codec.SMALL, Codec.SMALL, Codec.FLAG)));

    boolean isHomeOf(ClientId client) {
        return partitions == 1 || Homes.of(client, partitions) == number;
    }

    boolean isHomeOf(TopicName topic) {
        return partitions == 1 || Homes.of(topic, partitions) == number;
    }

    /** Whether copies of retained messages may still come. */
    boolean takesCopies() {
        return number != Homes.ROOT && !isSettled;
    }

    /** Whether another partition has made a claim. */
    boolean isForeign(Claim claim) {
        return Homes.ofEpoch(claim.epoch()) != number;
    }
}
