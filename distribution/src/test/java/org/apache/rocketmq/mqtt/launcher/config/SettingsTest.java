// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.cs.TestSettings.defaults;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.OverloadSettings;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.send.ClientIdUse;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsTest {

    private static final Path NO_FILES = Path.of("no-such-folder");
    private static final Path HOME = Path.of("/home");
    private static final String SECRET = "sixteen-or-more!";

    /** Tests of the MQTT server and plug-ins start from the builder, operators from the keys. */
    @Test
    void theClientIdChoosesNoQueueAndIsNoKeyByDefault() {
        assertThat(TestSettings.load(HOME, Map.of()).store().clientIdUse()).isEqualTo(ClientIdUse.NONE);
    }

    @Test
    void refusesQueuesByPublisherWithBrokersByTopic() {
        Map<String, String> keys = Map.of("MQTT_QUEUE_BY", "publisher", "MQTT_BROKER_BY", "topic");
        assertThat(TestSettings.faults(() -> TestSettings.load(HOME, keys)))
                .singleElement()
                .asString()
                .contains("MQTT_QUEUE_BY", "another value of brokerBy");
    }

    @Test
    void testsOfTheServerRunWithTheDefaultsOfTheKeys() {
        var ofTests = defaults();
        ofTests.maxConnections = OpenFiles.ofProcess(0).connections(ofTests.maxConnections);

        assertThat(load(Map.of()).connect()).usingRecursiveComparison().isEqualTo(ofTests.build());
    }

    @Test
    void hmacNeedsUserNameAndSecret() {
        assertThat(faults(Map.of("MQTT_AUTH", "hmac")))
                .hasSize(2)
                .anySatisfy(fault -> assertThat(fault).contains("service.conf: username: not set"))
                .anySatisfy(fault -> assertThat(fault).contains("service.conf: secretKey: not set"));
    }

    @Test
    void usesTheConfiguredAuthentication() {
        assertThat(load(Map.of()).access().methods()).containsExactly(new AccessSettings.Anonymous());
        assertThat(load(Map.of("MQTT_AUTH", "hmac", "MQTT_USERNAME", "u", "MQTT_SECRET_KEY", "s"))
                        .access()
                        .methods())
                .containsExactly(new AccessSettings.Hmac("u", "s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MQTT_BIND_ADDRESS", "MQTT_EXPORTER_ADDRESS"})
    void unknownHostIsAFault(String variable) {
        assertThat(faults(Map.of(variable, "no.such.host.invalid")))
                .singleElement()
                .asString()
                .contains("no.such.host.invalid (expected: an address of this host, or a name for one)");
    }

    @Test
    void packetsAreNoLargerThanRocketMqTakes() {
        Settings settings = load(Map.of("MQTT_MAX_PACKET_SIZE_IN_BYTE", "268435460"));
        assertThat(settings.connect().maxPacketSize()).isEqualTo((16 << 20) - (64 << 10));
        assertThat(settings.warnings())
                .anySatisfy(line -> assertThat(line)
                        .contains("environment: MQTT_MAX_PACKET_SIZE_IN_BYTE: 268435460 (expected: at most 16711680"));
        assertThat(load(Map.of("MQTT_MAX_PACKET_SIZE_IN_BYTE", "16000000"))
                        .connect()
                        .maxPacketSize())
                .isEqualTo(16_000_000);
    }

    @Test
    void lowWaterAboveHighWaterIsAFault() {
        assertThat(faults(Map.of("MQTT_LOW_WATER", "20", "MQTT_HIGH_WATER", "10")))
                .singleElement()
                .asString()
                .contains("environment: MQTT_LOW_WATER: 20 (expected: at most highWater, 10)");
    }

    @Test
    void zeroBytesMeanOneEighthOfTheHeap() {
        long eighth = Runtime.getRuntime().maxMemory() / 8;

        assertThat(load(Map.of()).store().windowMemory()).isEqualTo(eighth);
        assertThat(load(Map.of("MQTT_WINDOW_MEMORY_BYTES", "1000000")).store().windowMemory())
                .isEqualTo(1_000_000);
    }

    @Test
    void metadataIsInsideTheGatewayWithoutMetaAddr() {
        Settings.MetadataChoice inside = load(Map.of()).metadata();
        Settings.MetadataChoice elsewhere = load(Map.of(
                        "MQTT_META_ADDR",
                        "a:8081, b:8081;c:8081",
                        "MQTT_CLUSTER_SECRET",
                        SECRET,
                        "MQTT_PEER_ADDRESS",
                        "d"))
                .metadata();

        assertThat(inside.isInside()).isTrue();
        assertThat(inside.own().directory()).isEqualTo(HOME.resolve("data/meta"));
        assertThat(elsewhere.isInside()).isFalse();
        assertThat(elsewhere.members()).containsExactly("a:8081", "b:8081", "c:8081");
    }

    @Test
    void memberKeysWithoutMetaAddrAreAFault() {
        assertThat(faults(Map.of("MQTT_SELF_ADDRESS", "a:8081")))
                .singleElement()
                .asString()
                .contains("metaAddr: not set (expected: the members, because of MQTT_SELF_ADDRESS)");
    }

    @Test
    void furtherGroupsFollowTheRoot() {
        Map<String, String> keys = new HashMap<>(Map.of(
                "MQTT_META_ADDR",
                "a:1",
                "MQTT_META_GROUPS",
                "b:1, c:1; d:1",
                "MQTT_CLUSTER_SECRET",
                SECRET,
                "MQTT_PEER_ADDRESS",
                "d"));
        assertThat(load(keys).metadata().groups())
                .containsExactly(List.of("a:1"), List.of("b:1", "c:1"), List.of("d:1"));

        for (String wrong : List.of("b:1;;c:1", "b:1;b:1", "b")) {
            keys.put("MQTT_META_GROUPS", wrong);
            assertThat(TestSettings.faults(() -> load(keys)))
                    .singleElement()
                    .asString()
                    .contains("MQTT_META_GROUPS");
        }
        assertThat(TestSettings.faults(() -> load(Map.of("MQTT_META_GROUPS", "b:1"))))
                .singleElement()
                .asString()
                .contains("metaAddr: not set");
    }

    @Test
    void timesOfTheMetadataComeFromTheConfiguration() {
        MetaSettings.Timing timing = load(Map.of(
                        "MQTT_SESSION_EXPIRY_SECONDS", "60",
                        "MQTT_NODE_LEASE_MS", "2000",
                        "MQTT_ROUTE_GRACE_MS", "0",
                        "MQTT_SNAPSHOT_ENTRIES", "1000"))
                .metadata()
                .own()
                .timing();

        assertThat(timing)
                .isEqualTo(new MetaSettings.Timing(Duration.ofMinutes(1), Duration.ofSeconds(2), Duration.ZERO, 1_000));
        assertThat(load(Map.of()).metadata().own().timing()).isEqualTo(MetaSettings.Timing.DEFAULT);
    }

    @Test
    void memberMustBeOneOfItsGroup() {
        assertThat(TestSettings.faults(() -> MemberSettings.load(
                        NO_FILES,
                        HOME,
                        Map.of("MQTT_SELF_ADDRESS", "127.0.0.1:8081", "MQTT_MEMBERS_ADDRESS", "b:8081,c:8081"))))
                .singleElement()
                .asString()
                .contains(
                        "environment: MQTT_SELF_ADDRESS: 127.0.0.1:8081 (expected: one of membersAddress, b:8081,c:8081)");
    }

    @Test
    void connectionLimitsComeFromTheConfiguration() {
        ConnectionLimits told = load(Map.of(
                        "MQTT_MAX_CONN_PER_ADDRESS", "20",
                        "MQTT_MAX_CONNECTS_PER_SECOND", "3000",
                        "MQTT_MAX_CONNECTS_PER_SECOND_PER_ADDRESS", "10",
                        "MQTT_MAX_PENDING_CONNECTS", "100",
                        "MQTT_MAX_PENDING_CONNECTS_PER_ADDRESS", "5",
                        "MQTT_FLAP_CONNECTS", "0",
                        "MQTT_AUTH_FAILURE_BAN_SECONDS", "7"))
                .connect()
                .connectionLimits();
        assertThat(told)
                .isEqualTo(new ConnectionLimits(
                        3_000,
                        100,
                        new ConnectionLimits.PerAddress(20, 10, 5),
                        new ConnectionLimits.Ban(0, Duration.ofMinutes(1), Duration.ofMinutes(1)),
                        new ConnectionLimits.Ban(100, Duration.ofMinutes(1), Duration.ofSeconds(7))));
    }

    @Test
    void overloadLimitsComeFromTheConfiguration() {
        OverloadSettings told = load(Map.of(
                        "MQTT_OVERLOAD_DIRECT_MEMORY_PERCENT", "70",
                        "MQTT_OVERLOAD_HEAP_PERCENT", "0",
                        "MQTT_OVERLOAD_LOOP_LAG_MS", "500",
                        "MQTT_OVERLOAD_STORE_LATENCY_MS", "0",
                        "MQTT_OVERLOAD_PAUSE_MS", "1000"))
                .connect()
                .overload();
        assertThat(told)
                .isEqualTo(new OverloadSettings(70, 0, Duration.ofMillis(500), Duration.ZERO, Duration.ofSeconds(1)));
    }

    @Test
    void retriesComeFromTheConfiguration() {
        ConnectSettings connect = load(Map.of(
                        "MQTT_RETRY_INTERVAL_SECONDS", "3",
                        "MQTT_MAX_RETRY_TIME", "2",
                        "MQTT_COMMIT_INTERVAL_MS", "50"))
                .connect();

        assertThat(connect.retryAfter()).isEqualTo(Duration.ofSeconds(3));
        assertThat(connect.maxAttempts()).isEqualTo(2);
        assertThat(connect.commitInterval()).isEqualTo(Duration.ofMillis(50));
    }

    private static List<String> faults(Map<String, String> environment) {
        return TestSettings.faults(() -> load(environment));
    }

    private static Settings load(Map<String, String> environment) {
        return TestSettings.load(HOME, environment);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', '', CLOSED_IF_NEW, false",
        "open, '', '', OPEN, false",
        "'', fleet_*, '', CLOSED_IF_NEW, true",
        "closedIfNew, demo, '', CLOSED_IF_NEW, false",
        "closedIfNew, '', yes, CLOSED_IF_NEW, true",
        "closed, '', yes, CLOSED, false"
    })
    void decidesWhichTopicsAreOpen(
            String others, String open, String embedded, TopicAccess.Others expected, boolean isListed) {
        TopicAccess access = TestSettings.load(
                        TestSettings.NO_FILES,
                        Map.of("MQTT_OTHER_TOPICS", others, "MQTT_OPEN_TOPICS", open, "MQTT_EMBEDDED", embedded))
                .store()
                .topicAccess();

        assertThat(access.others()).isEqualTo(expected);
        assertThat(access.lists("fleet_1")).isEqualTo(isListed);
    }
}
