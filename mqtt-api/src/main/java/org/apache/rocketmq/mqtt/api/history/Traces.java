// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * The traces of this gateway. One that has ended can be read until it is deleted, or another one needs its room. Safe for
 * any thread.
 */
public final class Traces implements Tracer {

    /** For the cluster, and again for all tenants together. */
    private static final int MAX_TRACES = 10;

    private static final int MAX_OF_TENANT = 3;

    /** How long a tenant's only trace is safe from other tenants after its end. */
    private static final long KEPT_MILLIS = 86_400_000;

    private final String gateway;
    private final LongSupplier clock;
    private final AtomicLong sequence = new AtomicLong();
    /** Guarded by this object. */
    private final Map<String, Recording> all = new LinkedHashMap<>();

    private final Omissions omissions;
    private volatile List<Recording> running = List.of();

    /** @param clock milliseconds since 1970 */
    public Traces(String gateway, LongSupplier clock) {
        this.gateway = gateway;
        this.clock = clock;
        this.omissions = new Omissions(clock);
    }

    public Omissions omissions() {
        return omissions;
    }

    @Override
    public void omitted(ClientId client, OmittedMessages messages) {
        omissions.add(client, messages);
    }

    @Override
    public boolean isActive() {
        return !running.isEmpty();
    }

    @Override
    public void add(TraceStep step) {
        long now = clock.getAsLong();
        boolean hasEnded = false;
        for (Recording each : running) {
            if (each.hasEnded(now)) {
                hasEnded = true;
            } else {
                each.add(step, now, sequence.incrementAndGet());
            }
        }
        if (hasEnded) {
            findRunning();
        }
    }

    /** Starts a trace, in place of one with the same name. @throws GatewayException if too many are running */
    public synchronized void start(Trace trace) {
        long now = clock.getAsLong();
        all.remove(trace.name());
        Tenant tenant = Tenant.of(trace.name());
        if (tenant.isDefault()) {
            makeRoom(tenant, Tenant::isDefault, MAX_TRACES, now);
        } else {
            makeRoom(tenant, tenant::equals, MAX_OF_TENANT, now);
            makeRoom(tenant, each -> !each.isDefault(), MAX_TRACES, now);
        }
        all.put(trace.name(), new Recording(trace, gateway));
        findRunning();
    }

    private synchronized void makeRoom(Tenant tenant, Predicate<Tenant> isCounted, int most, long now) {
        List<Recording> counted = all.values().stream()
                .filter(each -> isCounted.test(Tenant.of(each.trace().name())))
                .toList();
        if (counted.size() >= most) {
            List<Recording> largest =
                    FairShares.largest(counted, each -> Tenant.of(each.trace().name()));
            long own = counted.stream()
                    .filter(each -> Tenant.of(each.trace().name()).equals(tenant))
                    .count();
            Recording displaced = counted.stream()
                    .filter(each ->
                            each.hasEnded(Tenant.of(each.trace().name()).equals(tenant) ? now : now - KEPT_MILLIS))
                    .findFirst()
                    .or(() -> largest.size() > own + 1 ? Optional.of(largest.get(0)) : Optional.empty())
                    .orElseThrow(() -> new GatewayException(
                            Category.REFUSED,
                            most + " traces are running" + (tenant.isDefault() ? "" : " or belong to other tenants")
                                    + " (expected: delete one first)"));
            all.remove(displaced.trace().name());
        }
    }

    /** Ends a trace and deletes its steps. @return whether there was one with this name */
    public synchronized boolean delete(String name) {
        boolean existed = all.remove(name) != null;
        findRunning();
        return existed;
    }

    public synchronized void forget(Tenant tenant) {
        all.keySet().removeIf(name -> Tenant.of(name).equals(tenant));
        findRunning();
    }

    private synchronized void findRunning() {
        long now = clock.getAsLong();
        running = all.values().stream().filter(each -> !each.hasEnded(now)).toList();
    }

    public synchronized Optional<Recording> find(String name) {
        return Optional.ofNullable(all.get(name));
    }

    public synchronized List<Recording> all() {
        return new ArrayList<>(all.values());
    }
}
