// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys.Account;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys.Charge;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys.Summary;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the accounts of quotas in a transaction. Each counted thing has a row with its user and amount, so counting or
 * releasing it twice has no effect, and the code that removes a thing need not know its user.
 */
record QuotaRows(StateTransaction transaction) {
    private static final int LONGEST_SHOWN = 256;

    private Summary summary() {
        if (transaction.quotas == null) {
            transaction.quotas = Summary.of(get(QuotaKeys.SUMMARY));
        }
        return transaction.quotas;
    }

    private void put(Summary summary) {
        transaction.quotas = summary;
        transaction.put(Table.MIXED, QuotaKeys.SUMMARY, Summary.FORMAT.encode(summary));
    }

    private static Map<QuotaKind, Long> plus(Map<QuotaKind, Long> counts, QuotaKind kind, long change) {
        Map<QuotaKind, Long> changed = new HashMap<>(counts);
        changed.merge(kind, change, Long::sum);
        changed.remove(kind, 0L);
        return changed;
    }

    /** A kind is counted for all users of the default tenant as long as any has a limit for it. */
    boolean isCounted(QuotaKind kind) {
        return summary().limits().containsKey(kind);
    }

    /** @param name of a client or an account */
    private boolean isCounted(QuotaKind kind, String name) {
        return isCounted(kind) || isOfCountedTenant(name);
    }

    /** Tenants see their use without a limit. Further partitions would each know only a part of it. */
    private boolean isOfCountedTenant(String name) {
        return name.contains(Tenant.MARK)
                && transaction.head.uses(Feature.FLEETS)
                && transaction.head.division.partitions() == 1;
    }

    boolean hasLimits() {
        return !summary().limits().isEmpty() || summary().ofTenants() > 0;
    }

    boolean hasCharges(QuotaKind kind) {
        return summary().charges().containsKey(kind);
    }

    void setLimit(String user, QuotaKind kind, @Nullable Long limit) {
        boolean wasCounted = isCounted(kind);
        Account before = account(user, kind);
        put(user, kind, new Account(before.used(), limit));
        int added = Boolean.compare(limit != null, before.limit() != null);
        Summary all = summary();
        put(
                kind.isRate() || Quotas.tenantOf(user).isDefault()
                        ? new Summary(plus(all.limits(), kind, added), all.charges(), all.ofTenants())
                        : new Summary(all.limits(), all.charges(), all.ofTenants() + added));
        if (kind.isRate() && limit == null) {
            transaction.delete(Table.MIXED, QuotaKeys.rate(user, kind));
        }
        if (isCounted(kind) != wasCounted) {
            transaction.clusterStateChanged();
        }
    }

    /**
     * Records and returns the refusal if a thing does not fit the account of its user or tenant. It may always replace one of
     * the same account that is as large.
     *
     * @param user null if the thing belongs to no user
     */
    Result.@Nullable OverQuota refusal(
            QuotaKind kind, String thing, @Nullable String user, long amount, @Nullable ClientId client) {
        if (user == null || !isCounted(kind, user)) {
            return null;
        }
        Charge before = find(kind, thing);
        for (String name : accountsOf(nameOf(user))) {
            long more = before != null && accountsOf(before.user()).contains(name) ? amount - before.amount() : amount;
            Account account = account(name, kind);
            long limit = account.limitAmong(name, kind, other -> account(other, kind));
            if (more > 0 && account.used() + more > limit) {
                return refuse(name, kind, limit, client);
            }
        }
        return null;
    }

    /** Counts the users that the edits add to tenants or remove from them. If they do not fit, counts none and returns the refusal. */
    Result.@Nullable OverQuota countUsers(List<AccessStore.Edit> edits) {
        Map<String, Integer> amounts = new TreeMap<>();
        for (AccessStore.Edit edit : edits) {
            if (!Tenant.of(edit.name()).isDefault()) {
                amounts.put(edit.name(), edit.value() == null || edit.value().equals(AccessStore.REVOKED) ? 0 : 1);
            }
        }
        Map<String, Integer> added = new TreeMap<>();
        amounts.forEach((user, amount) -> added.merge(
                Tenant.of(user).prefix(), amount - (find(QuotaKind.USERS, user) == null ? 0 : 1), Integer::sum));
        for (Map.Entry<String, Integer> each : added.entrySet()) {
            Result.OverQuota refusal = refusal(QuotaKind.USERS, "", each.getKey(), each.getValue(), null);
            if (refusal != null) {
                return refusal;
            }
        }
        amounts.forEach(
                (user, amount) -> charge(QuotaKind.USERS, user, Tenant.of(user).prefix(), amount));
        return null;
    }

    private static List<String> accountsOf(String user) {
        Tenant tenant = Tenant.of(user);
        return tenant.isDefault() ? List.of(user) : List.of(user, tenant.prefix());
    }

    /** The user; without one, the account of the tenant that a name tells. Null if there is neither. */
    static @Nullable String orTenantOf(@Nullable String user, String name) {
        Tenant tenant = user == null ? Tenant.of(name) : Tenant.DEFAULT;
        return tenant.isDefault() ? user : tenant.prefix();
    }

