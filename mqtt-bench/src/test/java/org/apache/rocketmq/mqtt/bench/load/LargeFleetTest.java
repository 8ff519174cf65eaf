// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scenarios of large fleets against a gateway with fake stores. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LargeFleetTest {
    private final TestServer gateway = new TestServer(
            TestSettings.defaults()
                    .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                    .build(),
            new FakePorts().ports());

    @BeforeAll
    void start() throws Exception {
        gateway.start();
    }

    @AfterAll
    void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--topics own", "--topics common", "--topics both --mqtt 5"})
    void allDevicesGetTheirMessagesOnce(String arguments) throws Exception {
        Report report = devices("--n 30 --parallel 4 --inflight 2 --sample 0 --linger 0 " + arguments);

        assertThat(report.faults()).isEmpty();
        for (String step : List.of("create", "check", "recheck")) {
            assertThat(report.number("steps", step, "succeeded")).as(step).isEqualTo(30);
        }
    }

    @Test
    void laterRunsContinueWithTheSameDevices() throws Exception {
        for (String step : List.of("create", "publish", "broadcast", "check", "check --shift 1", "recheck")) {
            Report report = devices("--n 10 --sample 5 --topics both --linger 0 --name later --steps " + step);
            assertThat(report.faults()).as(step).isEmpty();
        }
    }

    @Test
    void findsLostSessions() throws Exception {
        assertThat(devices("--n 10 --sample 2 --name none --steps check").faults())
                .containsExactly("check: session lost [MQTT-3.1.2-4]: 2 times, devices 4 to 9");
    }

    @Test
    void findsLostMessages() throws Exception {
        assertThat(devices("--n 2 --name lost --steps create").faults()).isEmpty();

        Report report = devices("--n 2 --name lost --steps check,recheck --wait 1");

        assertThat(report.number("steps", "check", "succeeded")).isZero();
        assertThat(report.faults()).isNotEmpty();
        assertThat(report.text()).doesNotContain("recheck");
    }

    @ParameterizedTest
    @ValueSource(strings = {"publish,publish,check", "publish,recheck"})
    void findsRepeatedMessages(String steps) throws Exception {
        Report report = devices("--n 2 --linger 10000 --name " + steps + " --steps create," + steps);

        assertThat(report.faults()).singleElement().asString().endsWith("message repeated: 2 times, devices 0 to 1");
    }

    @Test
    void samplesHaveNoDeviceInCommon() {
        Devices devices = new Devices("a", 1_000_000_000, true, false, 64);
        assertThat(devices.sample(4, 0)).containsExactly(249_999_999, 499_999_999, 749_999_999, 999_999_999);

        Devices few = new Devices("a", 11, true, false, 64);
        assertThat(IntStream.range(0, few.samples(3)).flatMap(shift -> few.sample(3, shift)))
                .hasSize(9)
                .doesNotHaveDuplicates()
                .allMatch(device -> device >= 0 && device < 11);
    }

    @Test
    void namesArgumentsThatDoNotFit() {
        assertThatThrownBy(() -> devices("--steps check")).hasMessageStartingWith("--steps needs --name");
        assertThatThrownBy(() -> devices("--name a --steps broadcast"))
                .hasMessage("--steps: broadcast (expected with --topics own: some of create,publish,check,recheck)");
        assertThatThrownBy(() -> devices("--n 1000 --shift 2")).hasMessage("--shift: 2 (expected: 0..1)");
        assertThatThrownBy(() -> run("wills", new WillsTest(), "--kill-command true"))
                .hasMessageStartingWith("--kill-command needs a second --port");
    }

    @Test
    void onlyThePairBesideIdleDevicesGetsMessages() throws Exception {
        Report report = run("idle", new IdleTest(), "--n 20 --warmup 0 --seconds 1 --rate 3 --drain 60");

        assertThat(report.faults()).isEmpty();
        assertThat(report.number("latency", "end to end", "count")).isBetween(1.0, 3.0);
    }

    @Test
    void aPersistentFleetLeavesNoSessionForItsNextRun() throws Exception {
        for (int i = 0; i < 2; i++) {
            String arguments = "--pairs 3 --persistent --name again --warmup 0 --seconds 1 --rate 1 --drain 60";
            Report report = run("latency", new LoadTest("latency"), arguments);

            assertThat(report.faults()).isEmpty();
            assertThat(report.number("qos", "1 to 1", "delivered")).isEqualTo(3 + 1);
            assertThat(report.number("latency", "end to end", "count")).isOne();
        }
    }

    @Test
    void eachSubscriberOfAFanOutGetsAllTopics() throws Exception {
        Report report =
                run("fanout", new LoadTest("fanout"), "--pubs 2 --subs 3 --warmup 0 --seconds 1 --rate 2 --drain 60");

        assertThat(report.faults()).isEmpty();
        assertThat(report.number("latency", "end to end", "count")).isEqualTo(6);
    }

    @Test
    void anEvenLoadReachesEachDevice() throws Exception {
        Options options = Options.of("latency")
                .parse(List.of("--port", "" + gateway.address().getPort()));
        try (MqttServers servers = options.servers();
                StayingDevices devices = new StayingDevices(servers, 200, 60, List.of(1))) {
            devices.connect();
            StayingDevices.Step step = devices.beginStep();
            IntStream.range(0, 200 + 2).forEach(index -> devices.sendEvenly(index, System.nanoTime())); // two groups

            assertThat(Pacer.await(
                            60,
                            () -> step.ofOthers().columns().get("clients").equals(150L)
                                    && step.ofBusy().columns().get("clients").equals(50L)))
                    .isTrue();
            assertThat(devices.repeats()).isZero();
        }
    }

    @Test
    void allWillsArrive() throws Exception {
        Report report = run("wills", new WillsTest(), "--n 20 --linger 0");

        assertThat(report.faults()).isEmpty();
        assertThat(report.number("wills", "", "arrived")).isEqualTo(20);
    }

    private Report devices(String arguments) throws Exception {
        return run("devices", new DevicesTest(), arguments);
    }

    private Report run(String name, Scenario scenario, String arguments) throws Exception {
        String all = "--port " + gateway.address().getPort() + " " + arguments;
        Report report = new Report(name);
        scenario.run(Options.of(name).parse(List.of(all.split(" ", -1))), report);
        return report;
    }
}
