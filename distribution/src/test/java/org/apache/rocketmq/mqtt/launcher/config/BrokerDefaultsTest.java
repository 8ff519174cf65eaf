// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BrokerDefaultsTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "'', variable:1",
        "-c FILE, file:1;file:2",
        "--configFile=FILE, file:1;file:2",
        "-c FILE -n line:1, line:1",
        "--namesrvAddr line:1 -c FILE, line:1",
        "-n line:1 autoCreateTopicEnable=true, line:1",
        "-c FILE autoCreateTopicEnable=true, file:1;file:2"
    })
    void takesTheNameServersThatTheBrokerTakes(String arguments, String expected) throws IOException {
        Path file = Files.writeString(folder.resolve("my broker-a.conf"), "namesrvAddr = file:1;file:2;");

        assertThat(environment(arguments.replace("FILE", file.toString())))
                .containsEntry("MQTT_NAMESRV_ADDR", expected);
    }

    @Test
    void readsTheFileOfABrokerWithAProxy() throws IOException {
        Path file = Files.writeString(folder.resolve("broker.conf"), "namesrvAddr=file:1");
        Properties system = new Properties();
        system.setProperty("sun.java.command", "ProxyStartup -pm local -bc " + file);

        assertThat(BrokerDefaults.addTo(Map.of(), folder, system)).containsEntry("MQTT_NAMESRV_ADDR", "file:1");
    }

    @Test
    void keepsTheNameServersOfTheGateway() throws IOException {
        Files.writeString(folder.resolve("service.conf"), "NAMESRV_ADDR=own:1");

        assertThat(environment("-n line:1")).containsOnlyKeys("NAMESRV_ADDR");
    }

    private Map<String, String> environment(String arguments) {
        Properties system = new Properties();
        system.setProperty("sun.java.command", "BrokerStartup " + arguments);
        return BrokerDefaults.addTo(Map.of("NAMESRV_ADDR", "variable:1"), folder, system);
    }
}
