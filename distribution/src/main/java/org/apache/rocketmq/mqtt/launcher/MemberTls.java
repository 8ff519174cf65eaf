// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.launcher.config.ClusterSecret;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a separate member without {@code metaTls} uses the TLS of {@code clusterSecret}. It owns the file
 * {@link MemberFiles#LINKS}. Any thread may read the choice, and one thread at a time changes it.
 *
 * <p>A port has TLS or not, and a running gateway keeps what it found at its start. So a group of an earlier release
 * changes only after its members were stopped while no gateway ran. The members can see that differently. Then TLS wins
 * if it has a leader, and otherwise all stay without it.
 */
final class MemberTls {

    private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);

    private enum Stage {
        /** The folder has never had a group without TLS. The member may still have to join such a group. */
        NEW,
        /** The group has no TLS. */
        PLAIN,
        /** The group had no TLS, and the member was stopped after the upgrade while no gateway ran. */
        STOPPED,
        /** The group has worked with TLS, and the member never goes back. */
        TLS
    }

    private final MetaSettings settings;
    private final Optional<ClusterSecret> secret;
    private final Path file;
    private final @Nullable TlsFiles derived;
    private final PartitionSurvey plain;
    private final @Nullable PartitionSurvey overTls;
    private final LogThrottle unproven;
    private volatile Stage stage;
    private boolean hasBeenReady;

    /** The caller holds the lock of the folder. */
    MemberTls(MetaSettings settings, Optional<ClusterSecret> secret, Host host) throws IOException {
        List<String> others = settings.members().stream()
                .filter(member -> !member.equals(settings.self()))
                .toList();
        this.settings = settings;
        this.secret = secret;
        this.unproven = new LogThrottle(host::nanos);
        this.file = settings.directory().resolve(MemberFiles.LINKS);
        this.stage = read(settings.directory());
        this.derived =
                secret.isEmpty() ? null : secret.get().tls(settings.directory().resolve("tls"), settings.members());
        this.plain = new PartitionSurvey(others, null, host);
        this.overTls = derived == null ? null : new PartitionSurvey(others, derived, host);
    }

    private static Stage read(Path directory) throws IOException {
        Path file = directory.resolve(MemberFiles.LINKS);
        if (!Files.exists(file)) {
            boolean isEarlier =
                    MemberFiles.hasMetadata(directory) && MemberFiles.formatIn(directory) < DataFormat.NEWEST;
            return isEarlier ? Stage.PLAIN : Stage.NEW;
        }
        String text = Files.readString(file).strip();
        return Arrays.stream(Stage.values())
                .filter(each -> each.name().equals(text))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        file + ": " + text + " (expected: one of " + Arrays.toString(Stage.values()) + ")"));
    }

    /**
     * Chooses at the start, and blocks while it asks the other members.
     *
     * @throws ConfigurationException if the member needs the secret
     */
    MetaSettings choose() throws IOException {
        if (stage != Stage.TLS && othersDiffer()) {
            return change();
        }
        if (stage == Stage.STOPPED && derived == null) {
            return change(); // a site that has not added the secret yet must still come back after a reboot
        }
        if (stage != Stage.PLAIN && derived == null) {
            throw new ConfigurationException("clusterSecret: not set (expected: the secret of the gateways, from which"
                    + " the TLS of this member derives; or metaTls=true). " + ClusterSecret.LINE_TO_ADD);
        }
        save(stage);
        return current();
    }

    /** Whether the member may still have to follow the others. */
    boolean isOpen() {
        return stage != Stage.TLS;
    }

    boolean isPlain() {
        return stage == Stage.PLAIN;
    }

    /** Whether the member must {@link #change} to meet its group. Blocks while it asks the other members. */
    boolean othersDiffer() {
        if (stage == Stage.PLAIN) {
            return overTls != null && !plain.run().hasLeader() && overTls.run().hasLeader();
        }
        PartitionSurvey.Result withoutTls = plain.run();
        return withoutTls.hasAnswer()
                && (overTls == null || !overTls.run().hasLeader())
                && (stage == Stage.STOPPED || isProven(withoutTls));
    }

    /**
     * A new member must not follow a stranger, because it would then vouch for the missing TLS itself. Without the
     * secret, it cannot do that. See {@code MemberTlsTest#newMemberDoesNotFollowAHostWithoutTheSecret}.
     */
    private boolean isProven(PartitionSurvey.Result withoutTls) {
        boolean isProven =
                secret.isEmpty() || plain.provesSecret(withoutTls, secret.get().own());
        if (!isProven && unproven.isDue()) {
            LOG.warn(
                    "members={} answer without TLS, and do not prove that they have this clusterSecret, so this member"
                            + " waits (expected: one of them with 3.0.0 and that secret; or this one without a secret)",
                    withoutTls.partitions().keySet());
        }
        return isProven;
    }

    /** Empty if the member has TLS. */
    List<String> secretsToProve() {
        return isPlain() ? secret.map(ClusterSecret::accepted).orElse(List.of()) : List.of();
    }

    /** Returns the settings for a new start of the member. */
    MetaSettings change() throws IOException {
        save(stage == Stage.PLAIN ? Stage.STOPPED : Stage.PLAIN);
        return current();
    }

    private MetaSettings current() {
        return settings.withTls(stage == Stage.PLAIN ? null : derived);
    }

    /** Notes that the member has caught up with a leader. */
    void ready() throws IOException {
        hasBeenReady = true;
        if (stage == Stage.NEW || stage == Stage.STOPPED) {
            save(Stage.TLS);
        }
    }

    /** Notes a full stop. A member that has not caught up since its start may not know the gateways that run. */
    void stops(MetaMember member) throws IOException {
        if (stage != Stage.PLAIN || !hasBeenReady) {
            return;
        }
        ClusterState cluster = Objects.requireNonNull(
                ((Answer.RouteDelta) member.ask(Query.RouteChanges.CLUSTER_STATE)).clusterState());
        if (cluster.nodes().isEmpty() && DataFormat.neededFor(cluster.features()) >= DataFormat.NEWEST) {
            save(Stage.STOPPED);
        }
    }

    private void save(Stage next) throws IOException {
        AtomicFile.write(file, (next.name() + "\n").getBytes(StandardCharsets.UTF_8));
        stage = next;
    }
}
