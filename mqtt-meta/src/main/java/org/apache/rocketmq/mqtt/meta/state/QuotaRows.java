// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.apache.rocketmq.mqtt.common.internal.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.Quotas;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.QuotaKeys.Account;
import org.apache.rocketmq.mqtt.meta.state.QuotaKeys.Charge;
import org.apache.rocketmq.mqtt.meta.state.QuotaKeys.Summary;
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
        transaction.put(Table.REMOVED, QuotaKeys.SUMMARY, Summary.FORMAT.encode(summary));
    }

    private static Map<QuotaKind, Long> plus(Map<QuotaKind, Long> counts, QuotaKind kind, long change) {
        Map<QuotaKind, Long> changed = new HashMap<>(counts);
        changed.merge(kind, change, Long::sum);
        changed.remove(kind, 0L);
        return changed;
    }

    /** A kind is counted for all users as long as any has a limit for it. */
    boolean isCounted(QuotaKind kind) {
        return summary().limits().containsKey(kind);
    }

    boolean hasLimits() {
        return !summary().limits().isEmpty();
    }

    boolean hasCharges(QuotaKind kind) {
        return summary().charges().containsKey(kind);
    }

    void setLimit(String user, QuotaKind kind, @Nullable Long limit) {
        boolean wasCounted = isCounted(kind);
        Account before = account(user, kind);
        put(user, kind, new Account(before.used(), limit));
        int added = Boolean.compare(limit != null, before.limit() != null);
        put(new Summary(plus(summary().limits(), kind, added), summary().charges()));
        if (isCounted(kind) != wasCounted) {
            transaction.clusterStateChanged();
        }
    }

    /**
     * Records and returns the refusal if a thing does not fit. It may always replace one of the same user that is as large.
     *
     * @param user null if the thing belongs to no user
     */
    Result.@Nullable OverQuota refusal(
            QuotaKind kind, String thing, @Nullable String user, long amount, @Nullable ClientId client) {
        if (user == null || !isCounted(kind)) {
            return null;
        }
        String name = nameOf(user);
        Charge before = find(kind, thing);
        long more = before != null && before.user().equals(name) ? amount - before.amount() : amount;
        Account account = account(name, kind);
        long limit = account.limitBeside(account(Quotas.EVERY_USER, kind));
        return more <= 0 || account.used() + more <= limit
                ? null
                : refuse(shown(name), kind, limit, client == null ? "" : shown(client.value()));
    }

    private Result.OverQuota refuse(String user, QuotaKind kind, long limit, String client) {
        byte[] key = QuotaKeys.refusal(user, kind);
        byte[] row = get(key);
        Quotas.Refused last = row == null ? null : MetaCodec.QUOTA_REFUSAL.decode(row);
        long count = last != null && last.kind() == kind && last.user().equals(user) ? last.count() + 1 : 1;
        Quotas.Refused refused = new Quotas.Refused(user, kind, limit, client, transaction.nowMillis, count);
        transaction.put(Table.REMOVED, key, MetaCodec.QUOTA_REFUSAL.encode(refused));
        return new Result.OverQuota(refused);
    }

    private static String shown(String text) {
        return text.substring(
                0, text.offsetByCodePoints(0, Math.min(LONGEST_SHOWN, text.codePointCount(0, text.length()))));
    }

    private static String nameOf(String user) {
        return user.isEmpty() ? Quotas.ANONYMOUS : user;
    }

    /** Counts a thing for a user from now on, also beyond the limit; for none if the user is null. */
    void charge(QuotaKind kind, String thing, @Nullable String user, long amount) {
        Charge before = find(kind, thing);
        Charge after = user == null || amount == 0 || !isCounted(kind) ? null : new Charge(nameOf(user), amount);
        if (Objects.equals(before, after)) {
            return;
        }
        if (before != null) {
            transaction.delete(Table.REMOVED, QuotaKeys.charge(kind, thing));
            book(kind, before, -1);
        }
        if (after != null) {
            transaction.put(Table.REMOVED, QuotaKeys.charge(kind, thing), Charge.FORMAT.encode(after));
            book(kind, after, 1);
        }
    }

    void release(QuotaKind kind, String thing) {
        charge(kind, thing, null, 0);
    }

    private void book(QuotaKind kind, Charge charge, int sign) {
        Account before = account(charge.user(), kind);
        put(charge.user(), kind, new Account(before.used() + sign * charge.amount(), before.limit()));
        put(new Summary(summary().limits(), plus(summary().charges(), kind, sign)));
    }

    @Nullable
    Charge find(QuotaKind kind, String thing) {
        byte[] row = hasCharges(kind) ? get(QuotaKeys.charge(kind, thing)) : null;
        return row == null ? null : Charge.FORMAT.decode(row);
    }

    List<String> things(QuotaKind kind, String prefix) {
        return transaction.rows(Table.REMOVED, QuotaKeys.charge(kind, prefix), Integer.MAX_VALUE).keySet().stream()
                .map(QuotaKeys::thingOfCharge)
                .toList();
    }

    /** The user for whom a client acts; null if it is not known, or the kind is not counted. */
    @Nullable
    String userOf(@Nullable ClientId client, QuotaKind kind) {
        if (client == null || !isCounted(kind)) {
            return null;
        }
        ClaimRow row = new ClaimRows(transaction).latest(client);
        return row != null && row.isLive() ? row.user() : authorOf(client, kind);
    }

    /** The same for a will or a delayed message: the client id may have no claim by now, or that of another user. */
    @Nullable
    String authorOf(@Nullable ClientId client, QuotaKind kind) {
        if (client == null || !isCounted(kind)) {
            return null;
        }
        SortedMap<byte[], byte[]> authors = transaction.rows(Table.REMOVED, QuotaKeys.author(client, ""), 1);
        if (!authors.isEmpty()) {
            return Keys.text(authors.values().iterator().next());
        }
        ClaimRow row = new ClaimRows(transaction).latest(client);
        return row == null ? null : row.user();
    }

    /** Remembers the user of a will or a delayed message until it is {@link #published}. */
    void publishing(@Nullable ClientId client, String message, @Nullable String user) {
        if (client != null && user != null && hasLimits()) {
            transaction.put(Table.REMOVED, QuotaKeys.author(client, message), Keys.of(user));
        }
    }

    @SuppressWarnings("ReferenceEquality") // an empty summary is left when the last limit is removed
    void published(@Nullable ClientId client, String message) {
        if (client != null && summary() != Summary.UNUSED && get(QuotaKeys.author(client, message)) != null) {
            transaction.delete(Table.REMOVED, QuotaKeys.author(client, message));
        }
    }

    private Account account(String user, QuotaKind kind) {
        return Account.of(get(QuotaKeys.account(user, kind)));
    }

    private void put(String user, QuotaKind kind, Account account) {
        if (account.equals(Account.EMPTY)) {
            transaction.delete(Table.REMOVED, QuotaKeys.account(user, kind));
        } else {
            transaction.put(Table.REMOVED, QuotaKeys.account(user, kind), Account.FORMAT.encode(account));
        }
    }

    private byte @Nullable [] get(byte[] key) {
        return transaction.get(Table.REMOVED, key);
    }
}
