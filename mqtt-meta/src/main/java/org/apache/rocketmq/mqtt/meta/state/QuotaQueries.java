// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys.Account;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys.Summary;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/** Reads the committed rows of quotas. Safe for any thread. */
record QuotaQueries(TableStore store) {
    Set<QuotaKind> counted() {
        return Summary.of(store.get(Table.MIXED, QuotaKeys.SUMMARY)).limits().keySet();
    }

    boolean hasUncountedClaims() {
        return store.get(Table.MIXED, QuotaKeys.UNCOUNTED_CLAIMS) != null;
    }

    Answer list(Query.ListQuotas query, StateHeader head) {
        Set<QuotaKind> counted = counted();
        String user = query.user();
        if (user != null) {
            return new Answer.QuotaPage(new Quotas.Page(
                    Stream.of(QuotaKind.values())
                            .flatMap(kind -> use(user, kind, account(user, kind), counted, head).stream())
                            .toList(),
                    null));
        }
        SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        byte[] after =
                query.after() == null ? Table.NONE : Keys.after(HexFormat.of().parseHex(query.after()));
        for (byte[] range : QuotaKeys.accountsOf(query.tenant())) {
            byte[] from = Arrays.compareUnsigned(after, range) > 0 ? after : range;
            rows.putAll(store.rows(Table.MIXED, from, range, query.most() - rows.size()));
        }
        List<Quotas.Use> uses = new ArrayList<>();
        rows.forEach((key, row) -> use(
                        QuotaKeys.userOfAccount(key),
                        QuotaKeys.kindAt(key, key.length - 1),
                        Account.of(row),
                        counted,
                        head)
                .ifPresent(uses::add));
        return new Answer.QuotaPage(new Quotas.Page(
                uses, rows.size() < query.most() ? null : HexFormat.of().formatHex(rows.lastKey())));
    }

    /** Empty if the kind is not counted for the account. */
    private Optional<Quotas.Use> use(
            String user, QuotaKind kind, Account account, Set<QuotaKind> counted, StateHeader head) {
        boolean isCounted = kind.isRate()
                ? account.limit() != null
                : Quotas.tenantOf(user).isDefault() ? counted.contains(kind) : head.division.partitions() == 1;
        if (!isCounted || (kind.isOfWholeTenant() && !Quotas.isTenant(user))) {
            return Optional.empty();
        }
        long used = kind.isRate() ? RateRows.used(store, user, kind, head.clock) : account.used();
        long limit = account.limitAmong(user, kind, other -> account(other, kind));
        return Optional.of(new Quotas.Use(user, kind, used, limit, account.limit() != null));
    }

    private Account account(String user, QuotaKind kind) {
        return Account.of(store.get(Table.MIXED, QuotaKeys.account(user, kind)));
    }

    Answer refusals() {
        return new Answer.QuotaRefusals(
                store
                        .rows(Table.MIXED, QuotaKeys.REFUSALS, QuotaKeys.REFUSALS, QuotaKeys.REFUSAL_ROWS)
                        .values()
                        .stream()
                        .map(MetaCodec.QUOTA_REFUSAL::decode)
                        .sorted(Comparator.comparingLong(Quotas.Refused::atMillis)
                                .reversed())
                        .toList());
    }
}
