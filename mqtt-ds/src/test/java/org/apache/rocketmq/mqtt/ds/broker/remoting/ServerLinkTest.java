// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.rocketmq.remoting.protocol.RequestCode.GET_MAX_OFFSET;
import static org.apache.rocketmq.remoting.protocol.RequestCode.QUERY_MESSAGE;
import static org.apache.rocketmq.remoting.protocol.RequestCode.SEND_BATCH_MESSAGE;
import static org.apache.rocketmq.remoting.protocol.RequestCode.SEND_MESSAGE_V2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two event loops send to a broker that answers single messages, and ignores batches. */
final class ServerLinkTest {

    private static final long LONG_MILLIS = 600_000;

    private final ScriptedServer server = new ScriptedServer().storesAt(1).hasEmptyQueues();
    private final String address = server.address();
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final EventLoop one = group.next();
    private final EventLoop other = group.next();
    private final List<String> closed = new CopyOnWriteArrayList<>();
    private AsyncRemotingClient client = client(LONG_MILLIS);

    private AsyncRemotingClient client(long idleMillis) {
        EventLoops loops = new EventLoops();
        loops.use(group, NioSocketChannel::new);
        return new AsyncRemotingClient(
                Host.system(),
                Network.system(),
                List.of(address),
                TestSettings.OPEN.credentials(),
                loops,
                idleMillis,
                closed::add,
                code -> {});
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
        group.shutdownGracefully(0, 5, SECONDS).syncUninterruptibly();
    }

    @Test
    void eachLoopGetsItsAnswersOnAConnectionOfItsOwn() {
        awaitOwnConnection(one);
        awaitOwnConnection(other);
        assertThat(server.connections()).isEqualTo(3);
        assertThat(closed).isEmpty();
    }

    /** Otherwise a search would miss a message that still waits in the broker's socket, and it would be stored twice. */
    @Test
    void aSearchWaitsUntilTheBrokerHasReadTheSendsOfAllLoops() throws Exception {
        server.ignores(GET_MAX_OFFSET);
        awaitOwnConnection(one);
        CompletableFuture<RemotingCommand> unanswered = on(one, () -> call(SEND_BATCH_MESSAGE, LONG_MILLIS));

        CompletableFuture<RemotingCommand> search = call(QUERY_MESSAGE, LONG_MILLIS);
        await().atMost(20, SECONDS).until(() -> server.asked().contains(GET_MAX_OFFSET)); // the ping
        assertThat(server.asked()).doesNotContain(QUERY_MESSAGE);

        on(one, () -> call(SEND_MESSAGE_V2, LONG_MILLIS)).get(20, SECONDS);
        assertThat(search.get(20, SECONDS).getCode()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(unanswered).isNotDone();
    }

    @Test
    void aSearchDoesNotWaitForTheAnswerToASlowSend() {
        awaitOwnConnection(one);
        CompletableFuture<RemotingCommand> slow = on(one, () -> call(SEND_BATCH_MESSAGE, LONG_MILLIS));
        assertThat(call(QUERY_MESSAGE, LONG_MILLIS)).succeedsWithin(20, SECONDS);
        assertThat(slow).isNotDone();
    }

    @Test
    void sendsAgainWhenTheBrokerHasReadALateMessage() {
        awaitOwnConnection(one);
        assertThat(on(one, () -> call(SEND_BATCH_MESSAGE, 0))).failsWithin(20, SECONDS);
        await().atMost(20, SECONDS)
                .until(() -> call(SEND_MESSAGE_V2, LONG_MILLIS)
                        .handle((answer, why) -> why == null)
                        .join());
        assertThat(closed).isEmpty();
    }

    @Test
    void nothingOvertakesALateMessageUntilItsConnectionHasEnded_MQTT_4_6_0_5() {
        server.ignores(GET_MAX_OFFSET);
        awaitOwnConnection(one);
        awaitOwnConnection(other);
        CompletableFuture<RemotingCommand> open = on(other, () -> call(SEND_BATCH_MESSAGE, LONG_MILLIS));

        assertThat(on(one, () -> call(SEND_BATCH_MESSAGE, 0))
                        .exceptionallyCompose(late -> call(SEND_MESSAGE_V2, LONG_MILLIS))
                        .handle((answer, why) -> why != null && AsyncRemotingClient.wasNotSent(why)))
                .succeedsWithin(20, SECONDS)
                .isEqualTo(true);

        Throwable fault =
                open.handle((response, why) -> why).orTimeout(20, SECONDS).join();
        assertThat(AsyncRemotingClient.isDisconnected(fault)).isTrue();
        assertThat(AsyncRemotingClient.wasNotSent(fault)).isFalse();
        assertThat(closed).containsExactly(address);
        awaitOwnConnection(one);
    }

    @Test
    void theIdleConnectionOfALoopEndsWithoutDoubtsAboutTheBroker() {
        client.close();
        client = client(50);
        CompletableFuture<RemotingCommand> keepsMain = call(SEND_BATCH_MESSAGE, LONG_MILLIS);
        await().atMost(20, SECONDS).until(() -> server.asked().contains(SEND_BATCH_MESSAGE));

        CompletableFuture<Boolean> wasOpened = on(one, () -> {
            boolean isOpened = !call(SEND_MESSAGE_V2, LONG_MILLIS).isCancelled() && client.isUsedByLoops(address);
            return CompletableFuture.completedFuture(isOpened);
        });

        assertThat(wasOpened).succeedsWithin(20, SECONDS).isEqualTo(true);
        await().atMost(20, SECONDS).until(() -> !client.isUsedByLoops(address));
        assertThat(closed).isEmpty();
        assertThat(keepsMain).isNotDone();
    }

    @Test
    void aRequestThatAStoppingServerRefusesCountsAsNotSent() {
        server.answers(SEND_MESSAGE_V2, request -> ScriptedServer.code(ResponseCode.GO_AWAY, "please go away"));
        assertThat(call(SEND_MESSAGE_V2, LONG_MILLIS).handle((response, why) -> AsyncRemotingClient.wasNotSent(why)))
                .succeedsWithin(20, SECONDS)
                .isEqualTo(true);
    }

    @Test
    void anAddressWithoutAPortFailsItsRequests() {
        assertThat(client.call("broker-a", QUERY_MESSAGE, null)
                        .handle((response, why) -> AsyncRemotingClient.wasNotSent(why)))
                .succeedsWithin(20, SECONDS)
                .isEqualTo(true);
    }

    /** The first answers come through the main connection. One that is already there completes on the loop, too. */
    private void awaitOwnConnection(EventLoop loop) {
        int before = Math.max(1, server.connections());
        await().pollInterval(Duration.ofMillis(10))
                .atMost(20, SECONDS)
                .until(() -> on(loop, () -> call(SEND_MESSAGE_V2, LONG_MILLIS).thenApply(answer -> loop.inEventLoop()))
                                .join()
                        && server.connections() > before);
    }

    private CompletableFuture<RemotingCommand> call(int code, long timeoutMillis) {
        return client.call(address, code, null, new byte[1], timeoutMillis).toCompletableFuture();
    }

    private static <T> CompletableFuture<T> on(EventLoop loop, Supplier<CompletableFuture<T>> call) {
        return CompletableFuture.supplyAsync(() -> List.of(call.get()), loop)
                .join()
                .get(0); // without its answer
    }
}
