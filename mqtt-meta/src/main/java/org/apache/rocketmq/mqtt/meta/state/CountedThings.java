// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link QuotaRows} in step with claims, sessions and bookmarks, in the transaction that changes them. */
record CountedThings(StateTransaction transaction, QuotaRows quotas, ClaimRows claims, SessionStateRows states) {
    /** After this time, a reserved thing counts only if it exists. Gateways give a request up sooner. */
    static final long RESERVATION_MILLIS = 60_000;

    private static final int ROWS_PER_ENTRY = 1_000;

    Result set(Command.SetQuota command) {
        QuotaKind kind = command.kind();
        if (kind.isOfWholeTenant()
                && command.limit() != null
                && (!Quotas.isTenant(command.user()) || command.limit() < 1)) {
            return new Result.Refused("quota " + kind.tag() + " (expected: for a whole tenant, and at least 1)");
        }
        if (command.limit() != null
                && Quotas.tenantOf(command.user()).isDefault()
                && !quotas.isCounted(kind)
                && (kind == QuotaKind.CONNECTIONS || kind == QuotaKind.SESSIONS)) {
            transaction.put(Table.MIXED, QuotaKeys.UNCOUNTED_CLAIMS, Table.NONE);
        }
        quotas.setLimit(command.user(), kind, command.limit());
        countOlderClaims();
        return Result.DONE;
    }

    /** Takes one step. */
    void countOlderClaims() {
        byte[] from = transaction.get(Table.MIXED, QuotaKeys.UNCOUNTED_CLAIMS);
        if (from == null) {
            return;
        }
        SortedMap<byte[], ClaimRow> rows = transaction.rows(Table.CLAIMS, from, Table.NONE, ROWS_PER_ENTRY);
        rows.forEach((client, row) -> count(Keys.text(client), row.user(), row.isConnected(), !row.clean()));
        transaction.set(
                Table.MIXED,
                QuotaKeys.UNCOUNTED_CLAIMS,
                rows.size() < ROWS_PER_ENTRY ? null : Keys.after(rows.lastKey()));
    }

    /** A client may always replace its own connection and keep its own session, also if they are not counted yet. */
    Result.@Nullable OverQuota refusalOfClaim(Command.ClaimSession command, boolean stores, @Nullable ClaimRow before) {
        ClientId client = command.client();
        String user = command.holder() == null ? null : command.holder().user();
        ClaimRow own = before != null && (before.user() == null || Objects.equals(before.user(), user)) ? before : null;
        Result.OverQuota refusal = own != null && own.isConnected()
                ? null
                : quotas.refusal(QuotaKind.CONNECTIONS, client.value(), user, 1, client);
        boolean addsSession = stores && (own == null || own.clean());
        if (refusal == null && addsSession) {
            refusal =
                    quotas.refusal(QuotaKind.SESSIONS, client.value(), ownerOfSession(client.value(), user), 1, client);
        }
        return refusal == null && user != null ? new RateRows(transaction, quotas).connect(client) : refusal;
    }

    /** @param isConnected false if the claim has ended, or is that of an operator */
    void claimChanged(ClientId client, ClaimRow row, boolean isConnected) {
        count(client.value(), row.user(), isConnected, !row.clean());
        releaseReplays(client, !row.clean());
    }

    private void count(String client, @Nullable String user, boolean isConnected, boolean isStored) {
        quotas.charge(QuotaKind.CONNECTIONS, client, user, isConnected ? 1 : 0);
        quotas.charge(QuotaKind.SESSIONS, client, ownerOfSession(client, user), isStored ? 1 : 0);
    }

    /** Groups and queues have kinds of their own. */
    private static @Nullable String ownerOfSession(String client, @Nullable String user) {
        return client.startsWith(TopicFilter.SHARED) ? user : QuotaRows.orTenantOf(user, client);
    }

