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
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.GroupMarks;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the groups agree after one or more of them were restored, before a node joins. Their states are from different
 * moments, so a row that has moved in between is in two groups or in none. The later group wins in the first case, and the
 * second is refused. Each node that starts does this until one has finished. Used once, by the thread that starts the node.
 */
public record GroupRepair(
        Groups groups, GroupCheck.Found found, GroupsInUse inUse, RetainedOfGroups retained, Duration patience) {

    private static final Logger LOG = LoggerFactory.getLogger(GroupRepair.class);

    /** Fails with category FATAL if the groups do not fit together, RETRY if one does not answer. */
    public void run() throws InterruptedException {
        boolean isRestored = found.marks().stream().anyMatch(marks -> marks.get(GroupMarks.REPAIR) != GroupMarks.NONE);
        if (isRestored && found.inUse() > groups.size()) {
            throw new GatewayException(
                    Category.FATAL,
                    "metaGroups: " + (groups.size() - 1) + " groups (expected: the " + (found.inUse() - 1)
                            + " that the cluster uses)");
        }
        for (int home = 1; home < groups.size(); home++) {
            checkCopies(home, isRestored);
        }
        if (!isRestored) {
            return;
        }
        LOG.info(
                "groups of the metadata were restored: looking for sessions and retained messages that two of them have");
        advance(GroupMarks.UNCHECKED, GroupMarks.COMPLETE);
        Object unused = await(inUse.use(found.inUse()));
        for (int earlier = found.inUse() - 2;
                earlier >= 0;
                earlier--) { // a home keeps the first copy, so the newest leads
            moveRetained(earlier, false);
            moveRetained(earlier, true);
            discardSessions(earlier);
        }
        advance(GroupMarks.COMPLETE, GroupMarks.NONE);
    }

    private void checkCopies(int home, boolean isRestored) throws InterruptedException {
        long copies = marksOf(home).get(GroupMarks.COPIES);
        long handed = copies;
        for (int earlier = 0; earlier < home; earlier++) {
            handed = Math.max(handed, marksOf(earlier).get(GroupMarks.handedTo(home)));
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
            saveIf(home, Map.of(GroupMarks.COPIES, copies), Map.of(GroupMarks.COPIES, handed));
        }
    }

    private void advance(long from, long to) throws InterruptedException {
        for (int group = 0; group < groups.size(); group++) {
            long restoredAt = marksOf(group).get(GroupMarks.RESTORED_AT);
            saveIf(
                    group,
                    new TreeMap<>(Map.of(GroupMarks.RESTORED_AT, restoredAt, GroupMarks.REPAIR, from)),
                    Map.of(GroupMarks.REPAIR, to));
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
            Object unused = await(Stages.all(page.clients().stream()
                    .map(client -> discardIfOlder(earlier, client.id()))
                    .toList()));
            next = page.next();
        } while (next != null);
    }

    private CompletionStage<Void> discardIfOlder(int earlier, ClientId client) {
        List<Integer> later = Homes.upTo(client, inUse.count()).stream()
                .filter(group -> group > earlier)
                .toList();
        if (later.isEmpty()) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.RETRY, "the cluster has got further metaGroups meanwhile"));
        }
        int home = later.get(later.size() - 1);
        return metaOf(home)
                .done(new Command.LocateSession(client), Category.RETRY)
                .thenCompose(located -> located.result() instanceof Result.Done
                        ? discard(earlier, client, home, Long.MAX_VALUE)
                        : Stages.all(later.stream()
                                .map(group -> discardIfIn(earlier, client, group))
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
        Result.Copied copy = new Result.Copied(later, Math.max(0, marksOf(later).get(GroupMarks.COPIES)));
        return metaOf(earlier)
                .done(new Command.DiscardSession(client, epoch, copy), Category.RETRY)
                .thenApply(outcome -> null);
    }

    private void saveIf(int group, Map<String, Long> expected, Map<String, Long> next) throws InterruptedException {
        Outcome unused = await(metaOf(group).done(new Command.SaveBookmarksIf(expected, next), Category.RETRY));
    }

    private GroupMarks marksOf(int group) {
        return found.marks().get(group);
    }

    private MetaOperations metaOf(int group) {
        return groups.get(group).meta();
    }

    private <T> T await(CompletionStage<T> stage) throws InterruptedException {
        return NodeNameClaim.await(stage, patience, groups.root().meta().host());
    }
}
