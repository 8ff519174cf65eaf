// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerFolder;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check runs against the recorded installations of earlier releases. No RocketMQ answers. */
final class UpgradeStepsTest {

    private static final Map<String, String> NO_ROCKETMQ = Map.of("MQTT_NAMESRV_ADDR", "127.0.0.1:1");

    @TempDir
    private Path home;

    @Test
    void namesOnlyTheStepsOfASiteWithTheConfOf220AndChangesNothing() throws IOException {
        FormerFolder.unpack("/former/data-of-7b9975c0.zip", home);
        Files.setPosixFilePermissions(home.resolve("data/meta"), PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<Path, Integer> before = contents();

        String text = check();

        assertThat(text).contains("upgrade from format 6", "clientReceipt", "mqttUsername", "UTF-8", "removals");
        assertThat(text).contains("skipLeadingSlash=false");
        assertThat(stepsIn(text))
                .satisfiesExactly(
                        step -> assertThat(step).contains("scripts for tenants"),
                        step -> assertThat(step).contains("client ID that is the name of another user"),
                        step -> assertThat(step).contains("the start closes", "data/meta"),
                        step -> assertThat(step).contains("leaves usersFile"),
                        step -> assertThat(step).contains("forward several", "batched", "--mode structured"),
                        step -> assertThat(step).contains("forward single", "structured"));
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void tellsASiteOfAnOlderFormatToStopAndNamesTheKeysThatItsFilesLack() throws IOException {
        FormerFolder.unpack("/former/data-of-10e85994.zip", home);

        assertThat(stepsIn(check()))
                .anyMatch(step -> step.contains("uses format 5, so a rolling upgrade is refused"))
                .anyMatch(step -> step.endsWith("set privateP2pMessages=false"))
                .anyMatch(step -> step.endsWith("set aclCoversReading=false"))
                .noneMatch(step -> step.contains("aclDefault") || step.contains("tls"));
    }

    @Test
    void failsForASiteWithTokensUntilItSetsTheirKeys() throws IOException {
        FormerFolder.unpack("/former/data-of-7b9975c0.zip", home);
        Map<String, String> keys =
                new TreeMap<>(Map.of("MQTT_AUTH", "jwt", "MQTT_JWT_SECRET", "a secret of this test and of no other"));

        assertThat(stepsIn(check(keys, CheckMain.CONFIGURATION)))
                .anyMatch(step -> step.contains("does not start without the key jwtAudience"))
                .anyMatch(step -> step.contains("does not start without the key loginRulesField"))
                .noneMatch(step -> step.contains("client ID"));

        keys.putAll(Map.of("MQTT_JWT_AUDIENCE", "mqtt", "MQTT_LOGIN_RULES_FIELD", "none"));
        assertThat(check(keys)).doesNotContain("jwtAudience", "loginRulesField");
    }

    @Test
    void failsForAFileThatNamesTheLoginOfATenantsUser() throws IOException {
        FormerFolder.unpack("/former/data-of-7b9975c0.zip", home);
        Path rules = Files.writeString(home.resolve("rules.conf"), "deny both user=idle:anna\nallow both\n");
        Files.setPosixFilePermissions(rules, PosixFilePermissions.fromString("rw-------"));

        assertThat(stepsIn(check(Map.of("MQTT_ACL_FILE", rules.toString()), CheckMain.CONFIGURATION)))
                .anyMatch(step -> step.contains("does not start with " + rules + ":1: idle:anna is the login"));
    }

    @Test
    void readsTheFirstFormat() throws IOException {
        FormerFolder.unpack("/former/data-of-a5cdf23.zip", home);

        assertThat(stepsIn(check())).anyMatch(step -> step.contains("a rolling upgrade is refused"));
    }

    @Test
    void namesTheTenantsOfASiteWhereAllUsersShareAllTopics() throws IOException {
        FormerFolder.unpack("/former/data-of-7b9975c0.zip", home);

        assertThat(check()).contains("there are no rules in these tenants: idle. So all users share all topics");
    }

    @Test
    void saysNothingToANewInstallation() {
        assertThat(check(Map.of("MQTT_AUTH", "anonymous"))).doesNotContain("upgrade");
    }

    @Test
    void saysThatItCannotAskStoppedMembers() throws IOException {
        Files.createDirectories(home.resolve("data/node"));

        assertThat(check(Map.of(
                        "MQTT_AUTH", "anonymous",
                        "MQTT_META_ADDR", "127.0.0.1:1",
                        "MQTT_CLUSTER_SECRET", "a secret of this test alone")))
                .contains("the steps for this site are not known", "127.0.0.1:1 have no leader");
    }

    @Test
    void namesTheLinksThatGetTls() {
        assertThat(new LinkSteps(settings(Map.of())).steps()).isEmpty();
        Settings linked = settings(Map.of(
                "MQTT_META_ADDR", "127.0.0.1:1",
                "MQTT_CLUSTER_SECRET", "a secret of this test, for the gateways",
                "MQTT_FRONT_LINK_PORT", "7002",
                "MQTT_FRONT_SECRET", "a secret of this test, for the fronts"));

        assertThat(new LinkSteps(linked).steps())
                .anyMatch(step -> step.startsWith("gateways now use TLS"))
                .anyMatch(step -> step.startsWith("fronts now use TLS"));
    }

    @Test
    void namesForAContainerOnlyTheKeysThatTheImageHadNotSet() {
        StoredSite site =
                new StoredSite(6, List.of(), new StoredRules(Map.of(Tenant.DEFAULT, "allow both user=a"), true), true);
        Settings settings = settings(Map.of());

        assertThat(keysIn(new UpgradeSteps(settings, site, false)))
                .containsExactly(
                        "dropDeniedMessages", "aclCoversReading", "strictStrings", "maxMessagesBeforeFirstAnswer");
        assertThat(keysIn(new UpgradeSteps(settings, site, true))).contains("aclDefault", "privateP2pMessages");
        assertThat(keysIn(new UpgradeSteps(settings(Map.of("MQTT_STRICT_STRINGS", "true")), site, true)))
                .doesNotContain("strictStrings");
    }

    @Test
    void namesAListOfTopicsThatBeginsToCloseTheOthers() {
        Settings settings = settings(Map.of("MQTT_OPEN_TOPICS", "fleet", "MQTT_OTHER_TOPICS", "closedIfNew"));

        assertThat(keysIn(new UpgradeSteps(settings, new StoredSite(6, List.of(), StoredRules.NONE, false), true)))
                .contains("otherTopics=closedIfNew");
        assertThat(keysIn(new UpgradeSteps(settings, new StoredSite(6, List.of(), StoredRules.NONE, true), true)))
                .doesNotContain("otherTopics=closedIfNew");
    }

    private Settings settings(Map<String, String> keys) {
        Map<String, String> environment = new TreeMap<>(keys);
        environment.put("MQTT_AUTH", "anonymous");
        return Settings.load(home, home, environment);
    }

    private static List<String> keysIn(UpgradeSteps steps) {
        return steps.steps().stream().map(step -> step.split(" ", 2)[0]).toList();
    }

    private String check() {
        return check(Map.of());
    }

    private String check(Map<String, String> keys) {
        return check(keys, 4);
    }

    private String check(Map<String, String> keys, int expectedStatus) {
        Map<String, String> environment = new TreeMap<>(keys);
        environment.putAll(NO_ROCKETMQ);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        int status = CheckMain.run(
                home.resolve("conf"), home, environment, new PrintStream(text, true, StandardCharsets.UTF_8));
        assertThat(status).as(text.toString(StandardCharsets.UTF_8)).isEqualTo(expectedStatus);
        return text.toString(StandardCharsets.UTF_8);
    }

    private static List<String> stepsIn(String text) {
        return text.lines().filter(line -> line.startsWith("  - ")).toList();
    }

    private Map<Path, Integer> contents() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(home.resolve("data"))) {
            for (Path file : files.toList()) {
                hashes.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
