// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** The users of the common list that log in to a tenant. As current as the {@link AccessFeed}. Safe for any thread. */
public final class UserAssignments {
    /** In the {@link AccessStore}. */
    private static final String KIND = "user-tenant";

    private final Tenants tenants;
    private final @Nullable AccessFeed feed;
    private final @Nullable AccessCopy assigned;

    UserAssignments(Tenants tenants, @Nullable AccessFeed feed) {
        this.tenants = tenants;
        this.feed = feed;
        this.assigned = feed == null ? null : AccessCopy.of(feed, KIND, rows -> {});
    }

    /** The follower learns of changed assignments when they are in force. */
    public void follow(AccessFeed.Follower follower) {
        if (feed != null) {
            feed.follow(KIND, follower);
        }
    }

    /** The tenant of a user of the common list; null if it was assigned to one that has been deleted since. */
    public @Nullable Tenant tenantOfUser(String user) {
        Row row = assigned == null ? null : assigned.rows().get(user);
        if (row == null) {
            return Tenant.DEFAULT;
        }
        TenantEntry entry =
                tenants.find(new Tenant(row.value().substring(0, row.value().indexOf(' '))));
        return entry != null && row.value().equals(assignmentTo(entry)) ? entry.tenant() : null;
    }

    /** The users of the common list that belong to a tenant, by name. */
    public List<String> assignedTo(Tenant tenant) {
        TenantEntry entry = tenants.find(tenant);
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
        TenantEntry entry = tenants.find(tenant);
        String fault = Tenant.faultOfLocal(user);
        if (assigned == null || !tenants.exists(tenant) || fault != null) {
            return Stages.failed(
                    Category.REFUSED, fault == null ? "tenant " + tenant + " does not exist" : "user: " + fault);
        }
        return assigned.write(List.of(new Edit(user, entry == null ? null : assignmentTo(entry))))
                .thenAccept(isDone -> {});
    }

    /** The time of creation keeps the user out of a later tenant with the same name. */
    private static String assignmentTo(TenantEntry entry) {
        return entry.tenant().name() + " " + entry.createdAtMillis();
    }
}
