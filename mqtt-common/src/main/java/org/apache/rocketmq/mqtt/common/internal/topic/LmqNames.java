// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * Converts topic filters, client ids and node names to the names of their light queues, and back.
 *
 * <p>Different filters have different names. There are three forms:
 *
 * <ul>
 *   <li><b>plain</b>, as in rocketmq-mqtt: {@code %LMQ%}, then the filter with {@code %} for {@code /}, and a final
 *       {@code %} if it has more than one level: {@code a} is {@code %LMQ%a}, {@code a/b} is {@code %LMQ%a%b%},
 *       {@code a/+} is {@code %LMQ%a%+%}. For filters of printable ASCII without {@code % , $ ~ \} and space that do
 *       not end in {@code /} and do not start like the queue of a client.
 *   <li><b>escaped</b>, for other filters: {@code %LMQ%~e%}, then the same with {@code ~XX} for each UTF-8 byte that is
 *       not plain, and no final {@code %}: {@code a/b/} is {@code %LMQ%~e%a%b%}, {@code é} is {@code %LMQ%~e%~C3~A9}.
 *   <li><b>hashed</b>, if the name would be too long for a broker: {@code %LMQ%~h%} and the filter's SHA-256 in hex.
 *       That of a tenant has the escaped prefix of the tenant before the hash.
 * </ul>
 *
 * <p>The direct queue of a client is {@code %LMQ%%p2p%{clientId}%}, its retry queue {@code %LMQ%%retry%{clientId}%},
 * its dead-letter queue {@code %LMQ%~d%{clientId}%}, that of its carried copies {@code %LMQ%~c%{clientId}%}.
 * The queue of a gateway node is {@code %LMQ%~n%{node}%}. Ids are
 * escaped or hashed as above where necessary. A bucket is {@code %LMQ%~s%} and its number in hex,
 * and a wide bucket has a {@code w}, a hash of its boundary and a hyphen before the number.
 */
public final class LmqNames {

    public static final String PREFIX = "%LMQ%";
    private static final String ESCAPED = PREFIX + "~e%";
    private static final String HASHED = PREFIX + "~h%";
    private static final String DIRECT = PREFIX + "%p2p%";
    private static final String RETRY = PREFIX + "%retry%";
    private static final String DEAD = PREFIX + "~d%";
    private static final String CARRIED = PREFIX + "~c%";
    /** Begins the name of each feed. */
    public static final String NODE = PREFIX + "~n%";

    /** Begins the name of each bucket. */
    public static final String BUCKET = PREFIX + "~s%";

    /** Begins the name of each bucket behind the boundary of a broker. */
    public static final String WIDE_BUCKET = BUCKET + "w";

    /** Wide buckets are divided in so many equal shares. */
    public static final int FEWEST_WIDE_BUCKETS = 16;

    private static final int LARGEST_PRIME_OF_24_BITS = 16_777_213;

    /** A wildcard in the first two levels, or one before a fixed level. */
    private static final Pattern INNER_WILDCARD = Pattern.compile("^(?:[^/]*/)?[+#]|\\+/[^+#]");

    // Part of the stored format. Clients have buckets of their own, which stay empty in a fleet without direct
    // messages.
    private static final int BUCKETS_OF_FILTERS = 3_072;
    private static final int BUCKETS_OF_CLIENTS = 1_024;
    public static final int BUCKETS = BUCKETS_OF_FILTERS + BUCKETS_OF_CLIENTS;

    private static final String HASHED_ID = "~h%";
    /** {@link Tenant#MARK}, escaped. */
    private static final String TENANT = "~24" + Tenant.MARK.substring(1);

    private static final char ESCAPE = '~';
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private LmqNames() {}

    public static QueueName of(TopicFilter topicFilter) {
        String filter = topicFilter.value();
        String name = isPlain(filter)
                ? PREFIX + filter.replace('/', '%') + (filter.indexOf('/') < 0 ? "" : "%")
                : ESCAPED + escape(filter);
        return new QueueName(name.length() <= QueueName.MAX_LENGTH ? name : HASHED + hashOf(filter));
    }

