// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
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

    private volatile Function<Tenant, CompletionStage<List<String>>> topicsIn =
            tenant -> CompletableFuture.completedStage(List.of());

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

    /** @param lookup finds the sorted RocketMQ topics of a namespace. Without this call, there are none */
    public void findTopicsWith(Function<Tenant, CompletionStage<List<String>>> lookup) {
        topicsIn = lookup;
    }

    /** Why the namespace of a new tenant may belong to others; empty if it is unused. Fails if RocketMQ does not tell. */
    public CompletionStage<Optional<String>> earlierUseOf(Tenant tenant) {
        // The services of a deleted tenant may still run, and create their topics again.
        if (hasEverExisted(tenant)) {
            return CompletableFuture.completedStage(Optional.of("a deleted tenant had this name"));
        }
        return topicsIn.apply(tenant)
                .thenApply(topics ->
                        topics.stream().findFirst().map(topic -> "its namespace has topics already, such as " + topic))
                .exceptionally(fault -> {
                    GatewayException cause = GatewayException.of(fault);
                    throw new GatewayException(
                            cause.category(),
                            "the topics of the namespace are not known: " + cause.getMessage()
                                    + " (expected: a name server that lists its topics, or mqttctl tenants add "
                                    + tenant + " --adoptTopics)",
                            cause);
                });
    }

    /** Why this tenant cannot be created; null if it can. */
    @Nullable
    String faultOf(Tenant tenant) {
        String topic = reserved.get(tenant);
        return topic == null ? null : "its namespace has the gateway's topic " + topic + " (expected: another name)";
    }
}
