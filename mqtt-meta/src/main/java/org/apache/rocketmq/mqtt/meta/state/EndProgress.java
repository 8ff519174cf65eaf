// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;

/**
 * How far the rows of a dead node are ended.
 *
 * @param from key at which the next entry goes on, so that it does not pass the deleted keys again
 */
record EndProgress(Part part, Payload from) {
    static final Codec<Map<String, EndProgress>> BY_NODE = Codec.map(
            Codec.TEXT,
            Codec.record(EndProgress.class, Codec.numbered("part", List.of(Part.values())), MetaCodec.PAYLOAD));

    /** In the order in which they end, which is also stored. */
    enum Part {
        WILLS,
        CLIENTS,
        FILTERS;

        byte[] prefix(String node) {
            return switch (this) {
                case WILLS -> Keys.owner(node);
                case CLIENTS -> Keys.clientsOf(node);
                case FILTERS -> Keys.filtersOf(node);
            };
        }
    }

    static EndProgress start(Part part, String node) {
        return new EndProgress(part, Payload.of(part.prefix(node)));
    }
}
