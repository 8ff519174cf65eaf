// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess.Tls;
import org.apache.rocketmq.mqtt.ds.internal.Network;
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
}
