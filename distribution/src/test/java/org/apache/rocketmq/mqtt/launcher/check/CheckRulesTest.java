// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckRulesTest {

    @TempDir
    private Path folder;

    private CheckOutput check(String rules) throws IOException {
        Path file = Files.writeString(folder.resolve("acl.conf"), rules);
        return CheckOutput.of(FreePorts.address(), Map.of("MQTT_ACL_FILE", file.toString()));
    }

    @Test
    void saysThatALoginWithoutRulesSharesAllTopics() throws IOException {
        Map<String, String> login = Map.of("MQTT_AUTH", "file", "MQTT_USERS_FILE", "none");

        assertThat(CheckOutput.of(FreePorts.address(), login).text()).contains("all users share all topics");
        assertThat(CheckOutput.of(FreePorts.address()).text()).doesNotContain("share all topics");
    }

    @Test
    void showsWarningsAndGoesOn() throws IOException {
        CheckOutput output = check("allow both user=a,b\n");

        assertThat(output.text()).contains("acl.conf:1: user=a,b: the list is taken literally");
        assertThat(output.status()).as("no name server").isEqualTo(4);
    }

    @Test
    void endsAtADenialThatCannotMatch() throws IOException {
        CheckOutput output = check("deny both topic=secret/*\nallow both\n");

        assertThat(output.text()).contains("acl.conf:1: topic=secret/*", "the deny would miss");
        assertThat(output.status()).isEqualTo(2);
    }

    @Test
    void endsAtRulesThatWouldStopAGateway() throws IOException {
        CheckOutput output = check("\ndeny all\n");

        assertThat(output.text())
                .contains(
                        "acl.conf:2: all (expected: publish, subscribe, both, partial, replay, join, consume, purge or delete)");
        assertThat(output.status()).isEqualTo(2);
    }
}
