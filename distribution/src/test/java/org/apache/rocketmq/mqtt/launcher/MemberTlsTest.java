// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.check.CheckMain;
import org.apache.rocketmq.mqtt.launcher.config.ClusterSecret;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** When separate members use the TLS of {@code clusterSecret}. */
final class MemberTlsTest {

    private static final String SECRET = "the secret of a test";
    private static final ClusterSecret OWN = new ClusterSecret(SECRET, "");
    private static final Map<String, String> WITHOUT_SECRET = Map.of("MQTT_CLUSTER_SECRET", "");
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Host host = Host.system();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final List<String> addresses = new ArrayList<>(List.of(FreePorts.address()));
    private final Map<Integer, SeparateMember> running = new HashMap<>();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        running.values().forEach(SeparateMember::close);
        scheduler.close();
    }

    @Test
    void newMemberAnswersOnlyToTheSecret() throws Exception {
        startReady(0);

        assertThat(hasTls()).isTrue();
        assertThat(new PartitionSurvey(addresses, null, host).run().silent()).isEqualTo(addresses);
        assertThatThrownBy(() -> search("another secret of a test").ask())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("clusterSecret: does not fit");
        assertThat(check("another secret of a test")).contains("clusterSecret: does not fit", "exit code 2");
    }

    /** Lists differ for a further group, and while a member or a node is added or replaced. */
    @Test
    void memberAndGatewayMayListOtherHosts() throws Exception {
        startReady(0);
        TlsFiles other = new ClusterSecret(SECRET, "").tls(folder.resolve("other"), List.of("other.example:8081"));

        assertThat(new MemberSearch(addresses, other, host).await(OWN, false, PATIENCE))
                .isPresent();
    }

    @Test
    void memberAcceptsTheOtherSecretWhileItChanges() throws Exception {
        start(0, Map.of("MQTT_OTHER_CLUSTER_SECRET", "the next secret of a test"));
        TlsFiles next = new ClusterSecret("the next secret of a test", SECRET).tls(folder.resolve("next"), addresses);

        assertThat(new MemberSearch(addresses, next, host).await(OWN, false, PATIENCE))
                .isPresent();
    }

    @Test
    void memberNeedsTheSecretUnlessItsGroupHasNoTls() {
        assertThatThrownBy(() -> start(0, WITHOUT_SECRET)).hasMessageStartingWith("clusterSecret: not set");

        startReady(0);
        stop(0);
        assertThatThrownBy(() -> start(0, WITHOUT_SECRET)).hasMessageStartingWith("clusterSecret: not set");
    }

    @Test
    @Tag("slow")
    void earlierMemberGetsTlsOnlyAtAFullStopAfterTheUpgrade() throws Exception {
        beginWithEarlierRelease();
        startReady(0);
        assertThat(check(SECRET)).contains("the members " + addresses.getFirst() + " have no TLS", "clusterSecret");
        restart(0);
        assertThat(hasTls()).as("while the way back is open").isFalse();

        try (Metadata gateway = join(false)) {
            restart(0);
            assertThat(hasTls()).as("while a gateway runs").isFalse();
            DurableState.leave(gateway, host);
        }
        restart(0);

        assertThat(hasTls()).isTrue();
        assertThat(new PartitionSurvey(addresses, null, host).run().silent()).isEqualTo(addresses);
    }

    @Test
    @Tag("slow")
    void earlierMemberWithoutTheSecretSurvivesAFullStopAndSaysWhatItLacks() throws Exception {
        beginWithEarlierRelease();
        startReady(0);
        finishUpgrade();
        stop(0);

        assertThat(start(0, WITHOUT_SECRET).status()).contains("has no TLS", "clusterSecret is not set");
        awaitReady();
        restart(0);
        assertThat(hasTls()).isTrue();
    }

    @Test
    void gatewayAcceptsMembersWithoutTlsOnlyIfTheyHaveItsSecretOrTheWayBackIsOpen() throws Exception {
        beginWithEarlierRelease();
        start(0, Map.of("MQTT_CLUSTER_SECRET", "the secret of a stranger"));
        awaitReady();

        assertThatThrownBy(() -> search(SECRET).await(OWN, false, Duration.ZERO))
                .hasMessageContaining("do not prove that they have this clusterSecret");
        assertThat(search(SECRET).await(OWN, true, PATIENCE)).isEmpty();

        stop(0);
        start(0, Map.of("MQTT_CLUSTER_SECRET", "the former secret of a test", "MQTT_OTHER_CLUSTER_SECRET", SECRET));
        assertThat(hasTls()).isFalse();
    }

    @Test
    void newMemberDoesNotFollowAHostWithoutTheSecret() throws Exception {
        beginWithEarlierRelease();
        start(0, WITHOUT_SECRET);
        awaitReady();
        addresses.addAll(List.of(FreePorts.address(), FreePorts.address()));

        assertThat(new MemberTls(settings(1, Map.of()).member(), Optional.of(OWN), host).othersDiffer())
                .isFalse();
        assertThat(new MemberTls(settings(2, Map.of()).member(), Optional.empty(), host).othersDiffer())
                .as("a member that cannot vouch for the host")
                .isTrue();
    }

    @Test
    @Tag("slow")
    void rollingRestartWithoutGatewaysChangesNothingAndALateMemberFollowsTheFullStop() throws Exception {
        beginWithThreeEarlierMembers();
        finishUpgrade();
        for (int number = 0; number < 3; number++) {
            restart(number);
            assertThat(hasTls()).isFalse();
        }

        try (Metadata gateway = join(false)) {
            stop(0);
            DurableState.leave(gateway, host);
        }
        await().atMost(PATIENCE)
                .until(() -> running.values().stream()
                        .allMatch(member -> member.status().contains("nodes=0")));
        stop(1);
        stop(2);
        startReady(1, 2, 0);

        assertThat(hasTls()).isTrue();
        assertThat(running.values()).allMatch(member -> member.warning().isEmpty());
    }

    @Test
    @Tag("slow")
    void emptyMemberThatStartsFirstFollowsAGroupWithoutTls() throws Exception {
        beginWithThreeEarlierMembers();
        List.of(0, 1, 2).forEach(this::stop);
        FileSystemUtils.deleteRecursively(home(0));

        assertThat(start(0, Map.of()).warning()).isEmpty();
        startReady(1, 2);

        assertThat(hasTls()).isFalse();
        assertThat(running.values()).allMatch(member -> member.warning().isPresent());
    }

    private void beginWithThreeEarlierMembers() throws Exception {
        addresses.addAll(List.of(FreePorts.address(), FreePorts.address()));
        beginWithEarlierRelease();
        startReady(0, 1, 2);
    }

    /** Leaves folders like those of 2.2.0: with format 6, and without a word about TLS. */
    private void beginWithEarlierRelease() throws Exception {
        List<MetaMember> members = new ArrayList<>();
        try {
            for (int number = 0; number < addresses.size(); number++) {
                members.add(new MetaMember(settings(number, Map.of()).member(), host));
                members.getLast().begin();
            }
            await().atMost(PATIENCE).until(() -> members.stream().allMatch(MetaMember::isReady));
            try (Metadata gateway = join(true)) {
                DurableState.leave(gateway, host);
            }
        } finally {
            for (MetaMember member : members) {
                member.close();
            }
        }
    }

    private void finishUpgrade() throws Exception {
        try (Metadata gateway = join(false)) {
            DurableState.leave(gateway, host);
        }
    }

    private Metadata join(boolean keepsWayBack) throws Exception {
        Metadata gateway = Metadata.remote(
                addresses, null, "gateway", "", MetaSettings.Timing.DEFAULT, new CountingMeters(), scheduler);
        if (keepsWayBack) {
            gateway.keepWayBack();
        }
        gateway.start(PATIENCE);
        return gateway;
    }

    private boolean hasTls() throws Exception {
        return search(SECRET).await(OWN, false, PATIENCE).isPresent();
    }

    private MemberSearch search(String secret) throws IOException {
        return new MemberSearch(addresses, new ClusterSecret(secret, "").tls(folder.resolve("tls"), addresses), host);
    }

    private String check(String secret) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Map<String, String> environment = Map.of(
                "MQTT_AUTH",
                "anonymous",
                "MQTT_NAMESRV_ADDR",
                FreePorts.address(),
                "MQTT_META_ADDR",
                String.join(",", addresses),
                "MQTT_CLUSTER_SECRET",
                secret);
        int code = CheckMain.run(
                folder.resolve("no-conf"), folder, environment, new PrintStream(text, true, StandardCharsets.UTF_8));
        return text.toString(StandardCharsets.UTF_8) + "exit code " + code;
    }

    private SeparateMember start(int number, Map<String, String> more) {
        SeparateMember member = SeparateMember.start(settings(number, more), new CountingMeters(), host);
        running.put(number, member);
        return member;
    }

    private void startReady(int... numbers) {
        for (int number : numbers) {
            start(number, Map.of());
        }
        awaitReady();
    }

    private void awaitReady() {
        await().atMost(PATIENCE)
                .until(() -> running.values().stream()
                        .allMatch(member -> member.readiness().ready()));
    }

    private void stop(int number) {
        Optional.ofNullable(running.remove(number)).orElseThrow().close();
    }

    private void restart(int number) {
        stop(number);
        startReady(number);
    }

    private MemberSettings settings(int number, Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "MQTT_SELF_ADDRESS", addresses.get(number),
                "MQTT_MEMBERS_ADDRESS", String.join(",", addresses),
                "MQTT_CLUSTER_SECRET", SECRET));
        environment.putAll(more);
        return MemberSettings.load(folder.resolve("no-conf"), home(number), environment);
    }

    private Path home(int number) {
        return folder.resolve("member-" + number);
    }
}
