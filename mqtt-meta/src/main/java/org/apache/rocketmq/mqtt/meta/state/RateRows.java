// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.NUMBER;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.SMALL;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.TEXT;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas.Demand;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rates of tenants in a transaction. Each connect is a command anyway, so it is counted here. Messages and bytes are
 * counted by the gateways, among which the rate is divided.
 */
record RateRows(StateTransaction transaction, QuotaRows quotas) {

    /**
     * What a gateway has of a rate, until its lease ends. The amounts are thousandths a second.
     *
     * @param booked the most that it may be using
     */
    record Share(String node, long incarnation, int clients, long wanted, long used, long booked) {}

    record Shares(List<Share> all) {
        static final Codec<Shares> FORMAT = QuotaKeys.format(
                Shares.class,
                Codec.record(Share.class, TEXT, I64, SMALL, NUMBER, NUMBER, NUMBER)
                        .list());
    }

    /**
     * A token bucket for one second.
     *
     * @param taken thousandths of connects that the bucket lacked at {@code atMillis}
     * @param count the connects in the second of {@code atMillis}
     * @param countBefore those in the second before it
     */
    record Connects(long atMillis, long taken, long count, long countBefore) {
        static final Codec<Connects> FORMAT = QuotaKeys.format(Connects.class, I64, NUMBER, NUMBER, NUMBER);

        static Connects of(byte @Nullable [] row) {
            return row == null ? new Connects(0, 0, 0, 0) : FORMAT.decode(row);
        }

        Connects at(long nowMillis, long perSecond) {
            long seconds = nowMillis / 1_000 - atMillis / 1_000;
            return new Connects(
                    nowMillis,
                    Math.max(0, Math.min(taken, perSecond * 1_000) - Math.min(nowMillis - atMillis, 1_000) * perSecond),
                    seconds == 0 ? count : 0,
                    seconds == 0 ? countBefore : seconds == 1 ? count : 0);
        }
    }

    /** Counts a connect of a client, or returns the refusal. */
    Result.@Nullable OverQuota connect(ClientId client) {
        QuotaKind kind = QuotaKind.CONNECT_RATE;
        String account = quotas.isCounted(kind) ? Tenant.of(client).prefix() : "";
        Long limit = account.isEmpty() ? null : quotas.account(account, kind).limit();
        if (limit == null) {
            return null;
        }
        byte[] key = QuotaKeys.rate(account, kind);
        long perSecond = Math.min(limit, Demand.HIGHEST);
        Connects now = Connects.of(transaction.get(Table.MIXED, key)).at(transaction.nowMillis, perSecond);
        if (now.taken + 1_000 > perSecond * 1_000) {
            return quotas.refuse(account, kind, limit, client);
        }
        Connects after = new Connects(now.atMillis, now.taken + 1_000, now.count + 1, now.countBefore);
        transaction.put(Table.MIXED, key, Connects.FORMAT.encode(after));
        return null;
    }

    /** The node has a lease. */
    Result share(Command.ShareRates command) {
        Map<String, Long> living = new HashMap<>();
        transaction
                .rows(Table.NODES, Table.NONE, Integer.MAX_VALUE)
                .forEach((name, node) -> living.put(Keys.text(name), node.incarnation()));
        return new Result.Shares(command.demands().stream()
                .map(demand -> share(command.node(), demand, living))
                .toList());
    }

    /** A node gets only what the others have given up, so the shares in use never exceed the limit together. */
    private long share(String node, Demand demand, Map<String, Long> living) {
        Long limit = quotas.account(demand.tenant().prefix(), demand.kind()).limit();
        if (limit == null || demand.kind() == QuotaKind.CONNECT_RATE) {
            return Quotas.UNLIMITED;
        }
        byte[] key = QuotaKeys.rate(demand.tenant().prefix(), demand.kind());
        List<Share> shares = new ArrayList<>(sharesIn(transaction.get(Table.MIXED, key)));
        shares.removeIf(each -> each.node.equals(node) || !Objects.equals(living.get(each.node), each.incarnation));
        long granted = 0;
        if (demand.clients() > 0) {
            long total = Math.min(limit, Demand.HIGHEST) * Demand.PER_UNIT;
            long free = total - shares.stream().mapToLong(Share::booked).sum();
            long incarnation = Objects.requireNonNull(living.get(node));
            Share own = new Share(node, incarnation, demand.clients(), demand.wanted(), demand.used(), 0);
            granted = Math.max(0, Math.min(free, fairShare(own, shares, total, living.size())));
            shares.add(
                    new Share(node, incarnation, own.clients, own.wanted, own.used, Math.max(granted, demand.held())));
        }
        transaction.put(Table.MIXED, key, Shares.FORMAT.encode(new Shares(shares)));
        return granted;
    }

    /**
     * Max-min fairness, weighted by clients. The rest is divided among all nodes, so that a node finds its part free when it
     * gets its first message.
     */
    private static long fairShare(Share own, List<Share> others, long total, int nodes) {
        List<Share> all = Stream.concat(others.stream(), Stream.of(own))
                .sorted(Comparator.comparingLong((Share each) -> each.wanted / each.clients)
                        .thenComparing(Share::node))
                .toList();
        long clients = all.stream().mapToLong(Share::clients).sum();
        long left = total;
        long fair = 0;
        for (Share each : all) {
            long part = Math.min(each.wanted, (long) ((double) left * each.clients / clients));
            fair = each.equals(own) ? part : fair;
            left -= part;
            clients -= each.clients;
        }
        return fair + left / nodes;
    }

    private static List<Share> sharesIn(byte @Nullable [] row) {
        return row == null ? List.of() : Shares.FORMAT.decode(row).all;
    }

    /** About what a tenant has done in the last second. */
    static long used(TableStore store, String account, QuotaKind kind, long nowMillis) {
        byte[] row = store.get(Table.MIXED, QuotaKeys.rate(account, kind));
        if (kind == QuotaKind.CONNECT_RATE) {
            return Connects.of(row).at(nowMillis, 0).countBefore;
        }
        return Math.round((double) sharesIn(row).stream()
                        .filter(share -> {
                            NodeRow node = store.get(Table.NODES, Keys.of(share.node));
                            return node != null && node.incarnation() == share.incarnation;
                        })
                        .mapToLong(Share::used)
                        .sum()
                / Demand.PER_UNIT);
    }
}
