// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.timetable;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/**
 * Keeps messages durably until their time, for all gateways. The holder of a duty works through them: see {@link
 * TimetableWorker}. Changes of one node take effect in order. Safe for any thread; no method blocks.
 */
public interface Timetable {
    /** Also that of the duty. */
    String name();

    /**
     * Has no effect if the id is there, or was in the last ten minutes. Fails with REFUSED beyond the quota, and while
     * the cluster has gateways that know no timetables.
     */
    CompletionStage<Void> add(Entry entry, Quota quota);

    /** @return whether the entry was waiting; false also if its work has begun */
    CompletionStage<Boolean> cancel(String id);

    CompletionStage<Optional<Entry>> find(String id);

    /**
     * Lists entries by their time, and those of one time in the order in which they were added.
     *
     * @param after null for the first page, then {@link Page#next}
     */
    CompletionStage<Page> list(Selection selection, @Nullable String after, int most);

    /**
     * From now on the entries cannot be cancelled. Fails with REFUSED unless this node holds the duty.
     *
     * @return the ids that are gone
     */
    CompletionStage<Set<String>> begin(List<String> ids);

    CompletionStage<Void> finish(String id);

    /** Calls back on any thread, also without a reason, when the first entry is added, or the next one is due very soon. */
    void listen(Runnable changed);

    /**
     * @param key with which the message is stored once
     * @param owner whose quota it uses; empty: only that of all
     * @param mayBeDone whether someone may have published the message
     * @param author whose rights decide whether it is published, and whose quota it uses; null if neither applies
     */
    record Entry(
            String id,
            String key,
            String owner,
            long dueAtMillis,
            Message message,
            boolean mayBeDone,
            @Nullable Person author) {

        public Entry(String id, String key, String owner, long dueAtMillis, Message message, boolean mayBeDone) {
            this(id, key, owner, dueAtMillis, message, mayBeDone, null);
        }

        public Entry withoutAuthor() {
            return new Entry(id, key, owner, dueAtMillis, message, mayBeDone);
        }

        /** What the entry takes of a quota: one for each kilobyte that it begins. */
        public long units() {
            return 1L
                    + (message.weight()
                                    + (author == null
                                            ? 0
                                            : author.rules().text().length()))
                            / 1_024;
        }

        public Tenant tenant() {
            return Tenant.of(message.topic());
        }

        public Entry perhapsDone() {
            return new Entry(id, key, owner, dueAtMillis, message, true, author);
        }
    }

    /** In {@linkplain Entry#units units}. */
    record Quota(long ofAll, long ofOwner) {
        public static final Quota NONE = new Quota(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * @param isBegun the entries whose work has begun, instead of those that wait
     * @param owner null: all
     */
    record Selection(
            boolean isBegun, long untilMillis, @Nullable String owner, String topicPrefix) {
        public static final Selection BEGUN = new Selection(true, Long.MAX_VALUE, null, "");

        /** The {@linkplain Tenant#prefix prefix of a tenant} does not match the tenants with longer names. */
        public boolean hasTopic(String topic) {
            return topic.startsWith(topicPrefix)
                    && (!Quotas.isTenant(topicPrefix)
                            || Tenant.of(topic).prefix().equals(topicPrefix));
        }

        public static Selection dueUntil(long millis) {
            return new Selection(false, millis, null, "");
        }
    }

    /**
     * @param next null on the last page. A page before it may be empty
     * @param total entries in the whole timetable
     */
    record Page(List<Entry> entries, @Nullable String next, long total) {
        public static final Page EMPTY = new Page(List.of(), null, 0);
    }
}
