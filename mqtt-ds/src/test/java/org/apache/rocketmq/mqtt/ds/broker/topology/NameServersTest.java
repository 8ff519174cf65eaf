// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;

/** A cluster with several name servers. */
final class NameServersTest {

    private static final int ASKED = RequestCode.GET_BROKER_RUNTIME_INFO;

    @Test
    void usesAnyNameServer() {
        try (ScriptedServer one = new ScriptedServer().endsAt(1);
                ScriptedServer other = new ScriptedServer().endsAt(1);
                AsyncRemotingClient client = clientTo(one.address(), other.address())) {
            assertThat(answers(client)).isTrue();
        }
    }

    @Test
    void answersEachRequestWhileOneNameServerIsUp() {
        ScriptedServer stopped = new ScriptedServer();
        ScriptedServer alsoStopped = new ScriptedServer();
        stopped.close();
        alsoStopped.close();
        try (ScriptedServer running = new ScriptedServer().endsAt(1)) {
            for (int i = 0; i < 5; i++) { // the client starts with a random one
                try (AsyncRemotingClient client =
                        clientTo(stopped.address(), running.address(), alsoStopped.address())) {
                    assertThat(answers(client)).isTrue();
                }
            }
        }
    }

    private static AsyncRemotingClient clientTo(String... nameServers) {
        AsyncRemotingClient client = new AsyncRemotingClient(
                Host.system(), Network.system(), List.of(nameServers), TestSettings.OPEN.credentials(), address -> {});
        return client;
    }

    private static boolean answers(AsyncRemotingClient client) {
        return client.callNameServer(ASKED, null, 20_000)
                .handle((response, fault) -> fault == null)
                .toCompletableFuture()
                .join();
    }
}
