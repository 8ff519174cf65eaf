// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.View;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of retained messages for a filter with wildcards, in steps of limited work. All steps read the same
 * state, because the revision of a page promises that no older message is missing.
 *
 * <p>Owns a snapshot of the tables until it or the state is closed. For one thread at a time.
 */
public final class WildcardSearch implements AutoCloseable {

    private final Query.FindRetained query;
    private final StateHeader head;
    private final ReplacedRetained replaced;
    private final Predicate<Runnable> ifOpen;
    private final RetainedScan filter;
    private final byte[] prefix;
    private final List<byte[]> lists;
    private final View snapshot;

    /** No match before this key is left. */
    private byte[] from;

    private @Nullable Answer answer;

    /** @param ifOpen runs a call and returns true, unless the state is closed */
    WildcardSearch(
            Storage storage,
            Query.FindRetained query,
            StateHeader head,
            ReplacedRetained replaced,
            Predicate<Runnable> ifOpen) {
        this.replaced = replaced;

        this.query = query;
        this.head = head;
        this.ifOpen = ifOpen;
        this.filter = new RetainedScan(query.filter());
        this.prefix = Keys.of(query.filter().value().split("/?[+#]", 2)[0]);
        this.from = query.after() == null
                ? prefix
                : Keys.after(Keys.of(query.after().value()));
        this.lists =
                RetainedIndex.isComplete(new TableStore(storage)) ? RetainedIndex.listsFor(query.filter()) : List.of();
        this.snapshot = storage.snapshot(true); // last, so that it contains the header's entry and the complete index
    }

    /**
     * Continues the search. A step that has found a message ends the page, so a waiting search holds no payloads.
     *
     * @param maxMisses number of topics without a match after which the step ends
     * @return null if another step is needed
     */
    public @Nullable Answer step(int maxMisses) {
        boolean isOpen = ifOpen.test(() -> {
            try (RetainedCandidates candidates = new RetainedCandidates(new TableStore(snapshot), lists, prefix)) {
                answer = read(candidates, maxMisses);
            }
        });
        if (!isOpen) {
            throw new GatewayException(Category.RETRY, "the metadata of this member is closed");
        }
        return answer;
    }

    @SuppressWarnings("ReferenceEquality") // the constants of RetainedScan are markers
    private @Nullable Answer read(RetainedCandidates candidates, int maxMisses) {
        List<Message> found = new ArrayList<>();
        long bytes = 0;
        int misses = 0;
        while (misses < maxMisses) {
            byte[] topic = candidates.ceiling(from);
            byte[] next = topic == null ? RetainedScan.END : filter.next(topic);
            if (topic == null || next == RetainedScan.END) {
                return page(found, null);
            } else if (next != RetainedScan.MATCH) {
                misses++;
                candidates.useNextList();
                from = next == RetainedScan.STEP ? Keys.after(topic) : next;
            } else if (!found.isEmpty() && bytes >= query.maxBytes()) {
                break;
            } else {
                RetainedRow present = candidates.row(topic);
                RetainedRow row = query.asOf() == 0 ? present : replaced.at(query.asOf(), present);
                if (head.isTooOld(topic, row)) {
                    misses++;
                } else {
                    Message message = row.message(topic);
                    found.add(message);
                    bytes += message.weight();
                }
                from = Keys.after(topic);
            }
        }
        return found.isEmpty() ? null : page(found, found.get(found.size() - 1).topic());
    }

    private Answer page(List<Message> found, @Nullable TopicName next) {
        return QueryHandler.page(found, next, query, head);
    }

    @Override
    public void close() {
        boolean _ = ifOpen.test(snapshot::close);
    }
}
