// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.ds.broker.OpenTopics;
import org.apache.rocketmq.mqtt.launcher.config.PartitionSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings.MetadataChoice;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MemberCopy;
import org.apache.rocketmq.mqtt.meta.member.MemberFeatures;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.springframework.util.FileSystemUtils;

/**
 * What the metadata of an installation tells about its upgrade.
 *
 * @param format the {@link DataFormat} that all its gateways use
 * @param wasNewForTopics whether {@code otherTopics=closedIfNew} has found a new installation
 */
record StoredSite(int format, List<Forward> legacyForwards, StoredRules rules, boolean wasNewForTopics) {

    interface Metadata {
        Answer ask(Query query) throws IOException;
    }

    interface Reader<T> {
        Optional<T> read(Metadata metadata) throws IOException;
    }

    private interface FolderTest {
        boolean isWanted(Path folder) throws IOException;
    }

    /**
     * Reads the metadata without joining the cluster. Empty if the installation is new, or its upgrade is finished.
     *
     * @throws IOException if a gateway has run on this host, and its metadata cannot be read
     */
    static Optional<StoredSite> read(MetadataChoice choice, Host host) throws IOException, InterruptedException {
        return read(choice, host, StoredSite::mayNeedUpgrade, StoredSite::of);
    }

    /** Like {@link #read}, also after the upgrade. */
    static StoredRules readRules(MetadataChoice choice, Host host) throws IOException, InterruptedException {
        Reader<StoredRules> reader = metadata ->
                Optional.of(StoredRules.in(metadata, MemberFeatures.formatIn(metadata.ask(MemberFeatures.QUERY))));
        return read(choice, host, MemberFiles::hasMetadata, reader).orElse(StoredRules.NONE);
    }

    private static <T> Optional<T> read(MetadataChoice choice, Host host, FolderTest folders, Reader<T> reader)
            throws IOException, InterruptedException {
        if (choice.isInside() && !folders.isWanted(choice.own().directory())) {
            return Optional.empty();
        }
        Path scratch = Files.createTempDirectory("rocketmq-mqtt-check");
        try {
            if (!choice.isInside()) {
                return ofMembers(choice, scratch, host, folders, reader);
            }
            try (MetaMember member = MemberCopy.start(choice.own(), scratch.resolve("meta"), host)) {
                return reader.read(member::ask);
            }
        } finally {
            FileSystemUtils.deleteRecursively(scratch);
        }
    }

    private static boolean mayNeedUpgrade(Path folder) throws IOException {
        return MemberFiles.hasMetadata(folder) && MemberFiles.formatIn(folder) < DataFormat.NEWEST;
    }

    private static <T> Optional<T> ofMembers(
            MetadataChoice choice, Path scratch, Host host, FolderTest folders, Reader<T> reader) throws IOException {
        PartitionSettings partition =
                new PartitionSettings(choice.members(), choice.tls(), choice.secret(), choice.nodes());
        Optional<TlsFiles> tls = MemberSearch.tlsOfCommand(partition, scratch, host);
        PartitionSurvey survey = new PartitionSurvey(choice.members(), tls.orElse(null), host);
        PartitionSurvey.Result members = survey.run();
        if (members.hasLeader()) {
            return reader.read(query -> survey.askLeader(members, query));
        }
        boolean isMember = choice.nodes().isPresent()
                && MemberFiles.hasMetadata(choice.nodes().get().directory());
        if (isMember ? folders.isWanted(choice.nodes().get().directory()) : Files.exists(choice.nodeDirectory())) {
            throw new IOException("the members " + String.join(",", choice.members()) + " have no leader");
        }
        return Optional.empty();
    }

    private static Optional<StoredSite> of(Metadata metadata) throws IOException {
        // An old member cannot read the questions of later formats.
        int format = MemberFeatures.formatIn(metadata.ask(MemberFeatures.QUERY));
        if (format >= DataFormat.WITH_FEATURES) {
            ClusterState cluster = Objects.requireNonNull(
                    ((Answer.RouteDelta) metadata.ask(Query.RouteChanges.CLUSTER_STATE)).clusterState());
            format = DataFormat.neededFor(cluster.features());
            if (format == DataFormat.NEWEST || cluster.revision() == 0) { // 0: no gateway has ever joined
                return Optional.empty();
            }
        }
        return Optional.of(new StoredSite(
                format,
                StoredForwards.legacyIn(bookmarks(metadata, StoredForwards.PREFIX)),
                StoredRules.in(metadata, format),
                bookmarks(metadata, OpenTopics.WAS_NEW).containsValue(1L)));
    }

    private static Map<String, Long> bookmarks(Metadata metadata, String prefix) throws IOException {
        return ((Answer.BookmarkValues) metadata.ask(new Query.LoadBookmarks(prefix))).values();
    }
}
