// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.Union;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;

/** How a claim passes from one gateway to another in a planned restart, or after a lost lease. Times are those of the state's clock. */
public sealed interface Transit {
    Codec<Transit> CODEC = new Union<Transit>("transit")
            .add(1, Parked.class, Codec.TEXT, MetaCodec.PAYLOAD, Codec.I64)
            .add(2, Arrived.class, Codec.I64, Codec.NUMBER)
            .add(3, Drained.class, Codec.NUMBER, Codec.absent(0L))
            .add(4, Lapsed.class, Codec.TEXT)
            .add(5, DrainedWithTime.class, Codec.record(Drained.class, Codec.NUMBER, Codec.I64))
            .codec()
            .as(
                    read -> read instanceof DrainedWithTime timed ? timed.drained : read,
                    transit -> transit instanceof Drained drained && drained.sinceMillis != 0
                            ? new DrainedWithTime(drained)
                            : transit);

    /** The client is connected, but no node owns it. Its state is stored, also that of a clean session. */
    record Parked(String lastNode, Payload seal, long untilMillis) implements Transit {}

    /** The live claim continues a parked one. */
    record Arrived(long atMillis, long attempt) implements Transit {}

    /**
     * The gateway closes the connection, or has done so. The will waits, and the row stays even without a session.
     *
     * @param sinceMillis in Unix milliseconds; 0 before format 5
     */
    record Drained(long willDelayMillis, long sinceMillis) implements Transit {}

    /** Exists only in the codec, which has one tag for each type. */
    record DrainedWithTime(Drained drained) implements Transit {}

    /** The claim has ended with the lease of its node, which may still run and have its last changes. */
    record Lapsed(String lastNode) implements Transit {}
}
