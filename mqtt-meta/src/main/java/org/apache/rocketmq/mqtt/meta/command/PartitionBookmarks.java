// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.Map;

/** The bookmarks by which a gateway tells whether the partitions of the metadata fit together. See ADR 046. */
public record PartitionBookmarks(Map<String, Long> values) {

    /** A random number for the cluster, plus the number of the partition. The other names begin with this one. */
    public static final String ID = "meta-group";

    /** A number that differs after each restore. */
    public static final String RESTORED_AT = ID + "/restored-at";

    /** Exists from a restore until the partition agrees with the others. */
    public static final String REPAIR = ID + "/repair";

    /** A value of {@link #REPAIR}: the partition may lack copies that it has confirmed, and takes no further ones. */
    public static final long UNCHECKED = 0;

    /** The other value: the partition may have rows that have left it. */
    public static final long COMPLETE = 1;

    /** The number of copies that the partition has confirmed. */
    public static final String COPIES = ID + "/copies";

    public static final long NONE = -1;

    /** The refusal of {@link Command.JoinGroup}. */
    public static final Result.Refused REPLACED = new Result.Refused(
            "a group of the metadata was restored or replaced (expected: a restart of this gateway)");

    /** The last of a home's {@link #COPIES} for which this partition has deleted its own row. */
    public static String handedTo(int home) {
        return ID + "/handed-to/" + home;
    }

    public long get(String name) {
        return values.getOrDefault(name, NONE);
    }
}
