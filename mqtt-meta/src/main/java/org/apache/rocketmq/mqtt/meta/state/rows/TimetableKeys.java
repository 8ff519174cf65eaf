// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.jspecify.annotations.Nullable;

/** The keys of a timetable in {@code Table.MIXED}. */
public record TimetableKeys(String timetable) {
    /** Its {@link Totals}. */
    public byte[] totals() {
        return Keys.join(Keys.OF_TIMETABLE, Keys.owner(timetable), new byte[] {0});
    }

    /** The units of an owner. */
    public byte[] ofOwner(String owner) {
        return of(1, owner);
    }

    /** A {@link Row}. */
    public byte[] entry(String id) {
        return of(2, id);
    }

    /** An id that was there a short time ago. */
    public byte[] remembered(String id) {
        return of(3, id);
    }

    /** The beginning of the keys in the order of time. Their rows have the id. */
    public byte[] order(boolean isBegun) {
        return of(isBegun ? 5 : 4, "");
    }

    public byte[] order(Row row) {
        return Keys.join(order(row.isBegun()), Keys.of(row.entry().dueAtMillis()), Keys.of(row.sequence()));
    }

    private byte[] of(int kind, String text) {
        return Keys.join(Keys.OF_TIMETABLE, Keys.owner(timetable), new byte[] {(byte) kind}, Keys.of(text));
    }

    public record Row(long sequence, boolean isBegun, Timetable.Entry entry) {
        public static final Codec<Row> FORMAT = Codec.versions(
                "entry of a timetable",
                List.of(
                        Codec.record(Row.class, Codec.NUMBER, Codec.FLAG, MetaCodec.TIMED),
                        Codec.record(Row.class, Codec.NUMBER, Codec.FLAG, MetaCodec.TIMED_BY)));
    }

    /** @param floorMillis no entry waits for an earlier time. Searches begin there, since RocksDB passes deleted keys one by one */
    public record Totals(long entries, long units, long sequence, long floorMillis) {
        private static final Codec<Totals> FORMAT = Codec.versions(
                "totals of a timetable",
                List.of(Codec.record(Totals.class, Codec.NUMBER, Codec.NUMBER, Codec.NUMBER, Codec.I64)));

        public static Totals of(byte @Nullable [] row) {
            return row == null ? new Totals(0, 0, 0, 0) : FORMAT.decode(row);
        }

        public byte[] bytes() {
            return FORMAT.encode(this);
        }
    }
}
