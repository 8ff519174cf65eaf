// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FirstTopicsKeyTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ScriptedServer one = new ScriptedServer();
    private final ScriptedServer other = new ScriptedServer();
    private final List<String> addresses = List.of(one.address(), other.address());
    private final AsyncRemotingClient client = new AsyncRemotingClient(
            Host.system(), Network.system(), addresses, TestSettings.OPEN.credentials(), address -> {});
    private final FirstTopicsKey key = new FirstTopicsKey(new NameServerCalls(client), addresses);

    @AfterEach
    void close() {
        client.close();
        one.close();
        other.close();
    }

    @Test
    void aTopicIsListedWhileAnyNameServerListsIt() {
        has(one, "cars, trucks,");
        refuses(other, ResponseCode.QUERY_NOT_FOUND);
        assertThat(read()).containsExactly("cars", "trucks");

        has(one, "cars");
        has(other, "trucks,ship*");
        assertThat(read()).containsExactly("cars", "trucks");

        has(other, "ships");
        assertThat(read()).containsExactly("cars", "ships");
    }

    @Test
    void aNameServerThatFailsOrHasLostTheKeyClosesNothing() {
        has(one, "cars");
        has(other, "trucks");
        assertThat(read()).containsExactly("cars", "trucks");

        refuses(one, ResponseCode.SYSTEM_BUSY);
        refuses(other, ResponseCode.QUERY_NOT_FOUND);

        assertThat(read()).containsExactly("cars", "trucks");
    }

    @Test
    void withoutAnAnswerTheListIsNotKnown() {
        refuses(one, ResponseCode.SYSTEM_BUSY);
        refuses(other, ResponseCode.SYSTEM_ERROR);

        assertThat(key.read()).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("ALL_FIRST_TOPICS");
    }

    private List<String> read() {
        assertThat(key.read()).succeedsWithin(PATIENCE);
        return Stream.of("", "cars", "ships", "trucks").filter(key::lists).toList();
    }

    private static void has(ScriptedServer nameServer, String value) {
        nameServer.answers(RequestCode.GET_KV_CONFIG, request -> {
            RemotingCommand response = RemotingCommand.createResponseCommand(ResponseCode.SUCCESS, "");
            response.addExtField("value", value);
            return response;
        });
    }

    private static void refuses(ScriptedServer nameServer, int code) {
        nameServer.answers(RequestCode.GET_KV_CONFIG, request -> RemotingCommand.createResponseCommand(code, ""));
    }
}
