// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the forwards of this node. Each has a duty of its own, so they spread over the gateways. Those of a tenant run while it is active. Any thread. */
public final class Forwarders implements Forwarding {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarders.class);

    private final StoredForwards stored;
    private final Tenants tenants;
    private final Duties duties;
    private final Function<Forward, ForwardTarget> targets;
    private final List<GroupServices> loops;

    // guarded by this
    /** A duty cannot be left, so those of deleted forwards stay. */
    private final Map<String, Forwarder> byName = new HashMap<>();

    private CompletionStage<Void> lastReload = CompletableFuture.completedStage(null);
    private boolean isClosed;

    public Forwarders(
            StoredForwards stored,
            Tenants tenants,
            Duties duties,
            Function<Forward, ForwardTarget> targets,
            List<GroupServices> loops) {
        this.stored = stored;
        this.tenants = tenants;
        this.duties = duties;
        this.targets = targets;
        this.loops = List.copyOf(loops);
        tenants.listen(this::tenantsChanged);
    }

    /** Reads the forwards again, because a new tenant must not inherit those of a deleted one with its name. */
    private synchronized void tenantsChanged() {
        if (!isClosed
                && byName.keySet().stream().anyMatch(name -> !Tenant.of(name).isDefault())) {
            var _ = reload();
        }
    }

    /** One after the other, so that an older list never replaces a newer one. */
    @Override
    public synchronized CompletionStage<Void> reload() {
        CompletionStage<Void> reloaded = lastReload
                .thenCompose(before -> stored.load())
                .thenApply(this::use)
                .thenCompose(used -> used);
        lastReload = reloaded.exceptionally(fault -> {
            LOG.warn("forwards were not read, earlier ones stay: {}", GatewayException.plainText(fault));
            return null;
        });
        return reloaded;
    }

    private synchronized CompletionStage<Void> use(List<Forward> forwards) {
        Map<String, Forward> wanted = new HashMap<>();
        for (Forward forward : isClosed ? List.<Forward>of() : forwards) {
            TenantEntry tenant = tenants.find(forward.tenant());
            if (tenant == null || tenant.state() != TenantEntry.State.DELETING) {
                wanted.put(forward.name(), forward);
            }
            byName.computeIfAbsent(forward.name(), this::join);
        }
        return Stages.all(byName.entrySet().stream()
                .map(each -> isClosed || wanted.containsKey(each.getKey())
                        ? each.getValue()
                                .use(tenants.isActive(Tenant.of(each.getKey())) ? wanted.get(each.getKey()) : null)
                        : each.getValue().delete())
                .toList());
    }

    /** Whether the metadata has this version of the forward. If not, this node reads the forwards again. */
    private CompletionStage<Boolean> isCurrent(Forward forward) {
        return stored.load().thenApply(all -> {
            boolean isStored = all.contains(forward);
            if (!isStored) {
                var _ = reload();
            }
            return isStored;
        });
    }

    private Forwarder join(String name) {
        Forwarder forwarder = new Forwarder(loops.get(byName.size() % loops.size()), targets, this::isCurrent);
        duties.join("forward/" + name, forwarder);
        return forwarder;
    }

    @Override
    public synchronized CompletionStage<List<Status>> running() {
        return Stages.found(byName.values().stream().map(Forwarder::status).toList());
    }

    @Override
    public synchronized CompletionStage<Void> storeProgress(String name) {
        Forwarder forwarder = byName.get(name);
        return forwarder == null ? CompletableFuture.completedStage(null) : forwarder.storeProgress();
    }

    @Override
    public CompletionStage<ForwardTarget.Trial> test(Forward forward, ForwardTarget.Item message) {
        ForwardTarget target = targets.apply(forward);
        return Stages.invoke(() -> target.test(message)).whenComplete((trial, fault) -> target.close());
    }

    /** Completes when the present requests have ended, and the positions are on their way to the metadata. */
    public synchronized CompletionStage<Void> close() {
        isClosed = true;
        return use(List.of());
    }
}
