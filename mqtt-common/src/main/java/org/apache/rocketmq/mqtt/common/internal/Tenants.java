// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** The tenants of the cluster, without the default one. The copy is as current as the {@link AccessFeed}. Safe for any thread. */
public final class Tenants {
    /** In the {@link AccessStore}. */
    public static final String KIND = "tenant";

    /** The kind of the rows that assign users of the common list to tenants. */
    private static final String ASSIGNMENTS = "user-tenant";

    /** The kind of the rows with the names of deleted tenants, whose messages stay in RocketMQ. */
    private static final String DELETED = "deleted-tenant";

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    /** Names that no tenant can have, each with a topic of the gateway in that namespace. */
    private final Map<Tenant, String> reserved = new ConcurrentHashMap<>();

    private final List<Consumer<Tenant>> removalListeners = new CopyOnWriteArrayList<>();
    private volatile Known known = new Known(Map.of(), Map.of());
    private final @Nullable AccessFeed feed;
    private volatile @Nullable AccessCopy copy;
    private volatile @Nullable AccessCopy assignments;
    private volatile @Nullable AccessCopy deleted;

    private record Known(Map<Tenant, TenantEntry> entries, Map<String, Tenant> byServerName) {}

    private Tenants(@Nullable AccessFeed feed) {
        this.feed = feed;
    }

    /** A list that stays empty. */
    public static Tenants none() {
        return new Tenants(null);
    }

    public static Tenants of(AccessFeed feed) {
        Tenants tenants = new Tenants(feed);
        tenants.deleted = AccessCopy.of(feed, DELETED, rows -> {}); // first, so that a reload forgets no name
        tenants.copy = AccessCopy.of(feed, KIND, tenants::use);
        tenants.assignments = AccessCopy.of(feed, ASSIGNMENTS, rows -> {});
        return tenants;
    }

    private void use(SortedMap<String, Row> rows) {
        Map<Tenant, TenantEntry> entries = new LinkedHashMap<>();
        Map<String, Tenant> byServerName = new HashMap<>();
        Map<String, Long> claimedAt = new HashMap<>();
        for (Row row : rows.values()) {
            TenantEntry entry = TenantEntry.of(row);
            entries.put(entry.tenant(), entry);
            for (String name : entry.serverNames()) {
                // Of two simultaneous claims, the later one is about to be taken back.
                if (claimedAt.merge(name, row.revision(), Math::min) == row.revision()) {
                    byServerName.put(name, entry.tenant());
                }
            }
        }
        Collection<TenantEntry> before = all();
        known = new Known(Collections.unmodifiableMap(entries), byServerName);
        for (TenantEntry old : before) {
            TenantEntry now = entries.get(old.tenant());
            if (now == null || now.createdAtMillis() != old.createdAtMillis()) {
                removalListeners.forEach(each -> each.accept(old.tenant()));
            }
        }
        listeners.forEach(Runnable::run);
    }

    /** The listener is called after each change, and must not block. */
    public void listen(Runnable changed) {
        if (feed != null) {
            listeners.add(changed);
        }
    }

    /** The listener gets each tenant that is gone, also if a new one has its name by now. It must not block. */
    public void onRemoval(Consumer<Tenant> listener) {
        if (feed != null) {
            removalListeners.add(listener);
        }
    }

    /** Whether an event is older than the present tenant of a qualified name, so that it is not that tenant's. */
    public boolean predates(String qualified, long atMillis) {
        TenantEntry entry = find(Tenant.of(qualified));
        return entry != null && atMillis < entry.createdAtMillis();
    }

    /** The follower learns of changed {@linkplain #assign assignments} when they are in force. */
    public void followAssignments(AccessFeed.Follower follower) {
        if (feed != null) {
            feed.follow(ASSIGNMENTS, follower);
        }
    }

    /** By name. */
    public Collection<TenantEntry> all() {
        return known.entries.values();
    }

    public @Nullable TenantEntry find(Tenant tenant) {
        return known.entries.get(tenant);
    }

    /** Whether its clients may connect. Those of the default tenant always may. */
    public boolean isActive(Tenant tenant) {
        TenantEntry entry = find(tenant);
        return tenant.isDefault() || (entry != null && entry.state() == TenantEntry.State.ACTIVE);
    }

    /** Whether it exists and is not being deleted, so that something may be stored for it. */
    public boolean exists(Tenant tenant) {
        TenantEntry entry = find(tenant);
        return tenant.isDefault() || (entry != null && entry.state() != TenantEntry.State.DELETING);
    }

