// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Divides clients and topics among the partitions of the metadata. Their <em>home</em> is the partition that is to store the
 * session or the retained message. These functions are part of the stored format. See ADR 046.
 */
public final class Homes {

    /** The number of the partition that each cluster has. */
    public static final int ROOT = 0;

    /** A prime, so that the epochs of one partition still spread its wills over all nodes. */
    public static final int MOST_PARTITIONS = 127;

    /** The root uses the epochs below this one. Those of the other partitions stay below 2^53, and so fit into a number of JSON, for 390 years if they begin in 2027 and make 1,700 claims a second. */
    private static final long FIRST_EPOCH_OF_PARTITIONS = 1L << 52;

    /** More than a partition uses: with 1,700 claims a second, its epochs grow by 216 in a millisecond. */
    private static final long EPOCHS_PER_MILLISECOND = 1_000;

    /** From this time in 2096 on, epochs follow the clock at a quarter of the pace, so that it lasts until 2142. */
    private static final long SLOWER_FROM_MILLIS = 4_000_000_000_000L;

    /** No clock, however wrong, takes the last of the root's epochs. These last 2,600 years at 1,700 claims a second. */
    private static final long MOST_EPOCHS_OF_CLOCK = FIRST_EPOCH_OF_PARTITIONS - (1L << 47);

    private static final String FEATURE = "GROUP_";

    private Homes() {}

    /** @param partitions the number of partitions, with the root */
    public static int of(ClientId client, int partitions) {
        return last(upTo(client, partitions));
    }

    public static int of(TopicName topic, int partitions) {
        return last(upTo(topic.value(), partitions));
    }

    private static int last(List<Integer> homes) {
        return homes.get(homes.size() - 1);
    }

    /** The homes of a client in a cluster that grows to so many partitions, ascending. */
    public static List<Integer> upTo(ClientId client, int partitions) {
        return ofKey(client.value(), partitions);
    }

    /**
     * The same for a topic, or for all topics of a filter; empty if these differ. The first level with a digit, after the
     * first of all, is likely to name a device. Later levels do not count, so that its wildcards need only one partition.
     */
    public static List<Integer> upTo(String filter, int partitions) {
        if (staysInRoot(filter)) {
            return ofKey(filter, partitions);
        }
        boolean hasDigit = false;
        int first = startOfLocal(filter);
        int firstSlash = filter.indexOf('/', first);
        for (int at = first; at < filter.length(); at++) {
            char c = filter.charAt(at);
            if (c == '+' || c == '#') {
                return List.of();
            } else if (c == '/' && hasDigit) {
                return ofKey(filter.substring(0, at), partitions);
            }
            hasDigit |= at > firstSlash && c >= '0' && c <= '9';
        }
        return ofKey(filter, partitions);
    }

    /** The jump consistent hash of Lamping and Veach, with which a further partition takes an equal share from the others. */
    private static List<Integer> ofKey(String key, int partitions) {
        List<Integer> homes = new ArrayList<>(List.of(ROOT));
        long random = hash(key);
        for (long next = 1; next < partitions && !staysInRoot(key); ) {
            homes.add((int) next);
            random = random * 2862933555777941757L + 1;
            next = 1 + (next << 31) / ((random >>> 33) + 1);
        }
        return homes;
    }

    /** Whether the root keeps all that begins like this, such as shared groups, queues and forwards. */
    public static boolean isOfRoot(String prefix) {
        boolean mayNameAnyClients =
                Tenant.MARK.startsWith(prefix) || (prefix.startsWith(Tenant.MARK) && startOfLocal(prefix) == 0);
        return staysInRoot(prefix) && !mayNameAnyClients;
    }

    private static boolean staysInRoot(String name) {
        return name.startsWith("$", startOfLocal(name));
    }

    /** The index behind the tenant with which a name begins; 0 without one. */
    static int startOfLocal(String name) {
        return name.startsWith(Tenant.MARK) ? name.length() - Tenant.local(name).length() : 0;
    }

    /** A 64-bit FNV-1a hash, mixed like the end of MurmurHash3. Must never change, because all nodes must agree. */
    public static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (byte value : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (value & 0xFF)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return hash ^ (hash >>> 33);
    }

    /** The partition that has given an epoch, and so has its claim. */
    public static int ofEpoch(long epoch) {
        return epoch < FIRST_EPOCH_OF_PARTITIONS ? ROOT : (int) (epoch % MOST_PARTITIONS);
    }

    /** All epochs of a partition are above this one. */
    public static long firstEpoch(int partition) {
        return partition == ROOT ? 0 : FIRST_EPOCH_OF_PARTITIONS;
    }

    /** An epoch above all that a partition has used until a time. A new or restored partition continues there. */
    public static long epochAt(long millis, int partition) {
        long time = Math.min(millis, 2 * SLOWER_FROM_MILLIS);
        long later = Math.max(0, time - SLOWER_FROM_MILLIS);
        long epochs = (time - later) * EPOCHS_PER_MILLISECOND + later * (EPOCHS_PER_MILLISECOND / 4);
        return firstEpoch(partition) + Math.min(epochs, MOST_EPOCHS_OF_CLOCK);
    }

    /** @param last at least {@link #firstEpoch} */
    public static long nextEpoch(long last, int partition) {
        return last + 1 + (partition == ROOT ? 0 : Math.floorMod(partition - last - 1, MOST_PARTITIONS));
    }

    /** A node tells the root with this feature that it has joined a partition. */
    public static String feature(int partition) {
        return FEATURE + partition;
    }

    /** The number of partitions that features name, with the root. */
    public static int partitionsIn(Set<String> features) {
        int partitions = 1;
        while (features.contains(feature(partitions))) {
            partitions++;
        }
        return partitions;
    }
}