    /** The session of a deleted queue stays as long as a connection has it open. */
    void sessionChanged(ClientId session, List<SessionChange> changes) {
        if (QueueIds.isSession(session)
                && changes.stream()
                        .anyMatch(change -> change instanceof SessionChange.Unsubscribed end
                                && QueueDefinition.isSettings(end.filter()))
                && !exists(QuotaKind.QUEUES, session.value())) {
            quotas.release(QuotaKind.QUEUES, session.value());
        }
    }

    void sessionDeleted(ClientId session) {
        quotas.release(QuotaKind.SESSIONS, session.value());
        releaseReplays(session, false);
        if (session.value().startsWith(TopicFilter.SHARED)) {
            quotas.release(QueueIds.isSession(session) ? QuotaKind.QUEUES : QuotaKind.GROUPS, session.value());
        }
    }

    void bookmarkDeleted(String name) {
        quotas.release(QuotaKind.EXCHANGES, name);
        quotas.release(QuotaKind.TOPICS, name);
    }

    /** Between two connections, a client has only the replays of its stored session. */
    private void releaseReplays(ClientId client, boolean isStored) {
        if (!quotas.hasCharges(QuotaKind.REPLAYS)) {
            return;
        }
        String prefix = replayOf(client, "");
        for (String replay : quotas.things(QuotaKind.REPLAYS, prefix)) {
            if (!isStored || !states.subscribes(client, new TopicFilter(replay.substring(prefix.length())))) {
                quotas.release(QuotaKind.REPLAYS, replay);
            }
        }
    }

    private static String replayOf(ClientId client, String filter) {
        return client.value() + '\0' + filter;
    }

    Result endReplay(Command.EndReplay command) {
        quotas.release(QuotaKind.REPLAYS, replayOf(command.client(), command.filter()));
        return Result.DONE;
    }

    Result reserve(Command.Reserve command) {
        QuotaKind kind = command.kind();
        ClientId client = command.client();
        boolean isReplay = kind == QuotaKind.REPLAYS;
        String thing = isReplay ? replayOf(client, command.thing()) : command.thing();
        String user = kind == QuotaKind.TOPICS
                ? QuotaRows.orTenantOf(quotas.userOf(client, kind), client.value())
                : quotas.userOf(client, kind);
        if (user == null
                || quotas.find(kind, thing) != null
                || (isReplay ? !isConnected(client) : exists(kind, thing) != command.isInUse())) {
            return Result.DONE;
        }
        Result refusal = command.isInUse() ? null : quotas.refusal(kind, thing, user, 1, client);
        if (refusal != null) {
            return refusal;
        }
        quotas.charge(kind, thing, user, 1);
        if (!isReplay) {
            byte[] key = Keys.timed(Keys.BY_RESERVATION, transaction.nowMillis + RESERVATION_MILLIS, thing);
            transaction.put(Table.MIXED, key, QuotaKind.CODEC.encode(kind));
        }
        return Result.DONE;
    }

    /** Releases what was reserved and never created, for example by a gateway that crashed. */
    void endReservations() {
        for (byte[] key : transaction.takeTimed(Keys.BY_RESERVATION, transaction.nowMillis, ROWS_PER_ENTRY)) {
            QuotaKind kind = QuotaKind.CODEC.decode(Objects.requireNonNull(transaction.get(Table.MIXED, key)));
            String thing = Keys.textAfterTime(key, Keys.BY_RESERVATION);
            transaction.delete(Table.MIXED, key);
            if (!exists(kind, thing)) {
                quotas.release(kind, thing);
            }
        }
    }

    private boolean isConnected(ClientId client) {
        ClaimRow row = claims.latest(client);
        return row != null && row.isConnected();
    }

    private boolean exists(QuotaKind kind, String thing) {
        byte[] key = Keys.of(thing);
        return switch (kind) {
            case GROUPS -> transaction.has(Table.SESSIONS, key);
            case QUEUES ->
                transaction.has(Table.SESSIONS, key)
                        && states.get(new ClientId(thing)).state().subscriptions().keySet().stream()
                                .anyMatch(QueueDefinition::isSettings);
            default -> transaction.has(Table.BOOKMARKS, key);
        };
    }
}
