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
import java.util.concurrent.CopyOnWriteArrayList;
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

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Known known = new Known(Map.of(), Map.of());
    private volatile @Nullable AccessCopy copy;

    private record Known(Map<Tenant, TenantEntry> entries, Map<String, Tenant> byServerName) {}

    private Tenants() {}

    /** A list that stays empty. */
    public static Tenants none() {
        return new Tenants();
    }

    public static Tenants of(AccessFeed feed) {
        Tenants tenants = new Tenants();
        tenants.copy = AccessCopy.of(feed, KIND, tenants::use);
        return tenants;
    }

    private void use(SortedMap<String, Row> rows) {
        Map<Tenant, TenantEntry> entries = new LinkedHashMap<>();
        Map<String, Tenant> byServerName = new HashMap<>();
        for (Row row : rows.values()) {
            TenantEntry entry = TenantEntry.of(row);
            entries.put(entry.tenant(), entry);
            entry.serverNames().forEach(name -> byServerName.putIfAbsent(name, entry.tenant()));
        }
        known = new Known(Collections.unmodifiableMap(entries), byServerName);
        listeners.forEach(Runnable::run);
    }

    /** The listener is called after each change, and must not block. */
    public void listen(Runnable changed) {
        listeners.add(changed);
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

    public @Nullable Tenant ofServerName(String name) {
        return known.byServerName.get(name.toLowerCase(Locale.ROOT));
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
        Row row = rows.rows().get(tenant.name());
        if (!Objects.equals(expected, row == null ? null : TenantEntry.of(row))) {
            return CompletableFuture.completedStage(false);
        }
        return rows.write(List.of(new Edit(
                tenant.name(), next == null ? null : next.text(), row == null ? Edit.ABSENT : row.revision())));
    }
}
