// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.SharedLookups;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * Looks up users in the metadata, and keeps none. One query is under way at a time; the names that arrive meanwhile share
 * the next. Thread-safe.
 */
public final class StoredUsers implements AccessFeed.Follower {
    /** Further names fail with category RETRY. */
    private static final int MAX_WAITING = 100_000;

    private static final int QUERY_CHARACTERS = 1 << 16;
    private static final int SAMPLE_ROWS = 20;

    private final AccessFeed feed;
    private final Tenants tenants;
    private final Consumer<Predicate<String>> onChange;
    private volatile boolean hasRows = true;
    private volatile List<PasswordHash> sample = List.of();

    private final SharedLookups<Optional<String>> lookups =
            new SharedLookups<>(new SharedLookups.Limits(1, AccessStore.MAX_NAMES, QUERY_CHARACTERS), this::query);

    private StoredUsers(AccessFeed feed, Tenants tenants, Consumer<Predicate<String>> onChange) {
        this.feed = feed;
        this.tenants = tenants;
        this.onChange = onChange;
    }

    /** @param onChange gets the qualified names whose connections must be checked */
    public static StoredUsers of(AccessFeed feed, Tenants tenants, Consumer<Predicate<String>> onChange) {
        StoredUsers users = new StoredUsers(feed, tenants, onChange);
        feed.follow(AccessStore.USERS, users);
        tenants.assignments().follow(users);
        return users;
    }

    Tenants tenants() {
        return tenants;
    }

    /** Whether a login needs no query, because only files have users. */
    boolean isEmpty() {
        return feed.isCurrent() && !hasRows;
    }

    /** The hashes of the first users of the common list, whose cost an unknown user should have. */
    List<PasswordHash> sample() {
        return sample;
    }

    /** Returns the value of a {@link StoredUser}, as it is after this call began. */
    CompletionStage<Optional<String>> find(String name) {
        if (name.length() > AccessStore.MAX_NAME_LENGTH) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return lookups.waitingKeys() < MAX_WAITING
                ? lookups.find(name)
                : Stages.failed(Category.RETRY, MAX_WAITING + " users wait for the metadata");
    }

    private CompletionStage<List<Optional<String>>> query(List<String> names) {
        return Stages.invoke(() -> feed.store().find(AccessStore.USERS, names)).handle((rows, fault) -> {
            if (fault != null) {
                throw new GatewayException(Category.RETRY, "users cannot be read: " + fault, fault);
            }
            Map<String, String> values = new HashMap<>();
            rows.forEach(row -> values.put(row.name(), row.value()));
            return names.stream()
                    .map(name -> Optional.ofNullable(values.get(name)))
                    .toList();
        });
    }

    @Override
    public CompletionStage<Void> reload() {
        return changed(name -> true);
    }

    /** An added name counts too, because it replaces the user of a file. A common user may be in any tenant. */
    @Override
    public CompletionStage<Void> apply(AccessStore.Write write) {
        Set<String> names = new HashSet<>(write.added());
        names.addAll(write.changed());
        return changed(name -> names.contains(name) || names.contains(Tenant.local(name)));
    }

    /** Has the connections of these users checked, in any tenant. */
    void changedInFile(Set<String> names) {
        onChange.accept(name -> names.contains(Tenant.local(name)));
    }

    private CompletionStage<Void> changed(Predicate<String> names) {
        return firstRows().thenAccept(first -> {
            sample = first.stream()
                    .filter(row -> Tenant.of(row.name()).isDefault())
                    .map(row -> StoredUser.parse(row.value()).hash())
                    .filter(value -> !value.equals(AccessStore.REVOKED))
                    .map(PasswordHash::parse)
                    .toList();
            onChange.accept(names);
        });
    }

    /** Passes over the users of tenants, which must not choose what the logins of others cost. */
    private CompletionStage<List<Row>> firstRows() {
        return feed.store().list(AccessStore.USERS, "", "", SAMPLE_ROWS).thenCompose(first -> {
            hasRows = !first.isEmpty();
            return hasRows && first.get(0).name().startsWith(Tenant.MARK)
                    ? feed.store().list(AccessStore.USERS, "", Tenant.MARK + '~', SAMPLE_ROWS)
                    : CompletableFuture.completedStage(first);
        });
    }
}
