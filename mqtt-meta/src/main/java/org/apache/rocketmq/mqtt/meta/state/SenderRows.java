// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Collection;
import java.util.Collections;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.rows.SenderRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Detects repeated entries in a transaction, so that each is applied once. A sender without a lease is forgotten after an
 * hour. Its next entry is then refused, because it may have been applied.
 */
record SenderRows(StateTransaction transaction) {

    static final long MEMORY_MILLIS = 3_600_000;

    /** The reply to an entry that must not be applied, because it is repeated or refused; otherwise null. */
    @Nullable
    Reply findReply(Entry entry) {
        SenderRow row = transaction.get(Table.SENDERS, Keys.of(entry.sender()));
        if (row == null
                && entry.sequence() > 1
                && refusesForgotten()
                && !entry.commands().stream().allMatch(SenderRows::isRepeatable)) {
            Reply refusal = refusal(entry, "last one was forgotten");
            remember(entry, refusal);
            return refusal;
        }
        if (row == null || entry.sequence() > row.sequence()) {
            return null;
        }
        if (entry.sequence() == row.sequence() && !row.reply().isEmpty()) {
            return MetaCodec.REPLY.decode(row.reply().bytes());
        }
        return refusal(entry, row.sequence() == Long.MAX_VALUE ? "node began another run" : "entry " + row.sequence());
    }

    /** Members of earlier releases would apply the entry, and all are upgraded before a feature is in use. */
    private boolean refusesForgotten() {
        return transaction.head.uses(Feature.FLEETS);
    }

    private static boolean isRepeatable(Command command) {
        return command instanceof Command.JoinNode
                || command instanceof Command.JoinGroup
                || command instanceof Command.RenewNode
                || command instanceof Command.ExpireNodes
                || command instanceof Command.ExpireSessions
                || command instanceof Command.SetClockLag;
    }

    private Reply refusal(Entry entry, String what) {
        Result refused =
                new Result.Refused("entry " + entry.sequence() + " of " + entry.sender() + " came after its " + what);
        return new Reply(
                transaction.head.revision, Collections.nCopies(entry.commands().size(), refused));
    }

    void remember(Entry entry, Reply reply) {
        transaction.encodedReply = MetaCodec.REPLY.encode(reply);
        transaction.put(
                Table.SENDERS,
                Keys.of(entry.sender()),
                new SenderRow(entry.sequence(), transaction.nowMillis, Payload.of(transaction.encodedReply)));
    }

    /** Refuses all further entries of a sender, because its run of the node is over. */
    void close(String sender) {
        transaction.put(
                Table.SENDERS, Keys.of(sender), new SenderRow(Long.MAX_VALUE, transaction.nowMillis, Payload.EMPTY));
    }

    void deleteOld(Collection<NodeRow> living) {
        transaction.rows(Table.SENDERS, Table.NONE, Integer.MAX_VALUE).forEach((sender, row) -> {
            if (row.usedAt() < transaction.nowMillis - MEMORY_MILLIS
                    && !(refusesForgotten()
                            && living.stream().anyMatch(node -> node.sender().equals(Keys.text(sender))))) {
                transaction.delete(Table.SENDERS, sender);
            }
        });
    }
}
