// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.api.Test;

class FleetTestTest {
    @Test
    void restoresAllSessionsInEachRound() throws Exception {
        Report report = run("true");

        assertThat(report.faults()).isEmpty();
        assertThat(report.json()).contains("restored_in_seconds", "\"round 1\"", "\"round 2\"");
    }

    @Test
    void endsIfTheServerCannotBeRestarted() {
        assertThatThrownBy(() -> run("exit 7")).isInstanceOf(IOException.class).hasMessageContaining("exit code 7");
    }

    private static Report run(String restart) throws Exception {
        ConnectSettings settings = TestSettings.defaults()
                .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                .build();
        try (TestServer gateway = new TestServer(settings, new FakePorts().ports())) {
            gateway.start();
            Options options = Options.of("fleet")
                    .parse(List.of("--n", "100", "--rounds", "2", "--away", "0", "--restart-command", restart))
                    .parse(List.of("--port", Integer.toString(gateway.address().getPort())));
            Report report = new Report("fleet");
            new FleetTest().run(options, report);
            return report;
        }
    }
}
