// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.FLAG;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.NUMBER;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.TEXT;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.absent;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.record;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.DueWillRow;
import org.apache.rocketmq.mqtt.meta.state.rows.DutyRow;
import org.apache.rocketmq.mqtt.meta.state.rows.LastWrite;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.rows.SenderRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Transit;

/**
 * A table, sorted by the unsigned bytes of its keys. The names and formats are stored on disk: names must never change,
 * and all formats stay readable.
 *
 * @param name name of the column family in RocksDB
 */
public record Table<R>(String name, Codec<R> rows) {

    /** The content of rows that need only a key. */
    public static final byte[] NONE = {};

    /** The {@code StateHeader}, and the lag of the clock. */
    public static final Table<byte[]> HEAD = new Table<>("default", Codec.BYTES);

    /** Client to its latest claim, for each client that is connected, or has a stored session or a waiting will. */
    public static final Table<ClaimRow> CLAIMS = of(
            "claims",
            record(
                    ClaimRow.class,
                    I64,
                    FLAG,
                    I64,
                    TEXT.optional(),
                    MetaCodec.WILL.optional(),
                    absent(ClaimRequest.LONGEST),
                    absent(null),
                    absent(0L),
                    absent(null)),
            record(
                    ClaimRow.class,
                    I64,
                    FLAG,
                    I64,
                    TEXT.optional(),
                    MetaCodec.WILL_5.optional(),
                    NUMBER,
                    absent(null),
                    absent(0L),
                    absent(null)),
            record(
                    ClaimRow.class,
                    I64,
                    FLAG,
                    I64,
                    TEXT.optional(),
                    MetaCodec.WILL_5.optional(),
                    NUMBER,
                    Transit.CODEC.optional(),
                    NUMBER,
                    absent(null)),
            record(
                    ClaimRow.class,
                    I64,
                    FLAG,
                    I64,
                    TEXT.optional(),
                    MetaCodec.WILL_5.optional(),
                    NUMBER,
                    Transit.CODEC.optional(),
                    NUMBER,
                    MetaCodec.PERSON));

    /** Client to {@code SessionRow}, for persistent and parked sessions. Also has the {@code SessionPartRows} and the {@code ProgressLog}. */
    public static final Table<byte[]> SESSIONS = new Table<>("sessions", Codec.BYTES);

    /** Time of disconnection and client, for stored sessions without a connection. */
    public static final Table<byte[]> IDLE = new Table<>("idle", Codec.BYTES);

    /** Topic to retained message. */
    public static final Table<RetainedRow> RETAINED = of(
            "retained",
            retained(absent(0L), absent(0L), absent(0L), absent(PublishProperties.NONE), absent(0L)),
            retained(I64, absent(0L), absent(0L), absent(PublishProperties.NONE), absent(0L)),
            retained(I64, I64, I64, absent(PublishProperties.NONE), absent(0L)),
            retained(I64, I64, I64, MetaCodec.PROPERTIES, I64),
            record(
                    RetainedRow.class,
                    I64,
                    I64,
                    I64,
                    MetaCodec.PAYLOAD,
                    MetaCodec.QOS,
                    FLAG,
                    MetaCodec.CLIENT.optional(),
                    MetaCodec.PROPERTIES,
                    I64,
                    LastWrite.Kind.CODEC));

    /**
     * Many kinds of rows, such as users, quotas, timetables and indexes, because earlier builds cannot open a folder with
     * another table. The first byte of a key tells the kind: see {@code Keys}. The stored name is that of the first kind.
     */
    public static final Table<byte[]> MIXED = new Table<>("removed", Codec.BYTES);

    /** Owner, kind and key of each route. Filters of stored sessions have the number of sessions as content,
     * shapes the number of their routes, and summaries their revision. */
    public static final Table<byte[]> ROUTES = new Table<>("routes", Codec.BYTES);

    /** Revision to the changed row of {@link #ROUTES}. */
    public static final Table<RouteRow> CHANGES = of("changes", MetaCodec.ROUTE);

    /** Epoch to a will that a node must publish. */
    public static final Table<DueWillRow> DUE = of(
            "due",
            record(DueWillRow.class, TEXT, FLAG, MetaCodec.DUE_WILL),
            record(DueWillRow.class, TEXT, FLAG, MetaCodec.DUE_WILL_5),
            record(DueWillRow.class, TEXT, FLAG, MetaCodec.DUE_WILL_BY),
            record(DueWillRow.class, TEXT, FLAG, MetaCodec.HELD_WILL));

    /** Node, whether it must be told, and epoch, for each due will. See {@code DueWillRows.UNTRIED}. */
    public static final Table<byte[]> DUE_OF = new Table<>("due-of", Codec.BYTES);

    /** Node name to its lease. */
    public static final Table<NodeRow> NODES = of(
            "nodes",
            record(NodeRow.class, I64, I64, TEXT, absent(""), MetaCodec.NO_FEATURES)
                    .readOnly(),
            record(NodeRow.class, I64, I64, TEXT, TEXT, MetaCodec.NO_FEATURES),
            record(NodeRow.class, I64, I64, TEXT, TEXT, MetaCodec.FEATURES));

    /** Duty name to its holder, for duties that have one. */
    public static final Table<DutyRow> DUTIES = of("duties", record(DutyRow.class, TEXT, I64));

    /** Sender to its last sequence number and reply. */
    public static final Table<SenderRow> SENDERS = of("senders", record(SenderRow.class, I64, I64, MetaCodec.PAYLOAD));

    /** Name to number. */
    public static final Table<Long> BOOKMARKS = new Table<>("bookmarks", I64);

    public static final List<Table<?>> ALL = List.of(
            HEAD, CLAIMS, SESSIONS, IDLE, RETAINED, MIXED, ROUTES, CHANGES, DUE, DUE_OF, NODES, DUTIES, SENDERS,
            BOOKMARKS);

    /** A table with a version in each row. */
    @SafeVarargs
    @SuppressWarnings("varargs") // the array is only copied
    private static <R> Table<R> of(String name, Codec<R>... formats) {
        return new Table<>(name, Codec.versions("row of " + name, List.of(formats)));
    }

    private static Codec<RetainedRow> retained(
            Codec<Long> atMillis,
            Codec<Long> revision,
            Codec<Long> epoch,
            Codec<PublishProperties> properties,
            Codec<Long> deletedAt) {
        return record(
                RetainedRow.class,
                atMillis,
                revision,
                epoch,
                MetaCodec.PAYLOAD,
                MetaCodec.QOS,
                FLAG,
                MetaCodec.CLIENT.optional(),
                properties,
                deletedAt,
                absent(LastWrite.Kind.PUBLISHED));
    }
}
