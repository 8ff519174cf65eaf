// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.LongFunction;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.state.rows.DueWillRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Changes the due wills in a transaction. */
record DueWillRows(StateTransaction transaction) {

    /** Owns the due wills while no node is live. */
    static final String NO_NODE = "";

    /** The content in {@link Table#DUE_OF} for a will that was never due to another node or run. */
    static final byte[] UNTRIED = {1};

    void add(DueWillRow due) {
        put(due, due.mustTell() && transaction.head.uses(Feature.STEPWISE_ENDS) ? UNTRIED : Table.NONE);
        Claim claim = due.will().claim();
        if (transaction.head.uses(Feature.FORMAT_5)) {
            List<Long> epochs = new ArrayList<>(of(claim.client()));
            epochs.add(claim.epoch());
            epochs.sort(null);
            putOf(claim.client(), epochs);
        }
        transaction.head.dueWills++;
    }

    /** The epochs of a client's due wills, ascending. Those that became due before format 5 are missing. */
    List<Long> of(ClientId client) {
        byte[] row = transaction.head.dueWills == 0 ? null : transaction.get(Table.MIXED, keyOf(client));
        return row == null ? List.of() : Codec.ASCENDING.decode(row);
    }

    private void putOf(ClientId client, List<Long> all) {
        transaction.set(Table.MIXED, keyOf(client), all.isEmpty() ? null : Codec.ASCENDING.encode(all));
    }

    private static byte[] keyOf(ClientId client) {
        return Keys.join(Keys.OF_DUE_WILLS, Keys.of(client.value()));
    }

    void published(long epoch) {
        DueWillRow due = transaction.get(Table.DUE, Keys.of(epoch));
        if (due != null) {
            transaction.delete(Table.DUE, Keys.of(epoch));
            deleteByNode(due);
            ClientId client = due.will().claim().client();
            if (transaction.head.uses(Feature.FORMAT_5)) {
                List<Long> others = new ArrayList<>(of(client));
                others.remove(Long.valueOf(epoch));
                putOf(client, others);
            }
            transaction.head.dueWills--;
            new QuotaRows(transaction).published(client, Long.toString(epoch));
        }
    }

    /** A node that is told of a will retains it without asking. That replaces earlier wills, so it must be stored too. */
    void discard(long epoch) {
        DueWillRow due = transaction.get(Table.DUE, Keys.of(epoch));
        if (due != null && !(due.mustTell() && due.will().will().retain())) {
            published(epoch);
        }
    }

    boolean isDue(long epoch, String node) {
        DueWillRow due = transaction.get(Table.DUE, Keys.of(epoch));
        return due != null && due.node().equals(node);
    }

    /** The due will of a claim, if the node received it when it ended the claim; otherwise null. */
    @Nullable
    DueWill findReceived(long epoch, String node) {
        DueWillRow due = transaction.get(Table.DUE, Keys.of(epoch));
        return due == null || due.mustTell() || !due.node().equals(node) ? null : due.will();
    }

    /** Has no effect unless the will is due to the first node. */
    void pass(long epoch, String from, String to) {
        DueWillRow due = transaction.get(Table.DUE, Keys.of(epoch));
        if (due != null && due.node().equals(from) && !from.equals(to)) {
            deleteByNode(due);
            put(new DueWillRow(to, true, due.will()), Table.NONE);
        }
    }

    /** Assigns all due wills of a node to other nodes, which must be told. */
    void handOver(String node, LongFunction<String> newNode) {
        handOver(node, transaction.rows(Table.DUE_OF, Keys.owner(node), Integer.MAX_VALUE), newNode);
    }

    /** @param byNode some rows of the node in {@link Table#DUE_OF} */
    void handOver(String node, SortedMap<byte[], byte[]> byNode, LongFunction<String> newNode) {
        byNode.forEach((key, content) -> {
            long epoch = Keys.number(key, key.length - Long.BYTES);
            DueWillRow due = transaction.get(Table.DUE, Keys.of(epoch));
            if (due == null) {
                throw new IllegalStateException("will of epoch " + epoch + " is due to " + node + " and not there");
            }
            deleteByNode(due);
            put(new DueWillRow(newNode.apply(epoch), true, due.will()), node.equals(NO_NODE) ? content : Table.NONE);
        });
    }

    private void put(DueWillRow due, byte[] byNodeContent) {
        transaction.put(Table.DUE, Keys.of(due.will().claim().epoch()), due);
        transaction.put(Table.DUE_OF, byNodeKey(due), byNodeContent);
        if (due.mustTell()) {
            transaction.affectsPolls = true;
            transaction.head.willsToTell.merge(due.node(), 1, Integer::sum);
        }
    }

    private void deleteByNode(DueWillRow due) {
        transaction.delete(Table.DUE_OF, byNodeKey(due));
        if (due.mustTell()) {
            transaction.head.willsToTell.computeIfPresent(due.node(), (node, count) -> count == 1 ? null : count - 1);
        }
    }

    private static byte[] byNodeKey(DueWillRow due) {
        return Keys.join(
                Keys.dueOf(due.node(), due.mustTell()),
                Keys.of(due.will().claim().epoch()));
    }
}
