// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AclChoiceTest {

    @TempDir
    private static Path home;

    @BeforeAll
    static void writeRules() throws IOException {
        Files.createFile(Files.createDirectory(home.resolve("conf")).resolve("acl.conf"));
    }

    private static Settings load(Map<String, String> environment) {
        return TestSettings.load(home, environment);
    }

    @Test
    void hasNoRulesByDefault() {
        assertThat(load(Map.of()).acl().file()).isEmpty();
    }

    @Test
    void requestsWithoutAMatchingRuleAreDeniedByDefault() {
        AclChoice closed = load(Map.of("MQTT_ACL_FILE", "conf/acl.conf")).acl();
        AclChoice open = load(Map.of("MQTT_ACL_FILE", "conf/acl.conf", "MQTT_ACL_DEFAULT", "allow"))
                .acl();

        assertThat(closed.file()).contains(home.resolve("conf/acl.conf"));
        assertThat(closed.otherwise()).isEqualTo(AclDefault.DENY);
        assertThat(open.otherwise()).isEqualTo(AclDefault.ALLOW);
    }

    private static List<String> faults(Map<String, String> environment) {
        return TestSettings.faults(() -> load(environment));
    }

    @Test
    void withoutAFileTheStoredRulesDecideUnlessTheKeyDenies() {
        assertThat(load(Map.of("MQTT_ACL_DEFAULT", "deny")).acl().otherwise()).isEqualTo(AclDefault.DENY);
        assertThat(load(Map.of()).acl().otherwise()).isEqualTo(AclDefault.DENY_IF_NEW);
    }

    @Test
    void missingRulesAreExplained() {
        assertThat(faults(Map.of("MQTT_ACL_FILE", "conf/rules", "MQTT_ACL_DEFAULT", "deny")))
                .containsExactly("environment: MQTT_ACL_FILE: " + home.resolve("conf/rules")
                        + " (expected: a file that exists; to create it, see docs/guides/authorization.md)");
    }

    @Test
    void ownClassReplacesTheRules() {
        AclChoice own = load(Map.of("MQTT_ACL_CLASS", "org.example.OwnTopics")).acl();

        assertThat(own.own()).contains(new AccessSettings.Own("org.example.OwnTopics", Optional.empty()));
        assertThat(own.file()).isEmpty();
        assertThat(load(Map.of()).acl().own()).isEmpty();
    }

    @Test
    void classWithRulesAndPropertiesWithoutAClassAreFaults() {
        assertThat(faults(Map.of("MQTT_ACL_CLASS", "org.example.OwnTopics", "MQTT_ACL_FILE", "conf/acl.conf")))
                .singleElement()
                .asString()
                .isEqualTo("environment: MQTT_ACL_CLASS: set beside aclFile (expected: one of them)");
        assertThat(faults(Map.of("MQTT_ACL_PLUGIN_FILE", "conf/plugin.properties")))
                .first()
                .asString()
                .isEqualTo("environment: MQTT_ACL_PLUGIN_FILE: set without a class (expected: aclClass, too)");
        assertThat(faults(Map.of("MQTT_ACL_CLASS", "org.example.OwnTopics", "MQTT_ACL_PLUGIN_FILE", "no-such-file")))
                .singleElement()
                .asString()
                .isEqualTo("environment: MQTT_ACL_PLUGIN_FILE: " + home.resolve("no-such-file")
                        + " (expected: a file that exists; to create it, see docs/guides/authorization.md)");
    }

    @Test
    void limitsOfAClientComeFromTheConfiguration() {
        assertThat(load(Map.of(
                                "MQTT_MAX_TOPIC_LENGTH", "100",
                                "MQTT_MAX_TOPIC_LEVELS", "5",
                                "MQTT_MAX_CLIENT_ID_LENGTH", "40",
                                "MQTT_MAX_PUBLISHES_PER_SECOND", "6",
                                "MQTT_MAX_PUBLISH_BYTES_PER_SECOND", "7"))
                        .connect()
                        .clientLimits())
                .isEqualTo(new ClientLimits(100, 5, 40, 6, 7));
    }

    @Test
    void sampleRulesAreValid() {
        Path sample = Path.of("..", "conf", "acl.conf").toAbsolutePath().normalize();

        var _ = RuleAuthorizer.open(sample, false, new CountingMeters());
    }

    @Test
    void denyIfNewFitsStoredRulesAFileAndAClass() {
        String key = "MQTT_ACL_DEFAULT";
        assertThat(load(Map.of(key, "denyIfNew")).acl().otherwise()).isEqualTo(AclDefault.DENY_IF_NEW);
        assertThat(load(Map.of(key, "denyIfNew", "MQTT_ACL_FILE", "conf/acl.conf"))
                        .acl()
                        .otherwise())
                .isEqualTo(AclDefault.DENY);
        assertThat(load(Map.of(key, "denyIfNew", "MQTT_ACL_CLASS", "org.example.OwnTopics"))
                        .acl()
                        .own())
                .isPresent();
    }
}
