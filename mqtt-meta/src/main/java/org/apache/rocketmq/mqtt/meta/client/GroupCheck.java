// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/**
 * Checks before a node joins that each address list names the group which the cluster knows under that number. A wrong or
 * emptied group would look as if its clients had no sessions. Used once, by the thread that starts the node.
 */
record GroupCheck(Groups groups, Duration patience, Host host) {

    /** This bookmark has a random number for the cluster, plus the number of the group. */
    private static final String ID = "meta-group";

    private static final long CLUSTERS = 1L << 48;

    /** Fails with category FATAL if a group is wrong, RETRY if it does not answer. */
    void run() throws InterruptedException {
        if (groups.size() == 1) {
            return;
        }
        long cluster = idOf(groups.root(), host.secrets().nextLong(1, CLUSTERS) * Homes.MOST_GROUPS);
        if (cluster % Homes.MOST_GROUPS != Homes.ROOT) {
            throw new GatewayException(
                    Category.FATAL,
                    "metaAddr: members of group " + cluster % Homes.MOST_GROUPS + " (expected: of the root group)");
        }
        int inUse = ((Result.Divided) await(groups.root().meta().done(new Command.Divide(Homes.ROOT, 1, false, 0)))
                        .result())
                .groups();
        for (GroupClient group : groups.all().subList(1, groups.size())) {
            long expected = cluster + group.number();
            Answer.StatusCounts counts =
                    (Answer.StatusCounts) await(group.meta().ask(new Query.Status()));
            boolean isEmpty = counts.sessions() + counts.retained() + counts.nodes() == 0;
            long id = idOf(group, isEmpty && group.number() >= inUse ? expected : -1);
            if (id != expected) {
                throw new GatewayException(
                        Category.FATAL, "metaGroups: group " + group.number() + " " + describe(id, cluster, isEmpty));
            }
        }
    }

    private static String describe(long id, long cluster, boolean isEmpty) {
        if (id < 0 && isEmpty) {
            return "is empty, but the cluster has used it (expected: its members, or a backup of one)";
        }
        return id >= cluster && id < cluster + Homes.MOST_GROUPS
                ? "has the members of group " + (id - cluster) + " (expected: the same order at all gateways)"
                : "has the metadata of another cluster (expected: members with empty folders)";
    }

    /** @param ifNone is stored if the group has no id; negative if it must have one */
    private long idOf(GroupClient group, long ifNone) throws InterruptedException {
        Outcome unused = await(group.meta().done(new Command.SaveBookmarksIf(Map.of(ID, -1L), Map.of(ID, ifNone))));
        return ((Answer.BookmarkValues) await(group.meta().ask(new Query.LoadBookmarks(ID))))
                .values()
                .getOrDefault(ID, -1L);
    }

    private <T> T await(CompletionStage<T> stage) throws InterruptedException {
        return NodeNameClaim.await(stage, patience, host);
    }
}
