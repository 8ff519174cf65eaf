// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.jspecify.annotations.Nullable;

/** Merges the users in the metadata with those in the files of all gateways. Any thread. */
final class UserList {
    /** A page ends early after so many rows, if nearly all are revoked. */
    private static final int MAX_ROWS = 20_000;

    private final AccessStore store;
    private final Operation<Range, Names> ofFile;

    record Range(String prefix, String after, int most) {}

    record Names(String gateway, List<String> names) {}

    /**
     * A user that can log in.
     *
     * @param missingOn gateways that do not have this user
     * @param source metadata or file
     */
    record User(String name, List<String> missingOn, String source) {}

    record UserPage(List<User> items, @Nullable String next, List<Unreached> unreached) {}

    UserList(AccessStore store, Supplier<List<String>> ownFile, GatewayCalls calls) {
        this.store = store;
        ofFile = calls.defineSync(
                "users.list",
                Range.class,
                Names.class,
                range -> new Names(
                        calls.nodes().self(),
                        ownFile.get().stream()
                                .filter(name -> name.startsWith(range.prefix)
                                        && AccessStore.ORDER.compare(name, range.after) > 0)
                                .sorted(AccessStore.ORDER)
                                .limit(range.most)
                                .toList()));
    }

    /** Whether the file of another gateway has a user; empty if one that may have it does not answer. */
    CompletionStage<Optional<Boolean>> isInOtherFile(String name) {
        return ofFile.askOthers(new Range(name, "", 1)).thenApply(files -> {
            boolean isFound = files.answers().stream().anyMatch(file -> file.names.contains(name));
            return isFound || files.unreached().isEmpty() ? Optional.of(isFound) : Optional.empty();
        });
    }

    CompletionStage<UserPage> page(String prefix, String after, int limit) {
        Range range = new Range(prefix, after, limit + 1);
        Map<String, Boolean> stored = new HashMap<>();
        return read(range, stored).thenCombine(ofFile.askAll(range), (lastRead, files) -> {
            // Beyond this name, a source has rows that were not read.
            Optional<String> end = Stream.concat(
                            lastRead.stream(),
                            files.answers().stream()
                                    .filter(file -> file.names.size() > limit)
                                    .map(file -> file.names.get(limit)))
                    .min(AccessStore.ORDER);
            List<String> names = Stream.concat(
                            stored.keySet().stream(), files.answers().stream().flatMap(file -> file.names.stream()))
                    .filter(name ->
                            stored.getOrDefault(name, true) && AccessStore.ORDER.compare(name, end.orElse(name)) <= 0)
                    .distinct()
                    .sorted(AccessStore.ORDER)
                    .toList();
            return new UserPage(
                    names.stream()
                            .limit(limit)
                            .map(name -> stored.containsKey(name)
                                    ? new User(name, List.of(), "metadata")
                                    : ofFiles(name, files.answers()))
                            .toList(),
                    names.size() > limit ? names.get(limit - 1) : end.orElse(null),
                    files.unreached());
        });
    }

    /** Adds for each stored name whether it is valid. Returns the last one, unless there are no more. */
    private CompletionStage<Optional<String>> read(Range range, Map<String, Boolean> stored) {
        return store.list(AccessStore.USERS, range.prefix, range.after, AccessStore.MAX_NAMES)
                .thenCompose(rows -> {
                    if (rows.isEmpty()) {
                        return CompletableFuture.completedStage(Optional.empty());
                    }
                    int missing = range.most;
                    for (Row row : rows) {
                        boolean isValid = !row.value().equals(AccessStore.REVOKED);
                        stored.put(row.name(), isValid);
                        missing -= isValid ? 1 : 0;
                    }
                    String last = rows.get(rows.size() - 1).name();
                    return missing <= 0 || stored.size() >= MAX_ROWS
                            ? CompletableFuture.completedStage(Optional.of(last))
                            : read(new Range(range.prefix, last, missing), stored);
                });
    }

    private static User ofFiles(String name, List<Names> files) {
        return new User(
                name,
                files.stream()
                        .filter(file -> !file.names.contains(name))
                        .map(Names::gateway)
                        .toList(),
                "file");
    }
}
