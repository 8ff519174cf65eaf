// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.compare.Campaign;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.common.compare.ProgramGenerator;
import org.apache.rocketmq.mqtt.common.compare.Races;
import org.apache.rocketmq.mqtt.common.compare.Situation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The short run of the comparison; mqtt-bench/differences.sh is the long one. See docs/reference/differences.md. */
@Tag("slow")
@ExtendWith(GatewayExtension.class)
final class MosquittoComparisonTest {

    private static final int PROGRAMS = 60;
    private static final int PROGRAMS_AT_A_FRONT = 20;
    private static final int RACES = 15;
    private static final int LANES = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void generatedProgramsShowOnlyListedDifferences(GatewayUnderTest gateway) throws IOException {
        compare(gateway.address(), PROGRAMS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrontAddsNoDifference(boolean movesAfterEachPacket) throws Exception {
        try (FrontUnderTest front = new FrontUnderTest(
                        Map.of("MQTT_MOVE_AFTER_EACH_PACKET", Boolean.toString(movesAfterEachPacket)));
                GatewayUnderTest gateway = GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), front.keysOf(0))) {
            front.awaitMetric("mqtt_front_gateways", 1);

            compare(front.address("mqtt"), PROGRAMS_AT_A_FRONT);

            assertThat(gateway.metric("mqtt_moves_total{result=\"arrived\"}") > 0)
                    .isEqualTo(movesAfterEachPacket);
        }
    }

    /** All run at once, since most of them wait. They leave sessions and groups behind, so they get their own gateway. */
    @Test
    void timeSlowReadersLimitsAndGroupsShowOnlyListedDifferences() throws IOException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Mosquitto mosquitto = Mosquitto.start();
                GatewayUnderTest gateway = GatewayUnderTest.beside(RocketMqUnderTest.nameServer())) {
            List<Executable> checks = new ArrayList<>();
            for (Situation situation : Situation.all()) {
                Future<String> ours = threads.submit(() -> situation.runOn(gateway.address()));
                Future<String> theirs = threads.submit(() -> situation.runOn(mosquitto.address()));
                checks.add(() -> assertThat(ours.get(3, TimeUnit.MINUTES))
                        .as(situation.name())
                        .isEqualTo(situation.expected()));
                // a later mosquitto may behave like the gateway
                checks.add(() -> assertThat(theirs.get(3, TimeUnit.MINUTES))
                        .as("%s on mosquitto", situation.name())
                        .isIn(situation.onMosquitto(), situation.expected()));
            }
            assertAll(checks);
        } finally {
            threads.shutdownNow();
        }
    }

    /** They leave sessions behind, so they get their own gateway. */
    @Test
    void racesKeepFinalStatesAndCausalOrder() throws IOException {
        try (Mosquitto mosquitto = Mosquitto.start(Races.MOSQUITTO_SETTING);
                GatewayUnderTest gateway = GatewayUnderTest.beside(RocketMqUnderTest.nameServer())) {
            Campaign.Servers servers = new Campaign.Servers(mosquitto.address(), List.of(gateway.address()));

            assertThat(Races.compare(servers, 0, RACES, System.err::println)).isEmpty();
        }
    }

    private static void compare(InetSocketAddress server, int programs) throws IOException {
        try (Mosquitto mosquitto = Mosquitto.start();
                Campaign campaign =
                        new Campaign(new Campaign.Servers(mosquitto.address(), List.of(server)), LANES, PATIENCE)) {
            Campaign.Result result = campaign.compare(programs, ProgramGenerator::generate, 1, System.err::println);

            assertThat(campaign.shrink(result.failures(), 1))
                    .extracting(failure -> failure.describe(1))
                    .isEmpty();
            assertThat(result.programs()).isEqualTo(programs);
            assertThat(result.deliveries()).isGreaterThan(10L * programs);
        }
    }
}