    Result.OverQuota refuse(String account, QuotaKind kind, long limit, @Nullable ClientId refusedClient) {
        String user = shown(account);
        String client = refusedClient == null ? "" : shown(refusedClient.value());
        byte[] key = QuotaKeys.refusal(user, kind);
        byte[] row = get(key);
        Quotas.Refused last = row == null ? null : MetaCodec.QUOTA_REFUSAL.decode(row);
        long count = last != null && last.kind() == kind && last.user().equals(user) ? last.count() + 1 : 1;
        Quotas.Refused refused = new Quotas.Refused(user, kind, limit, client, transaction.nowMillis, count);
        transaction.put(Table.MIXED, key, MetaCodec.QUOTA_REFUSAL.encode(refused));
        return new Result.OverQuota(refused);
    }

    private static String shown(String text) {
        return text.substring(
                0, text.offsetByCodePoints(0, Math.min(LONGEST_SHOWN, text.codePointCount(0, text.length()))));
    }

    private static String nameOf(String user) {
        return Tenant.local(user).isEmpty() ? Tenant.of(user).qualify(Quotas.ANONYMOUS) : user;
    }

    /** Counts a thing for a user from now on, also beyond the limit; for none if the user is null. */
    void charge(QuotaKind kind, String thing, @Nullable String user, long amount) {
        Charge before = find(kind, thing);
        Charge after = user == null || amount == 0 || !isCounted(kind, user) ? null : new Charge(nameOf(user), amount);
        if (Objects.equals(before, after)) {
            return;
        }
        if (before != null) {
            transaction.delete(Table.MIXED, QuotaKeys.charge(kind, thing));
            book(kind, before, -1);
        }
        if (after != null) {
            transaction.put(Table.MIXED, QuotaKeys.charge(kind, thing), Charge.FORMAT.encode(after));
            book(kind, after, 1);
        }
    }

    void release(QuotaKind kind, String thing) {
        charge(kind, thing, null, 0);
    }

    private void book(QuotaKind kind, Charge charge, int sign) {
        for (String name : accountsOf(charge.user())) {
            Account before = account(name, kind);
            put(name, kind, new Account(before.used() + sign * charge.amount(), before.limit()));
        }
        put(new Summary(
                summary().limits(),
                plus(summary().charges(), kind, sign),
                summary().ofTenants()));
    }

    @Nullable
    Charge find(QuotaKind kind, String thing) {
        byte[] row = hasCharges(kind) ? get(QuotaKeys.charge(kind, thing)) : null;
        return row == null ? null : Charge.FORMAT.decode(row);
    }

    List<String> things(QuotaKind kind, String prefix) {
        return transaction.rows(Table.MIXED, QuotaKeys.charge(kind, prefix), Integer.MAX_VALUE).keySet().stream()
                .map(QuotaKeys::thingOfCharge)
                .toList();
    }

    /** The user for whom a client acts; null if it is not known, or the kind is not counted. */
    @Nullable
    String userOf(@Nullable ClientId client, QuotaKind kind) {
        if (client == null || !isCounted(kind, client.value())) {
            return null;
        }
        ClaimRow row = new ClaimRows(transaction).latest(client);
        return row != null && row.isLive() ? row.user() : authorOf(client, kind);
    }

    /** The same for a will or a delayed message: the client id may have no claim by now, or that of another user. */
    @Nullable
    String authorOf(@Nullable ClientId client, QuotaKind kind) {
        if (client == null || !isCounted(kind, client.value())) {
            return null;
        }
        SortedMap<byte[], byte[]> authors = transaction.rows(Table.MIXED, QuotaKeys.author(client, ""), 1);
        if (!authors.isEmpty()) {
            return Keys.text(authors.values().iterator().next());
        }
        ClaimRow row = new ClaimRows(transaction).latest(client);
        return row == null ? null : row.user();
    }

    /** Remembers the user of a will or a delayed message until it is {@link #published}. */
    void publishing(@Nullable ClientId client, String message, @Nullable String user) {
        if (client != null && user != null && (!summary().limits().isEmpty() || isOfCountedTenant(user))) {
            transaction.put(Table.MIXED, QuotaKeys.author(client, message), Keys.of(user));
        }
    }

    @SuppressWarnings("ReferenceEquality") // an empty summary is left when the last limit is removed
    void published(@Nullable ClientId client, String message) {
        if (client != null
                && (summary() != Summary.UNUSED || client.value().contains(Tenant.MARK))
                && get(QuotaKeys.author(client, message)) != null) {
            transaction.delete(Table.MIXED, QuotaKeys.author(client, message));
        }
    }

    Account account(String user, QuotaKind kind) {
        return Account.of(get(QuotaKeys.account(user, kind)));
    }

    private void put(String user, QuotaKind kind, Account account) {
        transaction.set(
                Table.MIXED,
                QuotaKeys.account(user, kind),
                account.equals(Account.EMPTY) ? null : Account.FORMAT.encode(account));
    }

    private byte @Nullable [] get(byte[] key) {
        return transaction.get(Table.MIXED, key);
    }
}
