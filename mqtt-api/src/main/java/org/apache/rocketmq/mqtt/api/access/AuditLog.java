// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.access.AuditEntry.Kind;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.host.FairQueue;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records requests in the log of the gateway, and keeps the latest: changes in a file, the others in memory. Of
 * requests without a valid token, it records one of each address in ten seconds. The publishes of a token and address
 * share one entry, and one line of the log a minute. Safe for any thread; adding a change blocks.
 */
public final class AuditLog {

    static final int CHANGES = 10_000;
    public static final int MAX_TEXT = 500;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int ACCESSES = 1_000;
    private static final int PUBLISHERS = 50;
    private static final Duration PAUSE_OF_STRANGERS = Duration.ofSeconds(10);
    private static final Duration PAUSE_OF_PUBLISHERS = Duration.ofMinutes(1);

    private final String gateway;
    private final InstantSource clock;

    private final @Nullable AuditFile file;

    /** Guards itself and the file. Event loops add other entries, and must not wait for the disk. */
    private final FairQueue<AuditEntry> changes = new FairQueue<>(AuditLog::tenantOf);

    // guarded by this object
    private final FairQueue<AuditEntry> accesses = new FairQueue<>(AuditLog::tenantOf);
    private final Map<String, Publishes> publishes = new LinkedHashMap<>(16, 0.75f, true);
    private Instant lastAt = Instant.EPOCH;
    private String lastStranger = "";
    private Instant lastStrangerAt = Instant.EPOCH;

    private record Publishes(AuditEntry last, long count, Instant loggedAt) {}

    /** @param changeFile need not exist; null keeps the changes in memory only */
    public AuditLog(String gateway, @Nullable Path changeFile, InstantSource clock) {
        this.gateway = gateway;
        this.clock = clock;
        this.file = changeFile == null ? null : new AuditFile(changeFile, CHANGES);
        if (file != null) {
            file.read().forEach(entry -> keep(changes, entry, CHANGES));
        }
    }

    /** @param caller null without a valid token */
    public void add(
            Kind kind, @Nullable Caller caller, String address, String action, int result, @Nullable String reason) {
        add(kind, caller, caller == null ? Tenant.DEFAULT : caller.tenant(), address, action, result, reason);
    }

    /** @param tenant the admins of this tenant may see the entry */
    public void add(
            Kind kind,
            @Nullable Caller caller,
            Tenant tenant,
            String address,
            String action,
            int result,
            @Nullable String reason) {
        AuditEntry entry = new AuditEntry(
                nextTime(),
                gateway,
                kind,
                caller == null ? "" : caller.name(),
                caller == null ? null : caller.role(),
                address,
                printable(action),
                result,
                reason == null ? null : printable(reason),
                null,
                caller == null ? null : caller.via(),
                nameOf(tenant));
        switch (kind) {
            case CHANGE -> addChange(entry);
            case PUBLISH -> addPublish(entry);
            case ACCESS -> addAccess(entry);
        }
    }

    /** The entry has no role, because the request may not be from that person. */
    public void addWrongPassword(String name, String address, String action, int result) {
        addAccess(new AuditEntry(
                nextTime(),
                gateway,
                Kind.ACCESS,
                name,
                null,
                address,
                action,
                result,
                "wrong password",
                null,
                Caller.Via.PASSWORD,
                nameOf(Tenant.of(name))));
    }

    private static @Nullable String nameOf(Tenant tenant) {
        return tenant.isDefault() ? null : tenant.name();
    }

    /** Pages of the log need a different time for each entry. */
    private synchronized Instant nextTime() {
        Instant now = clock.instant();
        lastAt = now.isAfter(lastAt) ? now : lastAt.plusNanos(1);
        return lastAt;
    }

    private static String printable(String text) {
        return PlainText.of(text.substring(0, Math.min(text.length(), MAX_TEXT)), ' ');
    }

    private void addChange(AuditEntry entry) {
        log(entry);
        synchronized (changes) {
            keep(changes, entry, CHANGES);
            try {
                if (file != null) {
                    file.add(entry, changes);
                }
            } catch (IOException e) { // the change is done, so its request must not fail
                LOG.error("a change is in this log only, not in the file of the audit log: {}", e.toString());
            }
        }
    }

    private synchronized void addPublish(AuditEntry entry) {
        String publisher =
                entry.who() + " " + entry.via() + " " + entry.address() + " " + entry.result() + " " + entry.tenant();
        Publishes before = publishes.get(publisher);
        long count = before == null ? 1 : before.count + 1;
        Instant loggedAt = before == null ? Instant.MIN : before.loggedAt;
        if (entry.at().isAfter(loggedAt.plus(PAUSE_OF_PUBLISHERS))) {
            log(entry.counted(count));
            loggedAt = entry.at();
        }
        publishes.put(publisher, new Publishes(entry.counted(count), count, loggedAt));
        if (publishes.size() > PUBLISHERS) {
            publishes.remove(FairShares.largest(publishes.entrySet(), each -> tenantOf(each.getValue().last))
                    .get(0)
                    .getKey());
        }
    }

    private synchronized void addAccess(AuditEntry entry) {
        if (entry.who().isEmpty()) {
            if (entry.address().equals(lastStranger) && entry.at().isBefore(lastStrangerAt.plus(PAUSE_OF_STRANGERS))) {
                return;
            }
            lastStranger = entry.address();
            lastStrangerAt = entry.at();
        }
        log(entry);
        keep(accesses, entry, ACCESSES);
    }

    private static Tenant tenantOf(AuditEntry entry) {
        String name = entry.tenant();
        return name == null || Tenant.fault(name) != null ? Tenant.DEFAULT : new Tenant(name);
    }

    private static void keep(FairQueue<AuditEntry> latest, AuditEntry entry, int most) {
        latest.add(entry);
        if (latest.size() > most) {
            latest.drop(latest.longest().getFirst());
        }
    }

    private static void log(AuditEntry entry) {
        LOG.info(
                "audit who={} role={} address={} action=\"{}\" result={} reason={}{}{}",
                entry.who(),
                entry.role(),
                entry.address(),
                entry.action(),
                entry.result(),
                entry.reason(),
                entry.count() == null ? "" : " count=" + entry.count(),
                entry.via() == null ? "" : " via=" + entry.via());
    }

    /** All entries of this gateway, in any order. */
    public List<AuditEntry> all() {
        List<AuditEntry> all;
        synchronized (changes) {
            all = new ArrayList<>(changes);
        }
        synchronized (this) {
            all.addAll(accesses);
            publishes.values().forEach(each -> all.add(each.last));
        }
        return all;
    }
}
