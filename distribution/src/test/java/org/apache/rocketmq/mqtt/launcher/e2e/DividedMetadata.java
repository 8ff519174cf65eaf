// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.MetaMain;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.client.RatisNetwork;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.member.SecretCertificate;
import org.springframework.util.FileSystemUtils;

/** A root that takes over the metadata of a gateway, and further groups, each with one member in this JVM. */
final class DividedMetadata implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<Path> homes = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final List<MetaMain> members = new ArrayList<>();

    DividedMetadata(Path home, int furtherGroups) throws IOException {
        for (int group = 0; group <= furtherGroups; group++) {
            homes.add(group == 0 ? home : home.resolve("group-" + group));
            addresses.add(FreePorts.address());
        }
        start();
    }

    private void start() {
        for (int group = 0; group < homes.size(); group++) {
            Map<String, String> environment = Map.of(
                    "MQTT_SELF_ADDRESS",
                    addresses.get(group),
                    "MQTT_META_EXPORTER_PORT",
                    "0",
                    "MQTT_CLUSTER_SECRET",
                    MetaGroup.SECRET);
            members.add(MetaMain.start(
                    MemberSettings.load(homes.get(group).resolve("no-conf"), homes.get(group), environment)));
        }
        for (MetaMain member : members) {
            await().atMost(PATIENCE)
                    .until(() -> AdminPage.get(member.adminAddress().getPort(), "/readyz")
                                    .status()
                            == 200);
        }
    }

    /** Runs the metadata client of a gateway, until the retained messages and some sessions have left the root. */
    void divide(String node) throws IOException, InterruptedException {
        Host host = Host.system();
        CountingMeters meters = new CountingMeters();
        TlsFiles derived = SecretCertificate.write(homes.getFirst().resolve("tls"), MetaGroup.SECRET, addresses);
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                Metadata metadata = Metadata.remote(
                        group -> new RatisNetwork(
                                new MemberSearch(group, derived, host).ask().orElse(null), scheduler, host),
                        addresses.stream().map(List::of).toList(),
                        node,
                        "",
                        MetaSettings.Timing.DEFAULT,
                        meters,
                        scheduler,
                        host)) {
            metadata.start(PATIENCE);
            await().atMost(PATIENCE)
                    .until(() -> meters.counts("mqtt_meta_moved").values().stream()
                                    .filter(moved -> moved > 0)
                                    .count()
                            == 2);
            metadata.nodes().leave().toCompletableFuture().join();
        }
    }

    /** Replaces the folder of each member by the files that a backup has. */
    void backUpAndRestore() throws IOException {
        Map<Path, byte[]> backup = new HashMap<>();
        for (Path home : homes) {
            try (MemberFiles files = MemberFiles.open(folderIn(home))) {
                for (Map.Entry<Path, InputStream> file : files.contents().entrySet()) {
                    backup.put(
                            folderIn(home).resolve(file.getKey()),
                            file.getValue().readAllBytes());
                }
            }
        }
        close();
        for (Path home : homes) {
            FileSystemUtils.deleteRecursively(folderIn(home));
        }
        for (Map.Entry<Path, byte[]> file : backup.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.write(file.getKey(), file.getValue());
        }
        start();
    }

    private static Path folderIn(Path home) {
        return home.resolve("data/meta");
    }

    /** Environment variables for a gateway that uses these groups. */
    Map<String, String> keys() {
        return MetaGroup.keys(
                addresses.subList(0, 1),
                Map.of(
                        "MQTT_META_GROUPS",
                        String.join(";", addresses.subList(1, addresses.size())),
                        "MQTT_PEER_BIND_ADDRESS",
                        "127.0.0.1"));
    }

    @Override
    public void close() {
        members.forEach(MetaMain::close);
        members.clear();
    }
}