    /** Whether a namespace of RocketMQ is or was that of a tenant. */
    public boolean hasEverExisted(Tenant tenant) {
        AccessCopy names = deleted;
        return find(tenant) != null || (names != null && names.rows().containsKey(tenant.name()));
    }

    /** Like {@link #exists}, but asks the metadata before it denies: the tenant may be newer than this copy. */
    public CompletionStage<Boolean> confirmExists(Tenant tenant) {
        boolean isKnown = exists(tenant);
        return isKnown || feed == null
                ? CompletableFuture.completedStage(isKnown)
                : feed.catchUp().thenApply(done -> exists(tenant));
    }

    /** The tenant of a user name of the form {@code TENANT:USER}; null if it has another form, or there is no such tenant. */
    public @Nullable Tenant ofPrefix(String user) {
        String prefix = user.substring(0, Math.max(user.indexOf(':'), 0));
        return Tenant.fault(prefix) == null && find(new Tenant(prefix)) != null ? new Tenant(prefix) : null;
    }

    /** The tenant of a user of the common list; null if it was assigned to one that has been deleted since. */
    public @Nullable Tenant tenantOfUser(String user) {
        AccessCopy assigned = assignments;
        Row row = assigned == null ? null : assigned.rows().get(user);
        if (row == null) {
            return Tenant.DEFAULT;
        }
        TenantEntry entry = find(new Tenant(row.value().substring(0, row.value().indexOf(' '))));
        return entry != null && row.value().equals(assignmentTo(entry)) ? entry.tenant() : null;
    }

    /** The users of the common list that belong to a tenant, by name. */
    public List<String> assignedTo(Tenant tenant) {
        AccessCopy assigned = assignments;
        TenantEntry entry = find(tenant);
        if (assigned == null || entry == null) {
            return List.of();
        }
        String value = assignmentTo(entry);
        return assigned.rows().values().stream()
                .filter(row -> row.value().equals(value))
                .map(Row::name)
                .toList();
    }

    /** Makes a user of the common list log in to a tenant, or to the default one again. The user need not exist yet. */
    public CompletionStage<Void> assign(String user, Tenant tenant) {
        AccessCopy assigned = assignments;
        TenantEntry entry = find(tenant);
        String fault = Tenant.faultOfLocal(user);
        if (assigned == null || !exists(tenant) || fault != null) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.REFUSED, fault == null ? "tenant " + tenant + " does not exist" : "user: " + fault));
        }
        return assigned.write(List.of(new Edit(user, entry == null ? null : assignmentTo(entry))))
                .thenAccept(isDone -> {});
    }

    /** The time of creation keeps the user out of a later tenant with the same name. */
    private static String assignmentTo(TenantEntry entry) {
        return entry.tenant().name() + " " + entry.createdAtMillis();
    }

    public @Nullable Tenant ofServerName(String name) {
        return known.byServerName.get(name.toLowerCase(Locale.ROOT));
    }

    /** Refuses to create a tenant whose namespace has a topic of the gateway. */
    public void reserve(Tenant tenant, String topic) {
        reserved.merge(tenant, topic, BinaryOperator.minBy(String::compareTo));
    }

    /**
     * Creates, changes or removes a tenant. Completes when this copy is up to date.
     *
     * @param expected null if the tenant must not exist
     * @param next null removes the row
     * @return false if the stored entry is not the expected one
     */
    public CompletionStage<Boolean> replace(Tenant tenant, @Nullable TenantEntry expected, @Nullable TenantEntry next) {
        AccessCopy rows = copy;
        if (rows == null || tenant.isDefault()) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.REFUSED, "tenant " + tenant + " cannot be changed"));
        }
        String topic = expected == null ? reserved.get(tenant) : null;
        if (topic != null) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.REFUSED,
                    "tenant " + tenant + ": its namespace has the gateway's topic " + topic
                            + " (expected: another name)"));
        }
        Row row = rows.rows().get(tenant.name());
        if (!Objects.equals(expected, row == null ? null : TenantEntry.of(row))) {
            return CompletableFuture.completedStage(false);
        }
        List<Edit> edit = List.of(
                new Edit(tenant.name(), next == null ? null : next.text(), row == null ? Edit.ABSENT : row.revision()));
        AccessCopy names = deleted;
        return next == null && row != null && names != null
                ? names.write(List.of(new Edit(tenant.name(), row.value()))).thenCompose(done -> rows.write(edit))
                : rows.write(edit);
    }
}
