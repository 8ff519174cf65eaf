// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas.Demand;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this gateway's {@linkplain SharedRate shares} of the tenants' rates up to date, with one command in each round for all
 * tenants that publish here. Without them it has no timer and asks nothing. Safe for any thread.
 */
public final class TenantRates {
    private static final Logger LOG = LoggerFactory.getLogger(TenantRates.class);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int DEMANDS_PER_COMMAND = 500;
    private static final List<QuotaKind> RATES = List.of(QuotaKind.MESSAGE_RATE, QuotaKind.BYTE_RATE);

    private final Host host;
    private final Quotas quotas;

    /** At most two for each tenant. */
    private final Map<Key, SharedRate> rates = new ConcurrentHashMap<>();

    // guarded by this
    /** The rates of which the metadata may have booked a share. */
    private final Set<SharedRate> booked = new LinkedHashSet<>();

    private final Set<SharedRate> due = new LinkedHashSet<>();
    private boolean hasTimer;
    private boolean isAsking;
    private boolean hasFailed;

    private record Key(Tenant tenant, QuotaKind kind) {}

    public TenantRates(Host host, Quotas quotas, Tenants tenants) {
        this.host = host;
        this.quotas = quotas;
        tenants.listen(() -> rates.keySet().removeIf(key -> tenants.find(key.tenant) == null));
    }

    /** Whether any tenant has a limit of this kind. Cheap. */
    public boolean isLimited(QuotaKind kind) {
        return quotas.isCounted(kind);
    }

    public SharedRate of(Tenant tenant, QuotaKind kind) {
        return rates.computeIfAbsent(new Key(tenant, kind), key -> new SharedRate(host, tenant, kind, this::add));
    }

    /** Counts a message of the API for the rates of its tenant. Returns false, and counts nothing, if one is used up. */
    public boolean tryTake(Message message) {
        Tenant tenant = Tenant.of(message.topic());
        List<QuotaKind> kinds = RATES.stream()
                .filter(kind -> !tenant.isDefault() && isLimited(kind))
                .toList();
        if (kinds.stream().anyMatch(kind -> of(tenant, kind).refusesRequests())) {
            return false;
        }
        int bytes = Tenant.local(message.topic().value()).length()
                + message.payload().size();
        kinds.forEach(kind -> of(tenant, kind).countRequest(kind == QuotaKind.BYTE_RATE ? bytes : 1));
        return true;
    }

    /** Why this gateway accepts no connection of the tenant for now; null if it does. */
    public @Nullable String refusalOfConnections(Tenant tenant) {
        if (tenant.isDefault()) {
            return null;
        }
        for (QuotaKind kind : RATES) {
            SharedRate rate = rates.get(new Key(tenant, kind));
            if (rate != null && rate.refusesConnections()) {
                return "quota " + kind.tag() + ": connections that have ended have published too much";
            }
        }
        return null;
    }

    private void add(SharedRate rate) {
        synchronized (this) {
            booked.add(rate);
            due.add(rate);
            scheduleRound();
        }
        ask();
    }

    private void scheduleRound() {
        if (!hasTimer && !booked.isEmpty()) {
            hasTimer = true;
            Future<?> _ = host.after(ROUND, this::endRound);
        }
    }

    private void endRound() {
        synchronized (this) {
            booked.forEach(rate -> rate.endRound(!hasFailed && !isAsking));
            due.addAll(booked);
            hasTimer = false;
            scheduleRound();
        }
        ask();
    }

    /** One command at a time, so that the answers take effect in their order. */
    private void ask() {
        List<SharedRate> asked;
        synchronized (this) {
            if (isAsking || due.isEmpty()) {
                return;
            }
            isAsking = true;
            asked = due.stream().limit(DEMANDS_PER_COMMAND).toList();
            asked.forEach(due::remove);
        }
        List<Demand> demands = asked.stream().map(SharedRate::demand).toList();
        CompletionStage<List<Long>> _ = Stages.invoke(() -> quotas.share(demands))
                .whenComplete((shares, fault) -> {
                    if (fault == null) {
                        IntStream.range(0, asked.size())
                                .forEach(i -> answered(asked.get(i), demands.get(i), shares.get(i)));
                    } else {
                        LOG.debug("the shares of rates stay as they are until the next round", fault);
                    }
                    synchronized (this) {
                        isAsking = false;
                        hasFailed = fault != null;
                    }
                    ask();
                });
    }

    private void answered(SharedRate rate, Demand demand, long share) {
        boolean isSmaller = rate.granted(share);
        synchronized (this) {
            if (isSmaller) {
                due.add(rate);
            } else if (demand.clients() == 0 && !rate.isActive()) {
                booked.remove(rate);
            }
        }
    }
}
