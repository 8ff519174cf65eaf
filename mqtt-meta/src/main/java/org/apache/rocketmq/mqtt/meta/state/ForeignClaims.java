// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Remembers, in a transaction, the latest claim of each client that acts here while another partition has its session. So a
 * delayed command of an earlier connection cannot undo one of a later connection.
 */
record ForeignClaims(StateTransaction transaction, SessionRows sessions) {

    /** A command that is delayed for longer has lost the lease of its node. */
    static final long MEMORY_MILLIS = 3_600_000;

    /** Messages wait for the return of a client whose gateway has failed. */
    private static final long HELD_MILLIS = 366 * 24 * MEMORY_MILLIS;

    /** More than one for each new row, so that they cannot accumulate. */
    private static final int FORGOTTEN_AT_ONCE = 2;

    private static final Codec<Row> ROW = Codec.versions(
            "foreign claim", List.of(Codec.record(Row.class, Codec.NUMBER, Codec.I64, MetaCodec.PROGRESS)));

    /** @param held see {@link Result.Held} */
    record Row(long epoch, long forgottenAt, List<SessionChange> held) {}

    /** Fences the earlier claims of the client. Returns the refusal if this one is fenced. */
    @Nullable
    Result admit(Claim claim) {
        Row row = find(claim.client());
        if (row != null && row.epoch > claim.epoch()) {
            return new Result.Refused(claim + " is fenced (expected: the client's latest claim)");
        }
        if (row == null || row.epoch < claim.epoch()) {
            put(claim, row == null ? List.of() : row.held);
        }
        return null;
    }

    Result hold(Command.HoldTaken command) {
        Result refusal = admit(command.claim());
        if (refusal != null) {
            return refusal;
        }
        List<SessionChange> before = Objects.requireNonNull(find(command.claim().client())).held;
        if (command.taken().isEmpty()) {
            return new Result.Held(before);
        }
        // Other messages from before are those of a session that has ended.
        List<SessionChange> held = new ArrayList<>();
        for (SessionChange change : command.taken()) {
            if (change instanceof SessionChange.Taken taken
                    && (before.contains(taken) || sessions.takeFromGroup(taken))) {
                held.add(taken);
            }
        }
        put(command.claim(), held);
        return new Result.Held(held);
    }

    Result forget(Claim claim) {
        Result refusal = admit(claim);
        if (refusal == null) {
            put(claim, List.of());
        }
        return Objects.requireNonNullElse(refusal, Result.DONE);
    }

    void forgetOld(int most) {
        for (byte[] key : transaction.takeTimed(Keys.BY_FOREIGN_CLAIM, transaction.nowMillis, most)) {
            transaction.delete(Table.MIXED, key);
            transaction.delete(Table.MIXED, key(Keys.textAfterTime(key, Keys.BY_FOREIGN_CLAIM)));
        }
    }

    private void put(Claim claim, List<SessionChange> held) {
        String client = claim.client().value();
        Row before = find(claim.client());
        if (before == null) {
            forgetOld(FORGOTTEN_AT_ONCE);
        } else {
            transaction.delete(Table.MIXED, Keys.timed(Keys.BY_FOREIGN_CLAIM, before.forgottenAt, client));
        }
        long forgottenAt = transaction.nowMillis + (held.isEmpty() ? MEMORY_MILLIS : HELD_MILLIS);
        transaction.put(Table.MIXED, key(client), ROW.encode(new Row(claim.epoch(), forgottenAt, held)));
        transaction.put(Table.MIXED, Keys.timed(Keys.BY_FOREIGN_CLAIM, forgottenAt, client), Table.NONE);
    }

    private @Nullable Row find(ClientId client) {
        byte[] row = transaction.get(Table.MIXED, key(client.value()));
        return row == null ? null : ROW.decode(row);
    }

    private static byte[] key(String client) {
        return Keys.join(Keys.OF_FOREIGN_CLAIM, Keys.of(client));
    }
}
