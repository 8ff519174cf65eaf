// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Stores users, rules and tokens for all gateways: texts by kind and name. Each write gets the next revision, and a log
 * tells which names it has changed. An answer includes all writes that were acknowledged before. Safe for any thread.
 */
public interface AccessStore {
    /** The kind that has a {@link StoredUser} for each user name, which is qualified in a tenant. */
    String USERS = "user";

    /** The kind, and the name of the row with the text of the rules. Each tenant has a row with the qualified name. */
    String RULES = "rules";

    /** A row of that kind, which the metadata adds if its first gateway has format 5. */
    String NEW_RULES = "rules/new";

    /** Begins the rows of that kind with replaced rules. The time of their end follows, in Unix milliseconds. */
    String FORMER_RULES = "rules/until/";

    /** Begins the rows of that kind with the rules of {@code aclFile}. The time of their first use follows. */
    String RULES_OF_FILE = "rules/file/";

    /** How many replaced texts of rules are kept for a tenant, or of a file. */
    int MAX_FORMER_RULES = 32;

    /** In characters. */
    int MAX_NAME_LENGTH = 4_096;

    /** For one write or search. */
    int MAX_NAMES = 1_000;

    /** The value of a deleted user or token. The row stays, because a file of some gateway may still have the name. */
    String REVOKED = "";

    /** The log keeps so many writes. The stored keys depend on this number. */
    int LOGGED_WRITES = 4_096;

    /** The order of names in a list. */
    Comparator<String> ORDER =
            Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    /** @param revision of the write that has set this value */
    record Row(String name, String value, long revision) {}

    /**
     * A change of one row.
     *
     * @param value null removes the row
     * @param expected the revision that the row must have, {@link #ABSENT} or {@link #ANY}
     */
    record Edit(String name, @Nullable String value, long expected) {
        public static final long ANY = -1;
        public static final long ABSENT = 0;

        public Edit(String name, @Nullable String value) {
            this(name, value, ANY);
        }

        public boolean accepts(@Nullable Row row) {
            return expected == ANY || expected == (row == null ? ABSENT : row.revision);
        }

        public boolean changes(@Nullable Row row) {
            return !Objects.equals(value, row == null ? null : row.value);
        }
    }

    /** @param changed the names that had a row before */
    record Write(String kind, List<String> added, List<String> changed) {}

    /**
     * A part of the log.
     *
     * @param writes in order; null if the log does not have the next one
     * @param revision of the last of them; without writes, the latest
     */
    record Log(@Nullable List<Write> writes, long revision, long latest) {}

    /**
     * Makes all edits or none. One that leaves its value as it is has no effect.
     *
     * @return whether all rows were as expected; after a failure with category RETRY, this is unknown
     */
    CompletionStage<Boolean> write(String kind, List<Edit> edits);

    /** Those of the rows that exist.  */
    CompletionStage<List<Row>> find(String kind, List<String> names);

    /** Rows in {@link #ORDER}. Large values shorten a page, so only an empty page is the last. */
    CompletionStage<List<Row>> list(String kind, String prefix, String after, int most);

    /** Reads the rows with a prefix into {@code rows}. It reads in pages, so it may miss a concurrent write. */
    default CompletionStage<List<Row>> listAll(String kind, String prefix, List<Row> rows) {
        return list(kind, prefix, rows.isEmpty() ? "" : rows.get(rows.size() - 1).name, MAX_NAMES)
                .thenCompose(page ->
                        rows.addAll(page) ? listAll(kind, prefix, rows) : CompletableFuture.completedStage(rows));
    }

    /** @param revision negative asks only for the latest revision */
    CompletionStage<Log> logAfter(long revision);

    /** The listener is called soon after each write, and must not block. */
    void listen(Runnable changed);
}
