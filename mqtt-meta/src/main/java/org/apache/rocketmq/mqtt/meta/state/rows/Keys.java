// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.jspecify.annotations.Nullable;

/** Encodes the keys of rows. Node names end with a zero byte, which no key contains. Numbers are big-endian. */
@SuppressWarnings("MutablePublicArray") // prefixes are only read, and a copy for each row would cost time
public final class Keys {

    /** The kinds of keys in {@code Table.MIXED}. Those by time have the time next. */
    public static final byte[] BY_TOPIC = {0};

    public static final byte[] BY_TIME = {1};
    public static final byte[] BY_EXPIRY = {2};
    public static final byte[] BY_CLAIM_TIME = {3};
    public static final byte[] BY_FORGETTING = {4};
    static final byte[] OF_TIMETABLE = {5};
    public static final byte[] OF_PARKED = {6};

    /** The other keys of quotas, which begin with 48 to 54, are in {@link QuotaKeys}. */
    public static final byte[] BY_RESERVATION = {7};

    /** The {@code RetainedAges}, by the system clock. */
    public static final byte[] BY_MAX_AGE = {8};

    /** When the rows {@link #OF_FOREIGN_CLAIM} are deleted. */
    public static final byte[] BY_FOREIGN_CLAIM = {9};

    /** When the rows {@link #OF_CONNECTION} are handed out. */
    public static final byte[] BY_UNREPORTED_END = {10};

    /** The lists of the {@code RetainedIndex} in {@code Table.MIXED}, and the single key of its progress. */
    public static final byte[] BY_LEVEL = {16};

    public static final byte[] INDEX_PROGRESS = {17};

    /** The single key of the next topic that lacks its key {@link #BY_MAX_AGE}. */
    public static final byte[] MAX_AGE_PROGRESS = {18};

    /** In {@code Table.MIXED}: for each branch, the key of {@code Table.ROUTES} at which its summary continues. */
    public static final byte[] SUMMARY_PROGRESS = {24};

    /** In {@code Table.MIXED}, by client: the tokens of {@code HomeRows}, and the {@code ForeignClaims}. */
    public static final byte[] OF_AWAITED = {25};

    public static final byte[] OF_FOREIGN_CLAIM = {26};

    /** In {@code Table.MIXED}, by client: the epochs of its due wills. */
    public static final byte[] OF_DUE_WILLS = {27};
    /** A dead node, while its claims end, to the time of its last renewal. */
    public static final byte[] OF_ENDING_NODE = {28};

    /** In {@code Table.MIXED}, by filter: the {@code FilterOwners}. Then the single key of their progress. */
    public static final byte[] OF_FILTER = {29};

    public static final byte[] FILTER_PROGRESS = {30};

    /** In {@code Table.MIXED}, by epoch: the {@code ConnectionRows}. */
    public static final byte[] OF_CONNECTION = {31};

    /** The {@code AccessRows} in {@code Table.MIXED}, their log, and the single key of their revision. */
    public static final byte[] OF_ACCESS = {32};

    public static final byte[] ACCESS_LOG = {33};
    public static final byte[] ACCESS_REVISION = {34};

    /** In {@code Table.MIXED}, by name: the tenants that were deleted. See {@code TenantRemoval}. */
    public static final byte[] OF_DELETED_TENANT = {35};

    /** The keys in {@code Table.IDLE} begin with their time. */
    public static final byte[] BY_END = {};

    private static final byte[] END = {0};

    private Keys() {}

    public static byte[] of(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] of(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    public static String text(byte[] key) {
        return new String(key, StandardCharsets.UTF_8);
    }

    public static long number(byte[] key, int at) {
        return ByteBuffer.wrap(key).getLong(at);
    }

    public static byte[] join(byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        for (byte[] part : parts) {
            whole.put(part);
        }
        return whole.array();
    }

    /** The common prefix of all keys of an owner. */
    public static byte[] owner(String owner) {
        return join(of(owner), END);
    }

    public static byte[] route(RouteRow route) {
        return join(owner(route.owner()), new byte[] {(byte) route.kind().tag()}, of(route.key()));
    }

    public static RouteRow route(byte[] key) {
        int end = 0;
        while (key[end] != 0) {
            end++;
        }
        String owner = new String(key, 0, end, StandardCharsets.UTF_8);
        String wanted = new String(key, end + 2, key.length - end - 2, StandardCharsets.UTF_8);
        return new RouteRow(RouteRow.Kind.of(key[end + 1]), wanted, owner, true);
    }

    /** The common prefix of the keys of the clients that are connected to a node, in {@code Table.ROUTES}. */
    public static byte[] clientsOf(String node) {
        return join(owner(node), new byte[] {(byte) RouteRow.Kind.PEER.tag()});
    }

    public static byte[] filtersOf(String node) {
        return join(owner(node), new byte[] {(byte) RouteRow.Kind.FILTER.tag()});
    }

    /** The common prefix of the keys of an owner's routes in a {@linkplain RouteShapes branch}. */
    public static byte[] branch(String owner, String branch) {
        return branch.equals(RouteShapes.CLIENTS) ? clientsOf(owner) : join(filtersOf(owner), of(branch + "/"));
    }

    /** A key after all that continue a prefix with a text, because UTF-8 never has this byte. */
    public static byte[] afterTexts(byte[] prefix) {
        return join(prefix, new byte[] {(byte) 0xFF});
    }

    public static byte[] idle(long disconnectedAt, String client) {
        return join(of(disconnectedAt), of(client));
    }

    public static String idleClient(byte[] key) {
        return new String(key, Long.BYTES, key.length - Long.BYTES, StandardCharsets.UTF_8);
    }

    public static byte[] timed(byte[] kind, long time, String text) {
        return join(kind, of(time), of(text));
    }

    public static String textAfterTime(byte[] key, byte[] kind) {
        int from = kind.length + Long.BYTES;
        return new String(key, from, key.length - from, StandardCharsets.UTF_8);
    }

    /** The common prefix of the keys of a node's due wills: those that the node must be told of, or the others. */
    public static byte[] dueOf(String node, boolean mustTell) {
        return join(owner(node), new byte[] {(byte) (mustTell ? 1 : 0)});
    }

    /** The node in a key of {@code Table.DUE_OF}; null if it need not be told. */
    public static @Nullable String nodeToTell(byte[] key) {
        int mustTellAt = key.length - Long.BYTES - 1;
        return key[mustTellAt] == 0 ? null : new String(key, 0, mustTellAt - END.length, StandardCharsets.UTF_8);
    }

    public static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** The first key after all keys with a prefix; null if there is none. */
    public static byte @Nullable [] end(byte[] prefix) {
        for (int length = prefix.length; length > 0; length--) {
            if (prefix[length - 1] != (byte) 0xFF) {
                byte[] end = Arrays.copyOf(prefix, length);
                end[length - 1]++;
                return end;
            }
        }
        return null;
    }

    /** The next key after the given one. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
