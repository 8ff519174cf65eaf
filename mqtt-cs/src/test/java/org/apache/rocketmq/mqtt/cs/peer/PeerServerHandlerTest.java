// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOutboundBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers.Handler;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Gateway {@code one} answers gateway {@code two}, with sockets in memory and a manual clock. */
final class PeerServerHandlerTest {

    private static final String SECRET = "a secret";
    private static final PeerSettings SETTINGS =
            new PeerSettings("127.0.0.1", 0, "127.0.0.1", SECRET, null).withLease(Duration.ofSeconds(30));

    private final PeerMeters meters = new PeerMeters(Host.system(), new CountingMeters());
    private final PendingPeers incoming = new PendingPeers(address -> {});
    private final List<CompletableFuture<Payload>> answers = new ArrayList<>();
    private final List<TestSocket> sockets = new ArrayList<>();

    @AfterEach
    void close() {
        for (TestSocket each : sockets) {
            each.delaysClose = false;
            each.finishAndReleaseAll();
        }
    }

    private TestSocket accept() throws Exception {
        TestSocket socket = new TestSocket(null);
        sockets.add(socket);
        socket.register();
        socket.freezeTime();
        Handler takeovers = (caller, request) -> {
            CompletableFuture<Payload> answer = new CompletableFuture<>();
            answers.add(answer);
            return answer;
        };
        LinkContext context = new LinkContext(
                "one",
                SETTINGS,
                meters,
                Map.of(Service.TAKEOVER.number(), takeovers),
                new Random(1),
                socket.eventLoop(),
                Runnable::run,
                null,
                () -> false);
        PeerFrameDecoder decoder = new PeerFrameDecoder(meters.bytesIn);
        socket.pipeline().addLast(decoder, new PeerServerHandler(context, incoming, socket, decoder));
        return socket;
    }

    private static PeerHandshake sayHello(TestSocket socket) {
        Payload nonce = PeerHandshake.nonce(new Random(2));
        socket.receive(new PeerFrame.Hello(PeerFrame.VERSION, "two", "one", nonce));
        return new PeerHandshake(
                "two", "one", nonce, socket.lastSent(PeerFrame.Challenge.class).nonce(), Payload.EMPTY);
    }

    private TestSocket connect() throws Exception {
        TestSocket socket = accept();
        socket.receive(new PeerFrame.Proof(sayHello(socket).callerProof(SECRET)));
        return socket;
    }

    private static PeerFrame.Request takeover(int number, int bytes) {
        return new PeerFrame.Request(Service.TAKEOVER.number(), number, Payload.of(new byte[bytes]));
    }

    private static void pass(TestSocket socket, Duration time) {
        socket.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
        socket.runPendingTasks();
    }

    @Test
    void ignoresTheFramesBehindAWrongProof() throws Exception {
        TestSocket socket = accept();
        PeerHandshake handshake = sayHello(socket);
        socket.delaysClose = true;

        socket.receive(
                new PeerFrame.Proof(handshake.callerProof("another secret")),
                new PeerFrame.Proof(handshake.callerProof(SECRET)),
                takeover(0, 0));

        assertThat(socket.sent).last().isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.SECRET));
        assertThat(answers).isEmpty();
    }

    @Test
    void stopsReadingWhileTooManyBytesAreUnanswered() throws Exception {
        TestSocket socket = connect();
        for (int i = 0; i < 8; i++) {
            assertThat(socket.config().isAutoRead()).isTrue();
            socket.receive(takeover(i, PeerFrame.MAX_BYTES));
        }
        assertThat(socket.config().isAutoRead()).isFalse();

        answers.get(0).complete(Payload.EMPTY);

        assertThat(socket.config().isAutoRead()).isTrue();
    }

    @Test
    void stopsReadingWhileTheCallerDoesNotReadItsAnswers() throws Exception {
        TestSocket socket = connect();
        ChannelOutboundBuffer output = socket.unsafe().outboundBuffer();

        output.setUserDefinedWritability(1, false);
        socket.runPendingTasks();
        assertThat(socket.config().isAutoRead()).isFalse();

        output.setUserDefinedWritability(1, true);
        socket.runPendingTasks();
        assertThat(socket.config().isAutoRead()).isTrue();
    }

    @Test
    void anAnswerThatIsTooLongFailsOnlyItsRequest() throws Exception {
        TestSocket socket = connect();
        socket.receive(takeover(0, 0));

        answers.get(0).complete(Payload.of(new byte[PeerFrame.MAX_BYTES + 1]));

        PeerFrame.Answer answer = socket.lastSent(PeerFrame.Answer.class);
        assertThat(answer.ok()).isFalse();
        assertThat(answer.payload().size()).isZero();
    }

    @Test
    void keepsASilentConnectionLongerThanItsCallerDoes() throws Exception {
        TestSocket socket = connect();

        pass(socket, SETTINGS.lease().plus(SETTINGS.silence()));
        assertThat(socket.isOpen()).isTrue();

        pass(socket, SETTINGS.lease());
        assertThat(socket.isOpen()).isFalse();
    }

    @Test
    void eachNewConnectionOfAGatewayClosesTheOneBefore() throws Exception {
        TestSocket first = connect();
        first.delaysClose = true;
        TestSocket second = connect();
        first.delaysClose = false;
        first.finishAndReleaseAll();

        TestSocket third = connect();

        assertThat(second.isOpen()).isFalse();
        assertThat(third.isOpen()).isTrue();
    }
}
