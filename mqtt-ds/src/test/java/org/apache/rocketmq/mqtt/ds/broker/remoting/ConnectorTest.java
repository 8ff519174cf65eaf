// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess.Tls;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConnectorTest {

    @Test
    void missingFileIsAnError(@TempDir Path folder) {
        String certificate = folder.resolve("gateway.pem").toString();
        Tls tls = new Tls(true, "", certificate, folder.resolve("gateway.key").toString());

        assertThatThrownBy(() -> new AsyncRemotingClient(
                        Host.system(),
                        Network.system(),
                        List.of("127.0.0.1:1"),
                        new ClusterAccess("", "", "", tls).credentials(),
                        address -> {}))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining(certificate);
    }

    @Test
    void namesTlsIfTheServerHasNone() {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        Credentials withTls = new ClusterAccess("", "", "", new Tls(true, "", "", "")).credentials();
        try (AsyncRemotingClient client =
                new AsyncRemotingClient(Host.system(), Network.system(), List.of(nameServer), withTls, address -> {})) {
            assertThat(client.call(null, RequestCode.GET_BROKER_CLUSTER_INFO, null, null, 20_000))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("the TLS handshake failed");
        }
    }
}
