// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.launcher.config.ClusterSecret;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.PartitionSettings;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;

/**
 * Finds out whether a group of separate members uses the TLS of {@code clusterSecret}. A group that began with an
 * earlier release has no TLS until its first full stop after the upgrade. The calls block for seconds.
 */
public final class MemberSearch {

    /** What an operator does about a group without TLS. */
    public static final String REMEDY =
            "give each member the clusterSecret of the gateways: without it, they start only with compatibleWith=6."
                    + " When the upgrade is finished,"
                    + " stop all gateways, then all members, and start them again: docs/operation/cluster.md";

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final List<String> members;
    private final TlsFiles derived;
    private final PartitionSurvey overTls;
    private final PartitionSurvey plain;
    private final Host host;

    /** @param derived the files that derive from {@code clusterSecret} */
    public MemberSearch(List<String> members, TlsFiles derived, Host host) {
        this.members = members;
        this.derived = derived;
        this.overTls = new PartitionSurvey(members, derived, host);
        this.plain = new PartitionSurvey(members, null, host);
        this.host = host;
    }

    /**
     * The files with which a command reaches a group of nodes or separate members. Empty if the group has no TLS.
     *
     * @param folder gets the files that derive from the secret
     */
    public static Optional<TlsFiles> tlsOfCommand(PartitionSettings partition, Path folder, Host host)
            throws IOException {
        if (partition.nodes().isPresent()) {
            return Optional.of(partition.nodes().get().tls(folder, partition.tls()));
        }
        if (partition.tls().isPresent() || partition.secret().isEmpty()) {
            return partition.tls();
        }
        TlsFiles derived = partition.secret().get().tls(folder, partition.members());
        return new MemberSearch(partition.members(), derived, host).ask();
    }

    /**
     * Asks once, for a command. Empty if the group has no TLS.
     *
     * @throws ConfigurationException if the members that answer have another secret
     */
    public Optional<TlsFiles> ask() {
        PartitionSurvey.Result found = overTls.run();
        if (found.hasAnswer()) {
            return Optional.of(derived);
        }
        if (!found.untrusted().isEmpty()) {
            throw new ConfigurationException(refusal(found));
        }
        return plain.run().hasAnswer() ? Optional.empty() : Optional.of(derived);
    }

    /**
     * Waits for a leader, for a gateway. A single member may still follow the others, but the leader has a majority.
     * Empty if the group has no TLS.
     *
     * @param keepsWayBack whether the members may be of 2.2.0, which cannot prove that they have the secret
     * @throws ConfigurationException if all members have another secret
     * @throws GatewayException of category RETRY if there is no leader in time
     */
    public Optional<TlsFiles> await(ClusterSecret secret, boolean keepsWayBack, Duration patience)
            throws InterruptedException {
        long deadline = host.nanos() + patience.toNanos();
        while (true) {
            PartitionSurvey.Result found = overTls.run();
            if (found.hasLeader()) {
                return Optional.of(derived);
            }
            if (found.untrusted().size() == members.size()) {
                throw new ConfigurationException(refusal(found));
            }
            PartitionSurvey.Result withoutTls = plain.run();
            if (withoutTls.hasLeader() && (keepsWayBack || plain.provesSecret(withoutTls, secret.own()))) {
                return Optional.empty();
            }
            if (host.nanos() - deadline >= 0) {
                throw new GatewayException(
                        Category.RETRY,
                        withoutTls.hasLeader()
                                ? "the members answer without TLS, and do not prove that they have this clusterSecret"
                                        + " (expected: members of 3.0.0 with the clusterSecret of the gateways,"
                                        + " each listed by its selfAddress; or"
                                        + " compatibleWith=6 during the upgrade)"
                                : "no leader in " + patience.toMillis() + " ms: " + why(found));
            }
            host.sleep(PAUSE);
        }
    }

    private static String why(PartitionSurvey.Result found) {
        if (!found.untrusted().isEmpty()) {
            return refusal(found);
        }
        return found.silent().isEmpty() ? "see meta.sh status" : PartitionSurvey.noAnswerFrom(found.silent());
    }

    private static String refusal(PartitionSurvey.Result found) {
        return "clusterSecret: does not fit the certificate of " + String.join(",", found.untrusted())
                + " (expected: the same clusterSecret and metaTls for all gateways and members, and each member"
                + " listed by its selfAddress)";
    }
}
