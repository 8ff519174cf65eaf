// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.meta.command.AbsentSession;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.SessionRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Moves sessions to their {@linkplain Homes homes}, in a transaction. A former home still serves the clients that it has,
 * and gives a session away when its client is absent. The new home makes no claim while it awaits the session, so the two
 * copies stay the same. See ADR 046.
 */
record HomeRows(StateTransaction transaction, ClaimRows claims, SessionRows sessions, PartitionBookmarkRows bookmarks) {

    /** A node that has lost its lease has this time to store the last changes of its sessions. */
    static final long LAPSED_MILLIS = 60_000;

    /** A copy must fit into a command. */
    private static final int MAX_HELD_BYTES = 1 << 20;

    /** In place of a token: no earlier partition has the session, and the next claim may begin one. */
    private static final long SEARCHED = 0;

    private static final long NO_TOKEN = -1;

    Result divide(Command.Divide command) {
        Division before = transaction.head.division;
        if (before.partitions() > 1 && before.number() != command.number()) {
            return new Result.Refused("metadata group " + before.number() + " (expected: " + command.number() + ")");
        }
        if (command.groups() == 1) {
            return new Result.Divided(before.partitions(), before.isSettled(), transaction.head.epoch);
        }
        Division after = new Division(
                command.number(),
                Math.max(before.partitions(), command.groups()),
                before.isSettled() || command.isSettled());
        if (!after.equals(before)) {
            transaction.setDivision(after);
        }
        if (after.number() != Homes.ROOT) {
            transaction.skipEpochsTo(command.epoch());
        }
        return new Result.Divided(after.partitions(), after.isSettled(), transaction.head.epoch);
    }

    /** Null if this partition may make a claim of the client now. */
    @Nullable
    Result beforeClaim(ClientId client) {
        Division division = transaction.head.division;
        if (!division.isHomeOf(client)) {
            return offer(client);
        }
        if (division.number() == Homes.ROOT) {
            return null;
        }
        long token = tokenOf(client);
        if (token == SEARCHED) {
            transaction.delete(Table.MIXED, key(client));
            return null;
        }
        return hasArrived(client) ? null : await(client);
    }

    /** Whether this home has the last word about a client. An earlier partition can have it only from a backup. */
    private boolean hasArrived(ClientId client) {
        return tokenOf(client) == NO_TOKEN && (transaction.head.division.isSettled() || claims.latest(client) != null);
    }

    Result locate(ClientId client) {
        if (!transaction.head.division.isHomeOf(client)) {
            return Objects.requireNonNullElse(offer(client), Result.DONE);
        }
        return hasArrived(client) ? Result.DONE : await(client);
    }

    /** The token keeps a delayed copy out, after the session was used and deleted here. */
    private Result await(ClientId client) {
        if (tokenOf(client) <= SEARCHED) {
            transaction.put(Table.MIXED, key(client), Keys.of(transaction.head.index));
        }
        return new Result.Awaited(tokenOf(client));
    }

    /** Null if the client stays for now. A session that was offered once gets no claim here again. */
    private @Nullable Result offer(ClientId client) {

        ClaimRow row = claims.latest(client);
        if (row == null) {
            // Its home would not know of these wills, which must precede the messages of its next connection.
            return sessions.wills().of(client).isEmpty() ? transaction.head.elsewhere(null) : new Result.Moving();
        }
        long absentMillis = transaction.nowMillis - row.endedAt();
        if (row.isConnected()
                || row.clean()
                || row.will() != null
                || !sessions.wills().of(client).isEmpty() // only a claim here makes the next connection wait for them
                || (row.unreleasedAt() != null && absentMillis < LAPSED_MILLIS)) {
            return null;
        }
        SessionRow stored = sessions.states().get(client);
        if (stored.hasParts() || heldBytes(stored.state()) > MAX_HELD_BYTES) {
            return null;
        }
        SessionState state = sessions.afterRestore(client, row, stored.state());
        return transaction.head.elsewhere(new AbsentSession(
                row.epoch(), row.firstEpoch(), absentMillis, row.expirySeconds(), row.holder(), state));
    }

    private static long heldBytes(SessionState state) {
        return state.inflight().stream()
                .mapToLong(each -> each.source() instanceof Delivery.Held held
                        ? held.message().weight()
                        : 0)
                .sum();
    }

    Result copy(Command.CopySession command) {
        ClientId client = command.client();
        Result refusal = bookmarks.refusalOfCopy();
        if (refusal != null) {
            return refusal;
        }
        if (!isAwaited(client, command.token())) {
            return new Result.Compared(false);
        }
        if (claims.latest(client) == null) {
            AbsentSession session = command.session();
            sessions.states().create(client, session.state());
            transaction.head.sessions++;
            transaction.skipEpochsTo(session.epoch());
            claims.put(
                    client,
                    new ClaimRow(
                            transaction.head
                                    .nextEpoch(), // tells whether the row is older than a restore of this partition
                            false,
                            transaction.nowMillis - session.absentMillis(),
                            null,
                            null,
                            session.expirySeconds(),
                            null,
                            session.firstEpoch() == 0 ? session.epoch() : session.firstEpoch(),
                            session.holder()));
        }
        return bookmarks.copied();
    }

    Result drop(Command.DropSession command) {
        ClientId client = command.client();
        ClaimRow row = claims.latest(client);
        if (row != null && row.epoch() == command.epoch() && !row.isConnected()) {
            sessions.discard(client, row);
            bookmarks.handedOver(command.copy());
        }
        return Result.DONE;
    }

    Result discard(Command.DiscardSession command) {
        ClientId client = command.client();
        ClaimRow row = claims.latest(client);
        if (row == null
                || transaction.head.division.isHomeOf(client)
                || row.epochOfConnect() > command.epoch()
                || (row.epochOfConnect() == command.epoch() && offer(client) != null)) {
            return Result.DONE;
        }
        sessions.wills().published(row.epoch()); // the later state has dealt with it
        sessions.discard(client, row);
        bookmarks.handedOver(command.copy());
        return Result.DONE;
    }

    Result forgetAwaited(int most) {
        Set<byte[]> keys = transaction.rows(Table.MIXED, Keys.OF_AWAITED, most).keySet();
        keys.forEach(key -> transaction.delete(Table.MIXED, key));
        return keys.size() == most ? new Result.StillEnding() : Result.DONE;
    }

    Result settle(Command.SettleSession command) {
        ClientId client = command.client();
        if (isAwaited(client, command.token())) {
            transaction.skipEpochsTo(command.epoch());
            transaction.set(
                    Table.MIXED,
                    key(client),
                    transaction.head.division.isSettled() || claims.latest(client) != null ? null : Keys.of(SEARCHED));
        }
        return Result.DONE;
    }

    private boolean isAwaited(ClientId client, long token) {
        return transaction.head.division.isHomeOf(client) && tokenOf(client) == token;
    }

    private long tokenOf(ClientId client) {
        byte[] row = transaction.get(Table.MIXED, key(client));
        return row == null ? NO_TOKEN : Keys.number(row, 0);
    }

    private static byte[] key(ClientId client) {
        return Keys.join(Keys.OF_AWAITED, Keys.of(client.value()));
    }
}