    /** The queue of messages addressed to one client ({@code {first}/p2p/{clientId}}). */
    public static QueueName ofDirectQueue(ClientId client) {
        return ofOwner(DIRECT, client.value());
    }

    public static QueueName ofRetryQueue(ClientId client) {
        return ofOwner(RETRY, client.value());
    }

    public static QueueName ofDeadLetterQueue(ClientId client) {
        return ofOwner(DEAD, client.value());
    }

    /** The queue of the copies that let the messages of an absent client outlast their originals. */
    public static QueueName ofCarriedQueue(ClientId client) {
        return ofOwner(CARRIED, client.value());
    }

    public static boolean isCarried(String queue) {
        return queue.startsWith(CARRIED);
    }

    /** The feed of a gateway: the messages for its subscribers, and notices that other gateways could not send it. */
    public static QueueName ofNodeQueue(String node) {
        return ofOwner(NODE, node);
    }

    public static boolean isOfNode(String queue) {
        return queue.startsWith(NODE);
    }

    public static boolean isOfClient(String queue) {
        return isDirect(queue) || isRetry(queue) || queue.startsWith(DEAD) || isCarried(queue);
    }

    /** The queue that a light queue shares with others where brokers have no room for all. */
    public static String bucketOf(String queue) {
        long hash = checksumOf(queue);
        long number = isOfClient(queue) ? BUCKETS_OF_FILTERS + hash % BUCKETS_OF_CLIENTS : hash % BUCKETS_OF_FILTERS;
        return bucketAt(number);
    }

    /** @param number below {@link #BUCKETS} */
    public static String bucketAt(long number) {
        return BUCKET + Long.toHexString(number);
    }

    /**
     * The bucket behind the boundary of a broker. Filters that span devices have one share of these, clients five, and other
     * filters ten. So a device rarely has to pass the messages of a whole fleet. This is part of the stored format.
     *
     * @param boundary its log position
     * @param buckets at least {@link #FEWEST_WIDE_BUCKETS}
     */
    public static String wideBucketOf(String queue, long boundary, int buckets) {
        long share = buckets / FEWEST_WIDE_BUCKETS;
        long hash = checksumOf(queue);
        long number = isOfClient(queue)
                ? share + hash % (5 * share)
                : spansDevices(queue) ? hash % share : 6 * share + hash % (10 * share);
        return wideBucketsAt(boundary) + Long.toHexString(number);
    }

    /**
     * The prefix of the bucket names behind a boundary. If new metadata finds no record of it, a broker can get a second
     * boundary, which needs empty buckets. The prefix has only a hash of the position, to keep properties short.
     */
    public static String wideBucketsAt(long boundary) {
        return WIDE_BUCKET + Long.toHexString(boundary % LARGEST_PRIME_OF_24_BITS) + '-';
    }

    /** A guess: such a filter has too few digits to name one device of a fleet. */
    private static boolean spansDevices(String queue) {
        String text = queue.indexOf('+') < 0 && queue.indexOf('#') < 0 ? null : textOf(queue);
        String filter = text == null ? null : Tenant.local(text);
        return filter != null
                && filter.chars().filter(c -> c >= '0' && c <= '9').count() < 3
                && INNER_WILDCARD.matcher(filter).find();
    }

    private static long checksumOf(String queue) {
        CRC32C checksum = new CRC32C();
        checksum.update(queue.getBytes(StandardCharsets.US_ASCII));
        return checksum.getValue();
    }

    private static QueueName ofOwner(String kind, String owner) {
        String name = kind + escape(owner) + "%";
        return new QueueName(name.length() <= QueueName.MAX_LENGTH ? name : kind + HASHED_ID + hashOf(owner) + "%");
    }

    private static String hashOf(String name) {
        Tenant tenant = Tenant.of(name);
        return escape(tenant.qualify("")) + sha256(name);
    }

    /** The tenant of the filter or client, also if the name is a hash. Feeds and buckets have the default one. */
    public static Tenant tenantOf(String queue) {
        int tenantAt = queue.indexOf(TENANT);
        if (tenantAt < 0) {
            return Tenant.DEFAULT;
        }
        String rest = queue.substring(tenantAt + TENANT.length());
        return Tenant.of(Tenant.MARK + rest.replace('%', '/').replace("~24", "$"));
    }

