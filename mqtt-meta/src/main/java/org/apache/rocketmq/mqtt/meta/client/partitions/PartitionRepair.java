// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeNameClaim;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.PartitionBookmarks;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the partitions agree after one or more of them were restored, before a node joins. Their states are from different
 * moments, so a row that has moved in between is in two partitions or in none. The later partition wins in the first case, and the
 * second is refused. Each node that starts does this until one has finished. Used once, by the thread that starts the node.
 */
public record PartitionRepair(
        Partitions partitions,
        PartitionCheck.Found found,
        PartitionsInUse inUse,
        RetainedOfPartitions retained,
        Duration patience) {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionRepair.class);

    /** Fails with category FATAL if the partitions do not fit together, RETRY if one does not answer. */
    public void run() throws InterruptedException {
        boolean isRestored = found.bookmarks().stream()
                .anyMatch(bookmarks -> bookmarks.get(PartitionBookmarks.REPAIR) != PartitionBookmarks.NONE);
        if (isRestored && found.inUse() > partitions.size()) {
            throw new GatewayException(
                    Category.FATAL,
                    "metaGroups: " + (partitions.size() - 1) + " groups (expected: the " + (found.inUse() - 1)
                            + " that the cluster uses)");
        }
        for (int home = 1; home < partitions.size(); home++) {
            checkCopies(home, isRestored);
        }
        if (!isRestored) {
            return;
        }
        LOG.info(
                "groups of the metadata were restored: looking for sessions and retained messages that two of them have");
        advance(PartitionBookmarks.UNCHECKED, PartitionBookmarks.COMPLETE);
        var _ = await(inUse.use(found.inUse()));
        for (int earlier = found.inUse() - 2;
                earlier >= 0;
                earlier--) { // a home keeps the first copy, so the newest leads
            moveRetained(earlier, false);
            moveRetained(earlier, true);
            discardSessions(earlier);
        }
        advance(PartitionBookmarks.COMPLETE, PartitionBookmarks.NONE);
    }

    private void checkCopies(int home, boolean isRestored) throws InterruptedException {
        long copies = bookmarksOf(home).get(PartitionBookmarks.COPIES);
        long handed = copies;
        for (int earlier = 0; earlier < home; earlier++) {
            handed = Math.max(handed, bookmarksOf(earlier).get(PartitionBookmarks.handedTo(home)));
            if (isRestored && handed > Math.max(0, copies)) {
                String name = earlier == Homes.ROOT ? "the root" : "group " + earlier;
                throw new GatewayException(
                        Category.FATAL,
                        "metaGroups: group " + home + " lacks sessions or retained messages that " + name
                                + " has moved there (expected: a later backup of group " + home + ", or a backup of "
                                + name + " from before that of group " + home + ")");
            }
        }
        if (handed > Math.max(0, copies)) {
            // A reset of its members has lost them for good. Later backups must not be refused for that.
            LOG.warn("group={} of the metadata has lost sessions or retained messages that had moved there", home);
            saveIf(home, Map.of(PartitionBookmarks.COPIES, copies), Map.of(PartitionBookmarks.COPIES, handed));
        }
    }

    private void advance(long from, long to) throws InterruptedException {
        for (int partition = 0; partition < partitions.size(); partition++) {
            long restoredAt = bookmarksOf(partition).get(PartitionBookmarks.RESTORED_AT);
            saveIf(
                    partition,
                    new TreeMap<>(Map.of(PartitionBookmarks.RESTORED_AT, restoredAt, PartitionBookmarks.REPAIR, from)),
                    Map.of(PartitionBookmarks.REPAIR, to));
        }
    }

    private void moveRetained(int earlier, boolean ofRemovals) throws InterruptedException {
        Optional<String> next = Optional.empty();
        do {
            Query page = new Query.ListLeavingRetained(ofRemovals, next.orElse(null));
            next = await(retained.move(earlier, page, inUse.count()));
        } while (next.isPresent());
    }

    private void discardSessions(int earlier) throws InterruptedException {
        String next = null;
        do {
            Answer.ClientPage page = (Answer.ClientPage) await(metaOf(earlier).ask(new Query.ListLeaving(next)));
            Object _ = await(Stages.all(page.clients().stream()
                    .map(client -> discardIfOlder(earlier, client.id()))
                    .toList()));
            next = page.next();
        } while (next != null);
    }

    private CompletionStage<Void> discardIfOlder(int earlier, ClientId client) {
        List<Integer> later = Homes.upTo(client, inUse.count()).stream()
                .filter(partition -> partition > earlier)
                .toList();
        if (later.isEmpty()) {
            return Stages.failed(Category.RETRY, "the cluster has got further metaGroups meanwhile");
        }
        int home = later.get(later.size() - 1);
        return metaOf(home)
                .done(new Command.LocateSession(client), Category.RETRY)
                .thenCompose(located -> located.result() instanceof Result.Done
                        ? discard(earlier, client, home, Long.MAX_VALUE)
                        : Stages.all(later.stream()
                                .map(partition -> discardIfIn(earlier, client, partition))
                                .toList()));
    }

    private CompletionStage<Void> discardIfIn(int earlier, ClientId client, int later) {
        return metaOf(later).ask(new Query.FindClient(client, true)).thenCompose(answer -> {
            Answer.Client other = ((Answer.FoundClient) answer).client();
            return other == null
                    ? CompletableFuture.completedStage(null)
                    : discard(earlier, client, later, other.epoch());
        });
    }

    private CompletionStage<Void> discard(int earlier, ClientId client, int later, long epoch) {
        Result.Copied copy =
                new Result.Copied(later, Math.max(0, bookmarksOf(later).get(PartitionBookmarks.COPIES)));
        return metaOf(earlier)
                .done(new Command.DiscardSession(client, epoch, copy), Category.RETRY)
                .thenApply(outcome -> null);
    }

    private void saveIf(int partition, Map<String, Long> expected, Map<String, Long> next) throws InterruptedException {
        var _ = await(metaOf(partition).done(new Command.SaveBookmarksIf(expected, next), Category.RETRY));
    }

    private PartitionBookmarks bookmarksOf(int partition) {
        return found.bookmarks().get(partition);
    }

    private MetaOperations metaOf(int partition) {
        return partitions.get(partition).meta();
    }

    private <T> T await(CompletionStage<T> stage) throws InterruptedException {
        return NodeNameClaim.await(stage, patience, partitions.root().meta().host());
    }
}
