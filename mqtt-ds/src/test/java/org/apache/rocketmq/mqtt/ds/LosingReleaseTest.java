// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LosingReleaseTest {

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);

    @RegisterExtension
    final CloseAfterEach open = new CloseAfterEach();

    @ParameterizedTest
    @CsvSource({"V5_1_4, false, true", "V5_1_4, true, false", "V5_2_0, false, false"})
    void aRefusedGatewayTakesNoPartInTheCluster(String version, boolean acceptsAny, boolean isRefused) {
        ScriptedServer rocketMq = open.add(new ScriptedServer());
        rocketMq.lists(Map.of("broker-a", rocketMq.address()))
                .routes(Map.of("broker-a", rocketMq.address()))
                .hasEmptyQueues()
                .answers(RequestCode.GET_KV_CONFIG, request -> ScriptedServer.code(ResponseCode.QUERY_NOT_FOUND, ""))
                .reports(
                        Map.of("commitLogMaxOffset", "0", "bootTimestamp", "1000", "brokerVersionDesc", version),
                        "brokerId=0\nenableLmq=true\nenableMultiDispatch=true\n");
        DataServer server = open.add(new DataServer(
                new TestSettings(rocketMq.address()).build(),
                TestSettings.singleNode(routes, metadata, metadata),
                open.add(new ThreadScheduler("test-scheduler")),
                new PauseDetector(),
                Tracer.NONE,
                new CountingMeters()));
        if (acceptsAny) {
            server.acceptAnyVersion();
        }

        if (isRefused) {
            assertThatThrownBy(() -> server.start(Duration.ofSeconds(20)))
                    .hasMessageContaining("rocketmqAnyVersion=true")
                    .isInstanceOfSatisfying(
                            GatewayException.class,
                            fault -> assertThat(fault.category()).isEqualTo(GatewayException.Category.REFUSED));
        } else {
            server.start(Duration.ofSeconds(20));
        }
        assertThat(metadata.load("layout/").toCompletableFuture().join().isEmpty())
                .as("the metadata lacks the brokers in use")
                .isEqualTo(isRefused);
    }
}
