// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeNameClaim;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.PartitionBookmarks;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/**
 * Checks before a node joins that each address list names the partition which the cluster knows under that number. A wrong or
 * emptied partition would look as if its clients had no sessions. Used once, by the thread that starts the node.
 */
public record PartitionCheck(Partitions partitions, Duration patience, Host host) {

    private static final long CLUSTERS = 1L << 48;

    /**
     * @param bookmarks by the number of the partition, and read in this order
     * @param inUse the most partitions that one of them knows; after a restore they can differ
     */
    public record Found(List<PartitionBookmarks> bookmarks, int inUse) {}

    /** Fails with category FATAL if a partition is wrong, RETRY if it does not answer. */
    public Found run() throws InterruptedException {
        PartitionBookmarks ofRoot =
                bookmarksOf(partitions.root(), host.secrets().nextLong(1, CLUSTERS) * Homes.MOST_PARTITIONS);
        long cluster = ofRoot.get(PartitionBookmarks.ID);
        if (cluster % Homes.MOST_PARTITIONS != Homes.ROOT) {
            throw new GatewayException(
                    Category.FATAL,
                    "metaAddr: members of group " + cluster % Homes.MOST_PARTITIONS + " (expected: of the root group)");
        }
        List<PartitionBookmarks> all = new ArrayList<>(List.of(ofRoot));
        int inUse = partitionsKnownTo(partitions.root());
        for (PartitionClient partition : partitions.all().subList(1, partitions.size())) {
            long expected = cluster + partition.number();
            Answer.StatusCounts counts =
                    (Answer.StatusCounts) await(partition.meta().ask(new Query.Status()));
            boolean isEmpty = counts.sessions() + counts.retained() + counts.nodes() == 0;
            PartitionBookmarks bookmarks =
                    bookmarksOf(partition, isEmpty && partition.number() >= inUse ? expected : PartitionBookmarks.NONE);
            long id = bookmarks.get(PartitionBookmarks.ID);
            if (id != expected) {
                throw new GatewayException(
                        Category.FATAL,
                        "metaGroups: group " + partition.number() + " " + describe(id, cluster, isEmpty));
            }
            all.add(bookmarks);
            inUse = Math.max(inUse, partitionsKnownTo(partition));
        }
        return new Found(all, inUse);
    }

    private int partitionsKnownTo(PartitionClient partition) throws InterruptedException {
        Outcome outcome = await(partition.meta().done(new Command.Divide(partition.number(), 1, false, 0)));
        return ((Result.Divided) outcome.result()).groups();
    }

    private static String describe(long id, long cluster, boolean isEmpty) {
        if (id < 0 && isEmpty) {
            return "is empty, but the cluster has used it (expected: its members, or a backup of one)";
        }
        return id >= cluster && id < cluster + Homes.MOST_PARTITIONS
                ? "has the members of group " + (id - cluster) + " (expected: the same order at all gateways)"
                : "has the metadata of another cluster (expected: members with empty folders)";
    }

    /**
     * The command comes first, because a partition notes a restore with its next entry.
     *
     * @param ifNone is stored if the partition has no id; negative if it must have one
     */
    private PartitionBookmarks bookmarksOf(PartitionClient partition, long ifNone) throws InterruptedException {
        var _ = await(partition
                .meta()
                .done(new Command.SaveBookmarksIf(
                        Map.of(PartitionBookmarks.ID, PartitionBookmarks.NONE),
                        Map.of(PartitionBookmarks.ID, ifNone))));
        return new PartitionBookmarks(
                ((Answer.BookmarkValues) await(partition.meta().ask(new Query.LoadBookmarks(PartitionBookmarks.ID))))
                        .values());
    }

    private <T> T await(CompletionStage<T> stage) throws InterruptedException {
        return NodeNameClaim.await(stage, patience, host);
    }
}
