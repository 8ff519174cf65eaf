// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Limits what each user and tenant has in the whole cluster. The metadata counts and refuses most things in the command that creates
 * them; those that take several steps are {@linkplain #reserve reserved} first. Safe for any thread; no method blocks.
 *
 * <p>The account of a whole tenant is named {@link Tenant#prefix}. Those of its users have qualified names, and so do its
 * {@link #EVERY_USER} and {@link #ANONYMOUS}.
 */
public interface Quotas {
    /** The limits under this name apply to each user that has none of its own. */
    String EVERY_USER = "*";

    /** All clients without a user count as this one. */
    String ANONYMOUS = "$anonymous";

    /** A limit that only counts. */
    long UNLIMITED = Long.MAX_VALUE;

    static Tenant tenantOf(String account) {
        return Tenant.of(account + "/");
    }

    /** Whether an account is that of a whole tenant. */
    static boolean isTenant(String account) {
        return account.startsWith(Tenant.MARK)
                && account.equals(tenantOf(account).prefix());
    }

    /** Whether any user of the default tenant has a limit of this kind; for a rate, whether any tenant has. Cheap. */
    boolean isCounted(QuotaKind kind);

    /** Whether the things of a client must be reserved. Those of tenants always count. Cheap. */
    default boolean isCounted(QuotaKind kind, @Nullable ClientId client) {
        return isCounted(kind);
    }

    /**
     * Counts a thing for the user of a client, who is about to create it. Has no effect if it exists. The metadata stops
     * counting it when it is removed, or if it is never created. Fails with a {@code GatewayException} that names the quota.
     *
     * @param thing the session of a group or queue, the bookmark of an exchange or topic, or the filter of a replay
     */
    CompletionStage<Void> reserve(QuotaKind kind, String thing, ClientId client);

    /** Counts a group or replay that is in use, also beyond the limit, unless it is counted already. */
    void adopt(QuotaKind kind, String thing, ClientId client);

    /** The metadata does not see the UNSUBSCRIBE of a clean session. If this is lost, the count ends with the connection. */
    void replayEnded(String filter, ClientId client);

    /** @param limit null removes it */
    CompletionStage<Void> set(String user, QuotaKind kind, @Nullable Long limit);

    /**
     * Lists limits and use, by user and kind.
     *
     * @param user null: all
     * @param after null for the first page, then {@link Page#next}
     */
    CompletionStage<Page> list(@Nullable String user, @Nullable String after, int most);

    /** Like {@link #list}, for the accounts of one tenant. The default tenant stands for all. */
    CompletionStage<Page> listOf(Tenant tenant, @Nullable String after, int most);

    /**
     * Asks for this gateway's shares of rates. Each is its own until it asks again, or its lease ends.
     *
     * @return for each demand, thousandths a second, or {@link #UNLIMITED}
     */
    CompletionStage<List<Long>> share(List<Demand> demands);

    /**
     * What one gateway needs of a tenant's rate. The amounts are thousandths a second.
     *
     * @param clients how many compete for it, at least 1; 0 gives the share back
     * @param held the share that the gateway uses until it gets the answer
     */
    record Demand(Tenant tenant, QuotaKind kind, int clients, long wanted, long used, long held) {
        public static final long PER_UNIT = 1_000;

        /** A higher rate is treated as this one, so that thousandths do not overflow. */
        public static final long HIGHEST = 1_000_000_000_000L;
    }

    /** The latest first. */
    CompletionStage<List<Refused>> refusals();

    /** @param isOwn whether the limit is set under this name */
    record Use(String user, QuotaKind kind, long used, long limit, boolean isOwn) {}

    /** @param next null on the last page. A page before it may be empty */
    record Page(List<Use> uses, @Nullable String next) {}

    /** The refusals of one user and kind, with the client, limit and time of the last. */
    record Refused(String user, QuotaKind kind, long limit, String client, long atMillis, long count) {}
}
