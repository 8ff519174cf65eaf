// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each version of {@code aclFile} in the metadata, once subscriptions can be partial. A gateway that starts later
 * then knows which rights a client had when a waiting message was stored. One thread calls {@link #update}.
 */
public final class RuleFileLog {
    private static final Logger LOG = LoggerFactory.getLogger(RuleFileLog.class);

    /** The same as for stored rules. */
    private static final int MAX_BYTES = 3 << 20;

    private static final int MAX_BYTES_OF_ALL = 2 * MAX_BYTES;

    private final RuleAuthorizer rules;
    private final AccessStore store;
    private final BooleanSupplier isUpgraded;

    /** The begin of the version that is stored, or is being stored. */
    private final AtomicLong handled = new AtomicLong(Long.MIN_VALUE);

    /** @param isUpgraded gateways of 2.2.0 store no versions, so the log would have gaps */
    public RuleFileLog(RuleAuthorizer rules, AccessStore store, BooleanSupplier isUpgraded) {
        this.rules = rules;
        this.store = store;
        this.isUpgraded = isUpgraded;
    }

    /** Stores the version in use, unless that is done. Does not block. The next call repeats a failed write. */
    public void update() {
        FileVersion version = rules.fileInUse();
        if (handled.get() == version.sinceMillis() || !isUpgraded.getAsBoolean() || !rules.needsFileLog()) {
            return;
        }
        handled.set(version.sinceMillis());
        String text = version.text();
        CompletionStage<?> _ = store.listAll(AccessStore.RULES, AccessStore.RULES_OF_FILE, new ArrayList<>())
                .thenApply(kept -> editsFor(version.sinceMillis(), text, kept))
                .thenCompose(edits -> edits.isEmpty()
                        ? CompletableFuture.completedStage(true)
                        : store.write(AccessStore.RULES, edits))
                .exceptionally(fault -> {
                    LOG.debug("the rules of aclFile are not stored yet: {}", fault.toString());
                    return handled.compareAndSet(version.sinceMillis(), Long.MIN_VALUE);
                });
    }

    private static List<Edit> editsFor(long since, String text, List<Row> kept) {
        kept.sort(Comparator.comparingLong(FileVersion::sinceOf));
        if (!kept.isEmpty() && (kept.getLast().value().equals(text) || FileVersion.sinceOf(kept.getLast()) >= since)) {
            return List.of(); // another gateway has stored this version, or a later one
        }
        int bytes = bytesOf(text);
        if (bytes > MAX_BYTES) {
            LOG.warn(
                    "aclFile: {} bytes of rules, so a restart forgets its former versions (expected: at most {})",
                    bytes,
                    MAX_BYTES);
            // The last stored version would otherwise seem to be still in use.
            return kept.stream().map(row -> new Edit(row.name(), null)).toList();
        }
        List<Edit> edits = new ArrayList<>(List.of(new Edit(AccessStore.RULES_OF_FILE + since, text)));
        while (kept.size() >= AccessStore.MAX_FORMER_RULES
                || kept.stream().mapToInt(row -> bytesOf(row.value())).sum() + bytes > MAX_BYTES_OF_ALL) {
            edits.add(new Edit(kept.removeFirst().name(), null));
        }
        return List.copyOf(edits);
    }

    private static int bytesOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
