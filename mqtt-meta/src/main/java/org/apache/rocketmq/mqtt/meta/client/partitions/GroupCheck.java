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
import org.apache.rocketmq.mqtt.meta.command.GroupMarks;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/**
 * Checks before a node joins that each address list names the group which the cluster knows under that number. A wrong or
 * emptied group would look as if its clients had no sessions. Used once, by the thread that starts the node.
 */
public record GroupCheck(Groups groups, Duration patience, Host host) {

    private static final long CLUSTERS = 1L << 48;

    /**
     * @param marks by the number of the group, and read in this order
     * @param inUse the most groups that one of them knows; after a restore they can differ
     */
    public record Found(List<GroupMarks> marks, int inUse) {}

    /** Fails with category FATAL if a group is wrong, RETRY if it does not answer. */
    public Found run() throws InterruptedException {
        GroupMarks ofRoot = marksOf(groups.root(), host.secrets().nextLong(1, CLUSTERS) * Homes.MOST_GROUPS);
        long cluster = ofRoot.get(GroupMarks.ID);
        if (cluster % Homes.MOST_GROUPS != Homes.ROOT) {
            throw new GatewayException(
                    Category.FATAL,
                    "metaAddr: members of group " + cluster % Homes.MOST_GROUPS + " (expected: of the root group)");
        }
        List<GroupMarks> all = new ArrayList<>(List.of(ofRoot));
        int inUse = groupsKnownTo(groups.root());
        for (GroupClient group : groups.all().subList(1, groups.size())) {
            long expected = cluster + group.number();
            Answer.StatusCounts counts =
                    (Answer.StatusCounts) await(group.meta().ask(new Query.Status()));
            boolean isEmpty = counts.sessions() + counts.retained() + counts.nodes() == 0;
            GroupMarks marks = marksOf(group, isEmpty && group.number() >= inUse ? expected : GroupMarks.NONE);
            long id = marks.get(GroupMarks.ID);
            if (id != expected) {
                throw new GatewayException(
                        Category.FATAL, "metaGroups: group " + group.number() + " " + describe(id, cluster, isEmpty));
            }
            all.add(marks);
            inUse = Math.max(inUse, groupsKnownTo(group));
        }
        return new Found(all, inUse);
    }

    private int groupsKnownTo(GroupClient group) throws InterruptedException {
        Outcome outcome = await(group.meta().done(new Command.Divide(group.number(), 1, false, 0)));
        return ((Result.Divided) outcome.result()).groups();
    }

    private static String describe(long id, long cluster, boolean isEmpty) {
        if (id < 0 && isEmpty) {
            return "is empty, but the cluster has used it (expected: its members, or a backup of one)";
        }
        return id >= cluster && id < cluster + Homes.MOST_GROUPS
                ? "has the members of group " + (id - cluster) + " (expected: the same order at all gateways)"
                : "has the metadata of another cluster (expected: members with empty folders)";
    }

    /**
     * The command comes first, because a group notes a restore with its next entry.
     *
     * @param ifNone is stored if the group has no id; negative if it must have one
     */
    private GroupMarks marksOf(GroupClient group, long ifNone) throws InterruptedException {
        Outcome unused = await(group.meta()
                .done(new Command.SaveBookmarksIf(
                        Map.of(GroupMarks.ID, GroupMarks.NONE), Map.of(GroupMarks.ID, ifNone))));
        return new GroupMarks(
                ((Answer.BookmarkValues) await(group.meta().ask(new Query.LoadBookmarks(GroupMarks.ID)))).values());
    }

    private <T> T await(CompletionStage<T> stage) throws InterruptedException {
        return NodeNameClaim.await(stage, patience, host);
    }
}
