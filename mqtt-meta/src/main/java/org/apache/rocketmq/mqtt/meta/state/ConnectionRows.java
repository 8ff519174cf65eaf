// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Ended;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Opened;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.Transit;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link OpenConnections} in a transaction. The end of a claim gives its row a time, from which any gateway
 * may report the end. Usually the gateway of the connection has removed the row long before. There are rows only with
 * {@code clientEvents}.
 */
record ConnectionRows(StateTransaction transaction, ClaimRows claims) {

    /** How long a gateway has to store an event before another tries it too. The worst result is a second event. */
    static final long REPORT_MILLIS = 30_000;

    /** One reply has about so many bytes. Like the other numbers, it must be the same on all members. */
    private static final int REPLY_BYTES = 64 << 10;

    private static final int ROWS_PER_SCAN = 50;

    private static final Codec<Row> ROW = Codec.versions(
            "row of a connection",
            List.of(Codec.record(Row.class, MetaCodec.OPENED, Codec.I64, Codec.FLAG, Codec.I64)));

    /**
     * @param endedAtMillis by the system clock
     * @param dueAt by the clock of the state; 0 while the client is connected
     */
    record Row(Opened opened, long endedAtMillis, boolean isGatewayLost, long dueAt) {}

    Result add(List<Opened> connections) {
        for (Opened opened : connections) {
            if (get(opened.epoch()) == null) {
                ClaimRow claim = claims.latest(opened.client());
                boolean isConnected = claim != null && claim.isConnected() && claim.epochOfConnect() == opened.epoch();
                put(isConnected ? new Row(opened, 0, false, 0) : endedNow(opened, false));
                transaction.countOpenConnections(1);
            }
        }
        return Result.DONE;
    }

    /** To be called when a live or parked claim ends, or is taken over. */
    void ended(ClaimRow claim) {
        Row row = get(claim.epochOfConnect());
        if (row != null && row.dueAt == 0) {
            Opened opened = row.opened;
            String gateway = Objects.requireNonNullElse(claim.node(), opened.gateway());
            put(endedNow(
                    new Opened(opened.client(), opened.epoch(), gateway, opened.connection()),
                    claim.transit() instanceof Transit.Lapsed || (claim.isLive() && !claims.isHeld(claim))));
        }
    }

    private Row endedNow(Opened opened, boolean isGatewayLost) {
        long now = transaction.nowMillis;
        return new Row(
                opened, transaction.systemMillisOf(now), isGatewayLost, isGatewayLost ? now : now + REPORT_MILLIS);
    }

    Result remove(List<Long> epochs) {
        for (long epoch : epochs) {
            Row row = get(epoch);
            if (row != null) {
                transaction.delete(Table.MIXED, key(epoch));
                if (row.dueAt != 0) {
                    transaction.delete(Table.MIXED, timedKey(row));
                }
                transaction.countOpenConnections(-1);
            }
        }
        return Result.DONE;
    }

    /** The rows stay with a later time, because the gateway that takes them may fail too. */
    Result takeEnded() {
        List<Ended> taken = new ArrayList<>();
        int bytes = 0;
        List<byte[]> keys;
        do {
            keys = transaction.takeTimed(Keys.BY_UNREPORTED_END, transaction.nowMillis, ROWS_PER_SCAN);
            for (byte[] key : keys) {
                Row row = Objects.requireNonNull(get(Keys.number(key, key.length - Long.BYTES)));
                transaction.delete(Table.MIXED, key);
                put(new Row(row.opened, row.endedAtMillis, row.isGatewayLost, transaction.nowMillis + REPORT_MILLIS));
                taken.add(new Ended(row.opened, row.endedAtMillis, row.isGatewayLost));
                bytes += row.opened.weight();
            }
        } while (keys.size() == ROWS_PER_SCAN && bytes < REPLY_BYTES);
        return new Result.EndedConnections(taken);
    }

    private @Nullable Row get(long epoch) {
        byte[] row = transaction.head.openConnections == 0 ? null : transaction.get(Table.MIXED, key(epoch));
        return row == null ? null : ROW.decode(row);
    }

    private void put(Row row) {
        transaction.put(Table.MIXED, key(row.opened.epoch()), ROW.encode(row));
        if (row.dueAt != 0) {
            transaction.put(Table.MIXED, timedKey(row), Table.NONE);
        }
    }

    private static byte[] key(long epoch) {
        return Keys.join(Keys.OF_CONNECTION, Keys.of(epoch));
    }

    private static byte[] timedKey(Row row) {
        return Keys.join(Keys.BY_UNREPORTED_END, Keys.of(row.dueAt), Keys.of(row.opened.epoch()));
    }
}
