// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.NUMBER;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.TEXT;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** The keys and rows of quotas in {@code Table.MIXED}. There are none until a limit is set, or a tenant is used. */
@SuppressWarnings("MutablePublicArray") // prefixes are only read, and a copy for each row would cost time
public final class QuotaKeys {
    public static final byte[] SUMMARY = {48};
    static final byte[] ACCOUNTS = {49};
    private static final byte[] CHARGES = {50};
    private static final byte[] AUTHORS = {51};
    public static final byte[] REFUSALS = {52};

    /** Has the key from which claims that are older than the limits are still to be counted. */
    public static final byte[] UNCOUNTED_CLAIMS = {53};

    private static final byte[] RATES = {54};

    public static final int REFUSAL_ROWS = 1_024;

    private QuotaKeys() {}

    /**
     * The number of limits and of charges of each kind that has any.
     *
     * @param ofTenants limits that are not in {@code limits}, so that the default tenant is not counted for their sake
     */
    public record Summary(Map<QuotaKind, Long> limits, Map<QuotaKind, Long> charges, long ofTenants) {
        public static final Summary UNUSED = new Summary(Map.of(), Map.of(), 0);
        public static final Codec<Summary> FORMAT =
                format(Summary.class, Codec.map(QuotaKind.CODEC, NUMBER), Codec.map(QuotaKind.CODEC, NUMBER), NUMBER);

        public static Summary of(byte @Nullable [] row) {
            return row == null ? UNUSED : FORMAT.decode(row);
        }
    }

    /** Of one user or tenant, and one kind. {@code used} is the sum of its charges. */
    public record Account(long used, @Nullable Long limit) {
        public static final Account EMPTY = new Account(0, null);
        public static final Codec<Account> FORMAT = format(Account.class, NUMBER, Codec.I64.optional());

        public static Account of(byte @Nullable [] row) {
            return row == null ? EMPTY : FORMAT.decode(row);
        }

        /** @param name of this account */
        public long limitAmong(String name, QuotaKind kind, Function<String, Account> accounts) {
            if (limit != null) {
                return limit;
            }
            return Quotas.isTenant(name)
                    ? kind.firstLimitOfTenant()
                    : Objects.requireNonNullElse(
                            accounts.apply(Tenant.of(name).qualify(Quotas.EVERY_USER)).limit, Quotas.UNLIMITED);
        }
    }

    /** What one thing takes from the quota of a user and its tenant, or only from that of a tenant. */
    public record Charge(String user, long amount) {
        public static final Codec<Charge> FORMAT = format(Charge.class, TEXT, NUMBER);
    }

    public static <T> Codec<T> format(Class<T> row, Codec<?>... components) {
        return Codec.versions("row of quotas", List.of(Codec.record(row, components)));
    }

    static byte[] accountsOf(String user) {
        return Keys.join(ACCOUNTS, Keys.owner(user));
    }

    public static byte[] account(String user, QuotaKind kind) {
        return Keys.join(accountsOf(user), QuotaKind.CODEC.encode(kind));
    }

    /** The ranges of a tenant's accounts, in order. Those of tenants with longer names lie between them. */
    public static List<byte[]> accountsOf(Tenant tenant) {
        return tenant.isDefault()
                ? List.of(ACCOUNTS)
                : Stream.of("\0", "$", "/")
                        .map(next -> Keys.join(ACCOUNTS, Keys.of(tenant.prefix() + next)))
                        .toList();
    }

    public static byte[] rate(String account, QuotaKind kind) {
        return Keys.join(RATES, Keys.owner(account), QuotaKind.CODEC.encode(kind));
    }

    public static String userOfAccount(byte[] key) {
        return Keys.text(Arrays.copyOfRange(key, ACCOUNTS.length, key.length - 2));
    }

    public static QuotaKind kindAt(byte[] key, int index) {
        return QuotaKind.CODEC.decode(new byte[] {key[index]});
    }

    public static byte[] charge(QuotaKind kind, String thing) {
        return Keys.join(CHARGES, QuotaKind.CODEC.encode(kind), Keys.of(thing));
    }

    public static String thingOfCharge(byte[] key) {
        return Keys.text(Arrays.copyOfRange(key, CHARGES.length + 1, key.length));
    }

    public static byte[] author(ClientId client, String message) {
        return Keys.join(AUTHORS, Keys.owner(client.value()), Keys.of(message));
    }

    /** Users share a fixed number of rows, and one that is refused all the time takes only one for each kind. */
    public static byte[] refusal(String user, QuotaKind kind) {
        return Keys.join(REFUSALS, Keys.of(Math.floorMod((user + kind.tag()).hashCode(), REFUSAL_ROWS)));
    }
}
