// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * Who has set or removed the retained message of a topic last.
 *
 * @param atMillis according to the writer
 * @param epoch of its claim; 0 if it is unknown or there was none
 * @param publisher null after a removal
 * @param kind null for a removal that was made before format 5, or by an expiry
 */
public record LastWrite(
        long atMillis,
        long epoch,
        @Nullable ClientId publisher,
        @Nullable Kind kind) {
    /** A removal's row begins with its two times. */
    private static final int WRITER_AT = 2 * Long.BYTES;

    /** After this time, a retained message is stored or has failed. */
    private static final long SETTLED_MILLIS = 60_000;

    /** The order is stored. */
    public enum Kind {
        /** Also each message from before format 5. */
        PUBLISHED,
        WILL,
        SERVICE;

        public static final Codec<Kind> CODEC = Codec.numbered("writer", List.of(values()));
    }

    public static LastWrite of(RetainedRow row) {
        return new LastWrite(row.atMillis(), row.epoch(), row.publisher(), row.kind());
    }

    public static LastWrite byUnknown(long atMillis) {
        return new LastWrite(atMillis, 0, null, null);
    }

    public static LastWrite ofRemoval(byte[] row) {
        return row.length == WRITER_AT
                ? byUnknown(Keys.number(row, 0))
                : new LastWrite(
                        Keys.number(row, 0),
                        Keys.number(row, WRITER_AT),
                        null,
                        Kind.CODEC.decode(Arrays.copyOfRange(row, WRITER_AT + Long.BYTES, row.length)));
    }

    /** @param nowMillis by the clock of the state */
    public byte[] asRemoval(long nowMillis) {
        byte[] times = Keys.join(Keys.of(atMillis), Keys.of(nowMillis));
        return kind == null ? times : Keys.join(times, Keys.of(epoch), Kind.CODEC.encode(kind));
    }

    /**
     * Whether the next write is stored after this one in any case: by one connection or reader, after its client's will, or much
     * later. The time of a service's message does not tell when it was retained.
     */
    public boolean isStoredBefore(LastWrite next) {
        return (epoch != 0 && epoch == next.epoch)
                || (kind != Kind.SERVICE && next.atMillis - atMillis > SETTLED_MILLIS)
                || (kind == Kind.SERVICE && next.kind == Kind.SERVICE)
                || (kind == Kind.WILL
                        && next.kind == Kind.PUBLISHED
                        && next.epoch > epoch
                        && Objects.equals(publisher, next.publisher));
    }
}
