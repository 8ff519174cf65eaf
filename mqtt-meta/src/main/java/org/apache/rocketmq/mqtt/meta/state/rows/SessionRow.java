// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;

/**
 * The row of a client in {@code Table.SESSIONS}.
 *
 * @param state the whole state, or the rest beside its parts
 * @param parts the number under which {@code SessionPartRows} has its parts; 0 if it has none
 */
public record SessionRow(SessionState state, long parts) {
    /** A row without parts is only its state, as earlier releases read it. */
    public static final Codec<SessionRow> CODEC = Codec.of(
            (out, row) -> {
                MetaCodec.STATE.write(out, row.state);
                if (row.hasParts()) {
                    out.number(row.parts);
                }
            },
            in -> new SessionRow(MetaCodec.STATE.read(in), in.hasMore() ? in.number() : 0));

    public boolean hasParts() {
        return parts != 0;
    }
}
