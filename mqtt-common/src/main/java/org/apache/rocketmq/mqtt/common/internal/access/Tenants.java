// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.net.IDN;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** The tenants of the cluster, without the default one. The copy is as current as the {@link AccessFeed}. Safe for any thread. */
public final class Tenants {

    private static final Pattern DOT_AND_PORT = Pattern.compile("\\.?(:\\d+)?$");
    /** In the {@link AccessStore}. */
    public static final String KIND = "tenant";

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Tenant>> removalListeners = new CopyOnWriteArrayList<>();
    private volatile Known known = new Known(Map.of(), Map.of());
    private final @Nullable AccessFeed feed;
    private final TenantNamespaces namespaces;
    private final @Nullable AccessCopy copy;
    private final UserAssignments assignments;

    private record Known(Map<Tenant, TenantEntry> entries, Map<String, Tenant> byServerName) {}

    private Tenants(@Nullable AccessFeed feed) {
        this.feed = feed;
        this.namespaces = new TenantNamespaces(feed);
        this.copy = feed == null ? null : AccessCopy.of(feed, KIND, this::use);
        this.assignments = new UserAssignments(this, feed);
    }

    /** A list that stays empty. */
    public static Tenants none() {
        return new Tenants(null);
    }

    public static Tenants of(AccessFeed feed) {
        return new Tenants(feed);
    }

    public TenantNamespaces namespaces() {
        return namespaces;
    }

    public UserAssignments assignments() {
        return assignments;
    }

    private void use(SortedMap<String, Row> rows) {
        Map<Tenant, TenantEntry> entries = new LinkedHashMap<>();
        Map<String, Tenant> byServerName = new HashMap<>();
        Map<String, Long> claimedAt = new HashMap<>();
        for (Row row : rows.values()) {
            TenantEntry entry = TenantEntry.of(row);
            entries.put(entry.tenant(), entry);
            namespaces.add(entry.tenant());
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
        return atMillis < beginningOf(Tenant.of(qualified));
    }

    /** When it was created; {@link Long#MIN_VALUE} for the default tenant and unknown ones. */
    public long beginningOf(Tenant tenant) {
        TenantEntry entry = find(tenant);
        return entry == null ? Long.MIN_VALUE : entry.createdAtMillis();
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

    /** Like {@link #exists}, but asks the metadata before it denies: the tenant may be newer than this copy. */
    public CompletionStage<Boolean> confirmExists(Tenant tenant) {
        boolean isKnown = exists(tenant);
        return isKnown || feed == null
                ? CompletableFuture.completedStage(isKnown)
                : feed.catchUp().thenApply(done -> exists(tenant));
    }

    /** Asks the metadata whether the tenant that a qualified name had at some time still exists. Fails with RETRY. */
    public CompletionStage<Boolean> stillExists(String qualified, long sinceMillis) {
        Tenant tenant = Tenant.of(qualified);
        return tenant.isDefault() || feed == null
                ? CompletableFuture.completedStage(exists(tenant))
                : feed.catchUp().thenApply(done -> exists(tenant) && !predates(qualified, sinceMillis));
    }

    /** The tenant of a user name of the form {@code TENANT:USER}; null if it has another form, or there is no such tenant. */
    public @Nullable Tenant ofPrefix(String user) {
        Tenant named = prefixOf(user);
        return find(named) == null ? null : named;
    }

    /**
     * The tenant of a login {@code TENANT:USER} that an operator has typed in place of a user; otherwise null. Within a
     * tenant, the name of another tenant is ordinary text, so that its operators learn nothing of their neighbours.
     *
     * @param qualified with the tenant of the operator's request
     */
    public @Nullable Tenant ofTypedLogin(String qualified) {
        String user = Tenant.local(qualified);
        return isTypedLogin(user, Tenant.of(qualified), named -> find(named) != null) ? prefixOf(user) : null;
    }

    /** The rule of {@link #ofTypedLogin}, for callers that know the tenants from another source. */
    public static boolean isTypedLogin(String user, Tenant typedIn, Predicate<Tenant> isTenant) {
        Tenant named = prefixOf(user);
        return !named.isDefault() && isTenant.test(named) && (typedIn.isDefault() || typedIn.equals(named));
    }

    /** Like {@link #ofPrefix}, also for a deleted tenant, and with the default one in place of null. */
    public Tenant everOfPrefix(String user) {
        Tenant named = prefixOf(user);
        return namespaces.hasEverExisted(named) ? named : Tenant.DEFAULT;
    }

    /** The tenant that a user name would name if that tenant existed; otherwise the default one. */
    public static Tenant prefixOf(String user) {
        String prefix = user.substring(0, Math.max(user.indexOf(':'), 0));
        return Tenant.fault(prefix) == null ? new Tenant(prefix) : Tenant.DEFAULT;
    }

    /** Clients send whatever they were given as host, so the name may have a port, a final dot, or any letters. */
    public @Nullable Tenant ofServerName(String name) {
        Map<String, Tenant> byName = known.byServerName;
        if (name.isEmpty() || byName.isEmpty()) {
            return null;
        }
        try {
            String host = IDN.toASCII(DOT_AND_PORT.matcher(name.strip()).replaceFirst(""));
            return byName.get(host.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) { // no DNS name, so no tenant has it
            return null;
        }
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
            return Stages.failed(Category.REFUSED, "tenant " + tenant + " cannot be changed");
        }
        String fault = expected == null ? namespaces.faultOf(tenant) : null;
        if (fault != null) {
            return Stages.failed(Category.REFUSED, "tenant " + tenant + ": " + fault);
        }
        Row row = rows.rows().get(tenant.name());
        if (!Objects.equals(expected, row == null ? null : TenantEntry.of(row))) {
            return CompletableFuture.completedStage(false);
        }
        List<Edit> edit = List.of(
                new Edit(tenant.name(), next == null ? null : next.text(), row == null ? Edit.ABSENT : row.revision()));
        return next == null && row != null
                ? namespaces.keep(row).thenCompose(done -> rows.write(edit))
                : rows.write(edit);
    }
}
