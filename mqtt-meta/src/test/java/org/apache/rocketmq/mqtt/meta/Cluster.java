// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Three members on the loopback interface, and nodes that connect to them. */
public final class Cluster implements AutoCloseable {

    /** The resource lock of tests with several members, which must not run in parallel. */
    public static final String OF_MEMBERS = "a cluster of members";

    private static final int FIRST_PORT = 32_000;
    private static final int PORTS = 768;
    private static int nextPort = new Random().nextInt(PORTS); // guarded by the class

    private final Path directory;
    private final MetaSettings.Timing timing;
    private final List<String> addresses = new ArrayList<>();
    private final Map<String, MetaMember> members = new TreeMap<>();
    private final List<Metadata> nodes = new ArrayList<>();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    final CountingMeters meters = new CountingMeters();

    private final @Nullable TlsFiles tls;

    Cluster(Path directory, MetaSettings.Timing timing) throws IOException {
        this(directory, timing, null);
    }

    /** @param tls default certificate of members and nodes */
    Cluster(Path directory, MetaSettings.Timing timing, @Nullable TlsFiles tls) throws IOException {
        this.directory = directory;
        this.timing = timing;
        this.tls = tls;
        addresses.addAll(freeAddresses(3));
        for (String address : addresses) {
            start(address);
        }
        awaitAllReady();
    }

    void awaitAllReady() {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(members.values())
                        .allSatisfy(member -> assertThat(member.obstacle()).isEmpty()));
    }

    MembershipAdmin admin() {
        return new MembershipAdmin(addresses, tls, Duration.ofSeconds(30), Duration.ofSeconds(60), Host.system());
    }

    /** The system never chooses these ports itself, so that no other test gets one while its member is down. */
    public static synchronized List<String> freeAddresses(int count) throws IOException {
        List<String> free = new ArrayList<>();
        for (int tried = 0; free.size() < count; tried++) {
            int port = FIRST_PORT + nextPort++ % PORTS;
            try (ServerSocket probe = new ServerSocket(port)) {
                free.add("127.0.0.1:" + probe.getLocalPort());
            } catch (BindException e) {
                if (tried >= PORTS) {
                    throw e;
                }
            }
        }
        return free;
    }

    /** Closes them at the same time, because each waits about a second for a thread of Ratis. */
    public static void closeAll(Collection<MetaMember> members) {
        members.stream()
                .map(member -> CompletableFuture.runAsync(() -> close(member), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void close(MetaMember member) {
        try {
            member.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> addresses() {
        return addresses;
    }

    void start(String address) throws IOException {
        start(address, tls);
    }

    void start(String address, @Nullable TlsFiles files) throws IOException {
        MetaMember member = new MetaMember(
                new MetaSettings(address, addresses, directoryOf(address), timing, files), Host.system());
        member.begin();
        members.put(address, member);
    }

    void stop(String address) throws IOException {
        MetaMember member = members.remove(address);
        if (member != null) {
            member.close();
        }
    }

    void wipe(String address) throws IOException {
        try (Stream<Path> files = Files.walk(directoryOf(address))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    Path directoryOf(String address) {
        return directory.resolve(address.replace(':', '_'));
    }

    List<String> logFiles(String address) throws IOException {
        try (Stream<Path> files = Files.walk(directoryOf(address))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("log_"))
                    .toList();
        }
    }

    MetaMember member(String address) {
        MetaMember member = members.get(address);
        if (member == null) {
            throw new IllegalArgumentException("not started: " + address);
        }
        return member;
    }

    String awaitLeader() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> members.values().stream().anyMatch(member -> member.isLeader() && member.isReady()));
        return leader().orElseThrow();
    }

    Optional<String> leader() {
        return members.entrySet().stream()
                .filter(member -> member.getValue().isLeader())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    Metadata node(String name) throws IOException, InterruptedException {
        return node(name, tls, Duration.ofSeconds(30));
    }

    Metadata node(String name, @Nullable TlsFiles files, Duration patience) throws IOException, InterruptedException {
        Metadata node = Metadata.remote(addresses, files, name, "", timing, meters, scheduler);
        nodes.add(node);
        node.start(patience);
        return node;
    }

    @Override
    public void close() throws IOException {
        for (Metadata node : nodes) {
            node.close();
        }
        closeAll(members.values());
        scheduler.close();
    }
}