    /** Whether the filter or client cannot be derived from the queue's name. */
    public static boolean isHashed(QueueName queue) {
        String name = queue.value();
        return name.startsWith(HASHED)
                || (isDirect(name) && name.startsWith(HASHED_ID, DIRECT.length()))
                || (isRetry(name) && name.startsWith(HASHED_ID, RETRY.length()));
    }

    /** The filter of a queue; null if the queue belongs to a client or a node, or the name is a hash. */
    public static @Nullable TopicFilter filterOf(QueueName queue) {
        String filter = textOf(queue.value());
        return filter == null || TopicFilter.fault(filter) != null ? null : new TopicFilter(filter);
    }

    /** The client of a direct queue or retry queue; null for other queues, or if the name is a hash. */
    public static @Nullable ClientId clientOf(QueueName queue) {
        String name = queue.value();
        int from = isDirect(name) ? DIRECT.length() : isRetry(name) ? RETRY.length() : name.length();
        if (from >= name.length() - 1 || isHashed(queue)) {
            return null;
        }
        String client = unescape(name.substring(from, name.length() - 1));
        return client == null || ClientId.fault(client) != null ? null : new ClientId(client);
    }

    public static boolean isDirect(String name) {
        return name.startsWith(DIRECT);
    }

    public static boolean isRetry(String name) {
        return name.startsWith(RETRY);
    }

    /** The topic of a queue; null if its name is a hash, or of a filter with wildcards, a client or a node. */
    public static @Nullable String topicOf(String name) {
        String topic = textOf(name);
        return topic == null || TopicName.fault(topic) != null ? null : topic;
    }

    /** The topic or filter of a queue; null if the queue belongs to a client or a node, or the name is a hash. */
    private static @Nullable String textOf(String name) {
        if (!name.startsWith(PREFIX) || name.startsWith(HASHED) || name.startsWith(BUCKET) || hasOwner(name)) {
            return null;
        }
        if (name.startsWith(ESCAPED)) {
            return unescape(name.substring(ESCAPED.length()));
        }
        String levels = name.substring(PREFIX.length()).replace('%', '/');
        return levels.endsWith("/") ? levels.substring(0, levels.length() - 1) : levels;
    }

    private static boolean hasOwner(String name) {
        return isOfClient(name) || isOfNode(name);
    }

    private static boolean isPlain(String filter) {
        if (filter.endsWith("/") || isUnder("/p2p", filter) || isUnder("/retry", filter)) {
            return false;
        }
        for (int i = 0; i < filter.length(); i++) {
            char c = filter.charAt(i);
            if (c != '/' && !isPlain(c)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUnder(String parent, String filter) {
        return filter.startsWith(parent)
                && (filter.length() == parent.length() || filter.charAt(parent.length()) == '/');
    }

    private static boolean isPlain(int c) {
        return c > 0x20 && c < 0x7F && c != '%' && c != ',' && c != '$' && c != ESCAPE && c != '\\' && c != '/';
    }

    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length() + 16);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (b == '/') {
                escaped.append('%');
            } else if (isPlain(b)) {
                escaped.append((char) b);
            } else {
                escaped.append(ESCAPE);
                HEX.toHexDigits(escaped, b);
            }
        }
        return escaped.toString();
    }

    private static @Nullable String unescape(String escaped) {
        byte[] bytes = new byte[escaped.length()];
        int length = 0;
        for (int i = 0; i < escaped.length(); i++) {
            char c = escaped.charAt(i);
            if (c == ESCAPE) {
                if (i + 2 >= escaped.length()
                        || !HexFormat.isHexDigit(escaped.charAt(i + 1))
                        || !HexFormat.isHexDigit(escaped.charAt(i + 2))) {
                    return null;
                }
                bytes[length++] = (byte) HexFormat.fromHexDigits(escaped, i + 1, i + 3);
                i += 2;
            } else {
                bytes[length++] = (byte) (c == '%' ? '/' : c);
            }
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    public static String sha256(String text) {
        return HEX.formatHex(Sha256.of(text));
    }
}
