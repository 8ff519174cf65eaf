// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * Knows the namespaces of RocketMQ that are or were those of tenants, and those that no tenant can have. The messages of a deleted
 * tenant stay in RocketMQ, so the metadata keeps its name. Safe for any thread.
 */
public final class TenantNamespaces {
    /** The kind of the rows with the names of deleted tenants. */
    private static final String DELETED = "deleted-tenant";

    /** Only grows, so a name is not missing while it moves from one kind of rows to the other. */
    private final Set<Tenant> ofTenants = ConcurrentHashMap.newKeySet();

    /** Each with a topic of the gateway in that namespace. */
    private final Map<Tenant, String> reserved = new ConcurrentHashMap<>();

    private final @Nullable AccessFeed feed;
    private final @Nullable AccessCopy deleted;

    TenantNamespaces(@Nullable AccessFeed feed) {
        this.feed = feed;
        this.deleted = feed == null
                ? null
                : AccessCopy.of(feed, DELETED, rows -> rows.keySet().forEach(name -> ofTenants.add(new Tenant(name))));
    }

    void add(Tenant tenant) {
        ofTenants.add(tenant);
    }

    /** To be completed before the row of a tenant is removed. */
    CompletionStage<?> keep(AccessStore.Row ofTenant) {
        return deleted == null
                ? CompletableFuture.completedStage(null)
                : deleted.write(List.of(new AccessStore.Edit(ofTenant.name(), ofTenant.value())));
    }

    /** True is final. False holds only for messages that were stored before a completed {@link #catchUp} began. */
    public boolean hasEverExisted(Tenant tenant) {
        return ofTenants.contains(tenant);
    }

    /** Completes when all tenants are known that were created before this call. Fails with RETRY. */
    public CompletionStage<Void> catchUp() {
        return feed == null
                ? CompletableFuture.completedStage(null)
                : feed.catchUp().exceptionally(fault -> {
                    throw new GatewayException(Category.RETRY, "the tenants cannot be read: " + fault, fault);
                });
    }

    /** The gateway has this topic in the tenant's namespace, so that tenant cannot be created. */
    public void reserve(Tenant tenant, String topic) {
        reserved.merge(tenant, topic, BinaryOperator.minBy(String::compareTo));
    }

    /** Why this tenant cannot be created; null if it can. */
    @Nullable
    String faultOf(Tenant tenant) {
        String topic = reserved.get(tenant);
        return topic == null ? null : "its namespace has the gateway's topic " + topic + " (expected: another name)";
    }
}
