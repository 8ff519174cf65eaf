// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.remoting.ChannelEventListener;
import org.apache.rocketmq.remoting.exception.RemotingSendRequestException;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;

final class QuickClosingClientTest {

    private static final int UNANSWERED = RequestCode.GET_BROKER_CONFIG;

    @Test
    void failsTheRequestsOfAClosedConnectionThatIsReplacedAtOnce() throws Exception {
        FirstConnection first = new FirstConnection();
        NettyClientConfig config = new NettyClientConfig();
        config.setDisableNettyWorkerGroup(true);
        config.setUseTLS(false);
        QuickClosingClient client = new QuickClosingClient(config, first);
        try (ScriptedServer server = new ScriptedServer()) {
            client.start();
            CompletableFuture<RemotingCommand> open = ask(client, server);
            await().atMost(20, SECONDS).until(() -> server.asked().contains(UNANSWERED));
            Channel channel = first.channel.get(20, SECONDS);

            channel.eventLoop().execute(() -> {
                channel.unsafe().close(channel.voidPromise()); // as after a reset; handlers learn of it later
                CompletableFuture<RemotingCommand> unused = ask(client, server);
            });

            assertThat(open)
                    .failsWithin(20, SECONDS)
                    .withThrowableThat()
                    .withCauseInstanceOf(RemotingSendRequestException.class);
        } finally {
            client.shutdown();
        }
    }

    private static CompletableFuture<RemotingCommand> ask(QuickClosingClient client, ScriptedServer server) {
        return client.invoke(server.address(), RemotingCommand.createRequestCommand(UNANSWERED, null), 600_000);
    }

    private static final class FirstConnection implements ChannelEventListener {
        final CompletableFuture<Channel> channel = new CompletableFuture<>();

        @Override
        public void onChannelConnect(String address, Channel connected) {
            channel.complete(connected);
        }

        @Override
        public void onChannelClose(String address, Channel closed) {}

        @Override
        public void onChannelException(String address, Channel failed) {}

        @Override
        public void onChannelIdle(String address, Channel idle) {}

        @Override
        public void onChannelActive(String address, Channel active) {}
    }
}
