// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MemberFeatures;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a gateway out of a partition in which a member or a gateway lacks format 6. This gateway would write what they
 * misread, and its join alone would close the members' folders to their release. The guard only reads.
 *
 * <p>The state machine cannot refuse such a join itself, because the joins in old logs must replay as they did. Used by
 * the thread that starts the node. Each method fails with category RETRY if an answer takes longer than the patience.
 */
public record UpgradeGuard(Transport transport, String node, long leaseMillis, Duration patience, Host host) {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeGuard.class);

    /** The gateway has not joined, because the cluster is too old for a rolling upgrade. */
    public static final class TooOldException extends RuntimeException {

        private TooOldException(String who) {
            super(who + ", so this gateway does not join. Either go back on this host, upgrade all hosts to 2.2.0, and"
                    + " remove compatibleWith there; or stop all gateways and members, and start the new release on all"
                    + " hosts (docs/operation/upgrade.md)");
        }
    }

    /**
     * Waits until the gateway may join, and returns the newest format that it may offer.
     *
     * @throws TooOldException if waiting does not help
     */
    public int await() throws InterruptedException {
        // First, because an old leader cannot read the other questions.
        if (MemberFeatures.formatIn(ask(MemberFeatures.QUERY)) < DataFormat.WITH_FORMAT_6) {
            throw new TooOldException("the leader of the metadata is older than 2.2.0");
        }
        ClusterState cluster = cluster();
        if (uses(cluster, DataFormat.NEWEST)) {
            return DataFormat.NEWEST;
        }
        MemberFormats members = answer(transport::formats);
        List<String> older = members.before(DataFormat.WITH_FORMAT_6);
        if (!older.isEmpty()) {
            throw new TooOldException("the members " + older + " are older than 2.2.0");
        }
        awaitEndOfOlderGateways(cluster);
        // A silent member of a cluster that 2.2.0 has used may still have that release.
        boolean isInDoubt =
                uses(cluster, DataFormat.WITH_FORMAT_6) && !members.silent().isEmpty();
        return isInDoubt || !members.before(DataFormat.NEWEST).isEmpty() ? DataFormat.WITH_FORMAT_6 : DataFormat.NEWEST;
    }

    /**
     * Whether the first gateway of the installation lacked format 7. The present format cannot tell: in a rolling
     * upgrade, the cluster changes to format 7 before its last gateway starts with this release.
     * See {@code UpgradeTest#anInstallationOfAnEarlierReleaseStaysOneAfterTheUpgrade}.
     */
    public boolean beganWithEarlierFormat() throws InterruptedException {
        // The first join writes both. In the other order, a join between the two questions would look like an old one.
        return cluster().revision() > 0
                && ((Answer.BookmarkValues) ask(new Query.LoadBookmarks(DataFormat.FIRST_FORMAT)))
                        .values()
                        .isEmpty();
    }

    /**
     * After a full stop, the metadata still has the leases of gateways that were killed. The join itself replaces the
     * lease of this node's former run.
     */
    private void awaitEndOfOlderGateways(ClusterState first) throws InterruptedException {
        long deadline = host.nanos() + TimeUnit.MILLISECONDS.toNanos(NodeNameClaim.longestLeaseMillis(leaseMillis));
        ClusterState cluster = first;
        if (hasOlderGateways(cluster)) {
            LOG.info("waiting until the leases of an older release end: gateways={}", othersIn(cluster));
        }
        while (hasOlderGateways(cluster)) {
            if (host.nanos() - deadline > 0) {
                throw olderGateways(cluster);
            }
            host.sleep(NodeNameClaim.PAUSE);
            cluster = cluster();
        }
    }

    /**
     * To be called after the join. An older gateway may have joined since {@link #await}. If it has not, the metadata
     * refuses it from now on.
     */
    public void confirm() throws InterruptedException {
        ClusterState cluster = cluster();
        if (hasOlderGateways(cluster)) {
            throw olderGateways(cluster);
        }
    }

    private TooOldException olderGateways(ClusterState cluster) {
        return new TooOldException("one of the running gateways " + othersIn(cluster)
                + " is older than 2.2.0, or still writes an older format");
    }

    private boolean hasOlderGateways(ClusterState cluster) {
        return !uses(cluster, DataFormat.WITH_FORMAT_6) && !othersIn(cluster).isEmpty();
    }

    private List<String> othersIn(ClusterState cluster) {
        return cluster.nodes().stream()
                .map(Nodes.Node::name)
                .filter(name -> !name.equals(node))
                .toList();
    }

    private static boolean uses(ClusterState cluster, int format) {
        return DataFormat.neededFor(cluster.features()) >= format;
    }

    private ClusterState cluster() throws InterruptedException {
        Answer delta = ask(Query.RouteChanges.CLUSTER_STATE);
        return Objects.requireNonNull(((Answer.RouteDelta) delta).clusterState());
    }

    private Answer ask(Query query) throws InterruptedException {
        return answer(() -> transport.ask(query));
    }

    /**
     * A single request gives up after seconds, but after an outage, the members may start later than their gateways.
     * See {@code UpgradeTest#waitsForMembersThatStartLater}.
     */
    private <T> T answer(Supplier<CompletionStage<T>> request) throws InterruptedException {
        long deadline = host.nanos() + patience.toNanos();
        while (true) {
            try {
                return NodeNameClaim.await(request.get(), patience, host);
            } catch (GatewayException e) {
                if (e.category() != GatewayException.Category.RETRY || host.nanos() - deadline >= 0) {
                    throw e;
                }
                LOG.debug("asking the metadata again", e);
                host.sleep(NodeNameClaim.PAUSE);
            }
        }
    }
}
