// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.launcher.config.ClusterSecret;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.config.Settings.MetadataChoice;
import org.apache.rocketmq.mqtt.launcher.process.DataFolder;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.client.RatisNetwork;
import org.apache.rocketmq.mqtt.meta.client.lease.UpgradeGuard;
import org.apache.rocketmq.mqtt.meta.clock.ClusterClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The name of a gateway and its metadata, which remain after the process ends. It owns the data folders, so that no
 * other process uses them. The launcher opens and closes it.
 */
record DurableState(
        String nodeName, DataFolder nodeFolder, @Nullable LocalMember member, Metadata metadata, Host host)
        implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DurableState.class);

    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(3);

    /**
     * Returns when the metadata is ready.
     *
     * @param node empty without {@code clusterNodes}
     * @param bind starts to listen for other gateways; returns the address for them, or an empty text without a cluster
     * @throws StartException if a folder cannot be used, or if the metadata does not answer in time
     */
    static DurableState open(
            Settings settings,
            Optional<ClusterNode> node,
            UnaryOperator<String> bind,
            Meters meters,
            Scheduler scheduler,
            ClusterClock clock) {
        Host host = clock.host();
        MetadataChoice choice = settings.metadata();
        DataFolder nodeFolder = DataFolder.open(choice.nodeDirectory());
        LocalMember member = null;
        Metadata metadata = null;
        try {
            String name = choice.nodeName().isEmpty()
                    ? keptName(nodeFolder, node.flatMap(ClusterNode::name), host)
                    : choice.nodeName();
            String peerAddress = bind.apply(name);
            if (choice.isInside()) {
                Launch.step(where(choice));
                member = LocalMember.start(choice.own(), settings.listen(), host);
                metadata = Metadata.embedded(
                        member.member(), choice.own().timing(), name, peerAddress, meters, scheduler, host);
            } else {
                Function<List<String>, Optional<TlsFiles>> tls = tlsOfGroups(choice, node, host);
                metadata = Metadata.remote(
                        group -> new RatisNetwork(tls.apply(group).orElse(null), scheduler, host),
                        choice.groups(),
                        name,
                        peerAddress,
                        choice.own().timing(),
                        meters,
                        scheduler,
                        host);
            }
            if (node.isPresent()) {
                node.get().prepare(metadata, meters);
            }
            demandKeysOfUpgrade(metadata, settings.access().missingForUpgrade());
            metadata.keepTime(clock, meters);
            start(metadata, choice);
            LOG.info("node={} {}", name, metadata.status());
            return new DurableState(name, nodeFolder, member, metadata, host);
        } catch (IOException | InterruptedException | RuntimeException e) {
            release(metadata, member, nodeFolder);
            throw failure(e, choice, metadata != null);
        }
    }

    /** A group that is added to an earlier installation has TLS before the others. */
    private static Function<List<String>, Optional<TlsFiles>> tlsOfGroups(
            MetadataChoice choice, Optional<ClusterNode> node, Host host) throws InterruptedException {
        if (!choice.hasMembersWithSecret()) {
            return group -> node.map(ClusterNode::tls).or(choice::tls);
        }
        Launch.step(where(choice));
        Path folder = choice.nodeDirectory().resolve("meta-tls");
        Set<List<String>> withTls = new HashSet<>();
        try {
            ClusterSecret secret = choice.secret().orElseThrow();
            TlsFiles derived = secret.tls(folder, choice.members());
            for (List<String> members : choice.groups()) {
                if (new MemberSearch(members, derived, host)
                        .await(secret, choice.keepsWayBack(), choice.patience())
                        .isPresent()) {
                    withTls.add(members);
                } else {
                    LOG.warn("members={} have no TLS: {}", members, MemberSearch.REMEDY);
                }
            }
            return group -> withTls.contains(group) ? Optional.of(derived) : Optional.empty();
        } catch (IOException e) {
            throw StartException.folder(folder + ": cannot be written to: " + e, e);
        } catch (GatewayException e) {
            throw e.category() == GatewayException.Category.RETRY
                    ? StartException.unreachable(where(choice) + ": " + e.getMessage(), e)
                    : e;
        }
    }

    private static void demandKeysOfUpgrade(Metadata metadata, List<String> missing) {
        if (!missing.isEmpty()) {
            metadata.beforeJoiningEarlierInstallation(() -> {
                throw new ConfigurationException("this installation began with a release before 3.0.0, which accepted"
                        + " logins that are now refused by default. Set these keys, so that no device is locked out"
                        + " (docs/operation/upgrade.md):\n  " + String.join("\n  ", missing));
            });
        }
    }

    static void start(Metadata metadata, MetadataChoice choice) throws IOException, InterruptedException {
        if (choice.keepsWayBack()) {
            metadata.keepWayBack();
        }
        metadata.onFailure(Launch::broken);
        if (!choice.isInside()) {
            Launch.step(where(choice));
        }
        metadata.start(choice.patience());
    }

    private static StartException failure(Exception e, MetadataChoice choice, boolean isOpen) {
        if (e instanceof IOException fault) {
            return StartException.metadata(choice.own().directory(), fault);
        }
        if (e instanceof UpgradeGuard.TooOldException) {
            return StartException.tooOld(e);
        }
        if (e instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            return StartException.unreachable("interrupted while the metadata started", e);
        }
        return e instanceof GatewayException && isOpen
                ? StartException.unreachable(where(choice) + ": " + e.getMessage(), e)
                : StartException.of((RuntimeException) e); // for example, the data does not fit the configuration
    }

    private static String where(MetadataChoice choice) {
        return choice.isInside()
                ? "metadata in " + choice.own().directory()
                : "metadata group "
                        + choice.groups().stream()
                                .map(members -> String.join(",", members))
                                .collect(Collectors.joining("; "));
    }

    /** The name from the last start. Otherwise that of the node, which is the same with a new disk, or a new unique name. */
    private static String keptName(DataFolder folder, Optional<String> ofNode, Host host) throws IOException {
        Path file = folder.path().resolve("name");
        if (Files.exists(file)) {
            String name = Files.readString(file).strip();
            if (name.isEmpty()) {
                throw StartException.folder(file + ": empty (expected: a name, or no such file)", null);
            }
            return name;
        }
        if (ofNode.isPresent()) {
            return ofNode.get();
        }
        String made = "gateway-" + host.newUuid();
        AtomicFile.write(file, (made + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
        return made;
    }

    /** Tells the metadata that this gateway stops. Otherwise the others would wait until its lease expires. */
    static void leave(Metadata metadata, Host host) {
        try {
            host.await(metadata.whenClosed().acceptEither(metadata.nodes().leave(), left -> {}), LEAVE_LIMIT);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "node={} could not sign off from the metadata: the others wait until its lease expires",
                    metadata.nodes().self(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Fails all requests to the metadata at once, so that a stop does not wait for answers that cannot come. */
    void giveUp() {
        LOG.warn("most members have stopped, so this gateway stores nothing more; wills are published after a restart");
        close(metadata);
    }

    @Override
    public void close() {
        leave(metadata, host);
        release(metadata, member, nodeFolder);
    }

    private static void close(Metadata metadata) {
        try {
            metadata.close();
        } catch (IOException e) {
            LOG.error("the metadata was not closed correctly", e);
        }
    }

    private static void release(@Nullable Metadata metadata, @Nullable LocalMember member, DataFolder nodeFolder) {
        if (metadata != null) {
            close(metadata);
        }
        if (member != null) {
            member.close();
        }
        nodeFolder.close();
    }
}
