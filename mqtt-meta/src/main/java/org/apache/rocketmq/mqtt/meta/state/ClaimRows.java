// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Reads and writes claims in a transaction, together with the keys by which those without a node are found. */
record ClaimRows(StateTransaction transaction) {

    @Nullable
    ClaimRow latest(ClientId client) {
        return transaction.get(Table.CLAIMS, Keys.of(client.value()));
    }

    @Nullable
    ClaimRow live(Claim claim) {
        ClaimRow row = latest(claim.client());
        return row != null && row.epoch() == claim.epoch() && isHeld(row) ? row : null;
    }

    /** The claims of a dead node are fenced at once, although {@link NodeRemains} may end them later. */
    boolean isHeld(ClaimRow row) {
        return row.isLive() && !transaction.head.ending.containsKey(row.node());
    }

    /** The row before it must be live, or have passed {@link #deleteKeys}. */
    void put(ClientId client, ClaimRow row) {
        transaction.put(Table.CLAIMS, Keys.of(client.value()), row);
        if (row.isLive()) {
            return;
        }
        if (row.isParked()) {
            transaction.put(Table.MIXED, parkedKey(client), Table.NONE);
        } else if (!row.clean() && !QueueIds.isSession(client)) { // the limit for sessions does not apply to a queue
            transaction.put(Table.IDLE, Keys.idle(row.endedAt(), client.value()), Table.NONE);
        }
        if (row.nextAt() != Long.MAX_VALUE) {
            transaction.put(Table.MIXED, Keys.timed(Keys.BY_CLAIM_TIME, row.nextAt(), client.value()), Table.NONE);
        }
    }

    /** Deletes the keys that point to an ended or parked claim. */
    void deleteKeys(ClientId client, ClaimRow row) {
        if (row.isParked()) {
            transaction.delete(Table.MIXED, parkedKey(client));
        } else {
            transaction.delete(Table.IDLE, Keys.idle(row.endedAt(), client.value()));
        }
        if (row.nextAt() != Long.MAX_VALUE) {
            transaction.delete(Table.MIXED, Keys.timed(Keys.BY_CLAIM_TIME, row.nextAt(), client.value()));
        }
    }

    void delete(ClientId client) {
        transaction.delete(Table.CLAIMS, Keys.of(client.value()));
    }

    private static byte[] parkedKey(ClientId client) {
        return Keys.join(Keys.OF_PARKED, Keys.of(client.value()));
    }
}
