// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeviceSettingsTest {

    @TempDir
    private Path home;

    @Test
    void backlogsHaveNoLimitsByDefault() {
        assertThat(TestSettings.load(home, Map.of()).devices().backlogs()).isEqualTo(BacklogLimits.NONE);
    }

    @Test
    void readsOneRuleInEachLineOfAFileFromWindows() throws IOException {
        Files.writeString(
                home.resolve("service.conf"),
                "\uFEFFbacklogMaxAge = car/+/门:30s, \\\r\n    car/#:2h, \r\nbacklogLatestOnly=prices/#\r\n");

        BacklogLimits limits = Settings.load(home, home, Map.of("MQTT_AUTH", "anonymous"))
                .devices()
                .backlogs();

        assertThat(limits.maxAge()).isEqualTo(FilterLimits.ofAges(List.of("car/+/门:30s", "car/#:2h")));
        assertThat(limits.latestOnly()).isEqualTo(FilterLimits.ofFilters(List.of("prices/#")));
    }

    @Test
    void namesTheKeyAndTheRuleOfAFault() {
        assertThat(TestSettings.faults(
                        () -> TestSettings.load(home, Map.of("MQTT_BACKLOG_MAX_MESSAGES", "a:1, b:many"))))
                .containsExactly(
                        "environment: MQTT_BACKLOG_MAX_MESSAGES: b:many (expected: a filter, a colon, and a number"
                                + " from 1 to 999999999, or none)");
    }
}
