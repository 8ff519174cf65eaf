// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With one gateway whose message store and metadata are fakes in memory. */
class SharedTestTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aPlainSubscriberAndAGroupGetLiveAndStoredMessages(int members) throws Exception {
        ConnectSettings settings = TestSettings.defaults()
                .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                .build();
        try (TestServer gateway = new TestServer(settings, new FakePorts().ports())) {
            gateway.start();
            String port = Integer.toString(gateway.address().getPort());
            List<String> common = List.of(
                    "--members", Integer.toString(members), "--pubs", "2", "--ports", port + "," + port, "--mqtt", "5");
            Report live = new Report("live");
            new SharedTest().run(options(common, "--seconds", "1", "--warmup", "0"), live);
            assertThat(live.text())
                    .contains(members == 0 ? "plain subscriber" : "group of " + members)
                    .endsWith("\nok\n");
            Report stored = new Report("stored");
            new SharedTest().run(options(common, "--backlog", "99"), stored);
            assertThat(stored.json()).contains("\"delivered\":100,").contains("\"ok\":true");
        }
    }

    private static Options options(List<String> common, String... more) throws Options.UsageException {
        return Options.of("shared").parse(common).parse(List.of(more));
    }
}
