// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StormTestTest {
    @Test
    void bringsTheFleetOnlineInEachPhase() throws Exception {
        Report report = run("--at-once", "50");

        assertThat(report.faults()).isEmpty();
        for (String phase : List.of("first", "return", "waiting", "command")) {
            assertThat(report.number("phases", phase, "seconds")).isPositive();
        }
    }

    @Test
    void refusesPhasesThatCannotRun() {
        assertThatThrownBy(() -> run("--phases", "return"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("begins with first");
        assertThatThrownBy(() -> run("--phases", "first,restart"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("--restart-command");
    }

    @Test
    void refusesTooFewUsers(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(folder.resolve("users"), "car-1:secret\n");

        assertThatThrownBy(() -> run("--users", users.toString()))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("each of the 200 devices");
    }

    private static Report run(String... arguments) throws Exception {
        ConnectSettings settings = TestSettings.defaults()
                .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                .build();
        try (TestServer gateway = new TestServer(settings, new FakePorts().ports())) {
            gateway.start();
            Options options = Options.of("storm")
                    .parse(List.of("--n", "200", "--away", "0"))
                    .parse(List.of("--port", Integer.toString(gateway.address().getPort())))
                    .parse(List.of(arguments));
            Report report = new Report("storm");
            new StormTest().run(options, report);
            return report;
        }
    }
}
