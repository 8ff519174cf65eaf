// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.junit.jupiter.api.Test;

class BenchTest {
    private static Options parse(String... args) throws UsageException {
        return Options.of("latency").parse(List.of(args));
    }

    @Test
    void takesDefaultsFlagsAndSeveralPorts() throws UsageException, SSLException {
        Options options = parse("--json", "--port", "1,2", "--password", "x");
        assertThat(options.on("json")).isTrue();
        try (MqttServers servers = options.servers()) {
            assertThat(servers.size()).isEqualTo(2);
        }
        assertThat(options.number("pairs")).isEqualTo(10);
        assertThat(options.given()).isEqualTo(" --json --port 1,2 --password ...");
    }

    @Test
    void speaksTheChosenVersion() throws UsageException, SSLException {
        try (MqttServers servers = parse().servers();
                MqttServers mqtt5 = parse("--mqtt", "5").servers();
                MqttServers others = Options.of("drain").servers()) {
            assertThat(servers.connect("c", 60, true).version()).isEqualTo("3.1.1");
            assertThat(mqtt5.connect("c", 60, true).version()).isEqualTo("5.0");
            assertThat(others.connect("c", 60, true).version()).isEqualTo("3.1.1");
        }
    }

    @Test
    void namesTheWrongArgument() {
        assertThatThrownBy(() -> parse("--rat", "1")).hasMessage("--rat: unknown argument");
        assertThatThrownBy(() -> parse("rate", "1")).hasMessage("rate: unknown argument");
        assertThatThrownBy(() -> parse("--rate")).hasMessage("--rate: no value");
        assertThatThrownBy(() -> parse("--rate", "0")).hasMessage("--rate: 0 (expected: 1..10000000)");
        assertThatThrownBy(() -> parse("--port", "1,").servers()).hasMessage("--port:  (expected: 1..65535)");
    }

    @Test
    void everyScenarioHasHelp() {
        assertThat(Options.scenarios()).containsOnlyKeys(Bench.scenarios().keySet());
        Bench.scenarios()
                .keySet()
                .forEach(name ->
                        assertThat(Bench.execute(name, "--help")).as(name).isZero());
        assertThat(Bench.execute("--help")).isZero();
    }

    @Test
    void exitsWith2IfTheCommandLineIsWrong() {
        assertThat(Bench.execute()).isEqualTo(2);
        assertThat(Bench.execute("speed")).isEqualTo(2);
        assertThat(Bench.execute("latency", "--qos", "3")).isEqualTo(2);
        assertThat(Bench.execute("latency", "--size", "23")).isEqualTo(2);
        assertThat(Bench.execute("latency", "--metrics-filter", "(")).isEqualTo(2);
        assertThat(Bench.execute("connect", "--session", "x")).isEqualTo(2);
        assertThat(Bench.execute("servers", "--only", "x")).isEqualTo(2);
        assertThat(Bench.execute("servers", "--results", "/none")).isEqualTo(2);
    }
}
