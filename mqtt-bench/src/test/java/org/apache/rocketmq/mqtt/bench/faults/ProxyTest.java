// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.faults.Proxy.Condition;
import org.apache.rocketmq.mqtt.bench.faults.Proxy.Mode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProxyTest {
    private static final int PATIENCE_MILLIS = 10_000;
    private static final int SHORT_MILLIS = 200;
    private static final Condition FORWARD = Condition.of(Mode.FORWARD);

    private ServerSocket server;
    private ServerSocket entrance;
    private Proxy proxy;

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        server.setSoTimeout(PATIENCE_MILLIS);
        entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        proxy = new Proxy(entrance, (InetSocketAddress) server.getLocalSocketAddress());
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        server.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.connect(entrance.getLocalSocketAddress(), PATIENCE_MILLIS);
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    private Socket accept() throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String receive(Socket socket, int bytes) throws IOException {
        return new String(socket.getInputStream().readNBytes(bytes), StandardCharsets.US_ASCII);
    }

    @Test
    void forwardsBothWays() throws IOException {
        try (Socket near = connect();
                Socket far = accept()) {
            send(near, "ping");
            assertThat(receive(far, 4)).isEqualTo("ping");
            send(far, "pong");
            assertThat(receive(near, 4)).isEqualTo("pong");
        }
    }

    @Test
    void forwardsAllBytesBeforeTheEndOfAConnection() throws IOException {
        byte[] much = new byte[300_000];
        Arrays.fill(much, (byte) 'x');
        try (Socket near = connect();
                Socket far = accept()) {
            far.getOutputStream().write(much);
            far.shutdownOutput();
            assertThat(near.getInputStream().readAllBytes()).isEqualTo(much);
        }
    }

    @Test
    void aCutLinkClosesOldAndNewConnections() throws IOException {
        try (Socket near = connect();
                Socket far = accept()) {
            send(near, "x");
            assertThat(receive(far, 1)).isEqualTo("x");
            proxy.become(Condition.of(Mode.CUT));
            assertEnds(near);
            assertEnds(far);
            assertNewConnectionEnds();
            proxy.become(FORWARD);
            try (Socket again = connect();
                    Socket there = accept()) {
                send(again, "y");
                assertThat(receive(there, 1)).isEqualTo("y");
            }
        }
    }

    @Test
    void aSilentLinkForwardsLater() throws IOException {
        try (Socket near = connect();
                Socket far = accept()) {
            send(near, "x");
            assertThat(receive(far, 1)).isEqualTo("x");
            proxy.become(Condition.of(Mode.SILENT));
            send(near, "later");
            try (Socket waiting = connect()) {
                send(waiting, "new");
                assertReceivesNothing(far);
                server.setSoTimeout(SHORT_MILLIS);
                assertThatThrownBy(this::accept).isInstanceOf(SocketTimeoutException.class);
                server.setSoTimeout(PATIENCE_MILLIS);
                proxy.become(FORWARD);
                assertThat(receive(far, 5)).isEqualTo("later");
                try (Socket other = accept()) {
                    assertThat(receive(other, 3)).isEqualTo("new");
                }
            }
        }
    }

    @Test
    void aSilentLinkHidesTheEndOfAConnection() throws IOException {
        try (Socket near = connect();
                Socket far = accept()) {
            send(near, "x");
            assertThat(receive(far, 1)).isEqualTo("x");
            proxy.become(Condition.of(Mode.SILENT));
            near.shutdownOutput();
            assertReceivesNothing(far);
            proxy.become(FORWARD);
            assertEnds(far);
        }
    }

    @Test
    void aSlowLinkKeepsTheOrder() throws IOException {
        proxy.become(new Condition(Mode.SLOW, 150, 100_000));
        try (Socket near = connect();
                Socket far = accept()) {
            StringBuilder sent = new StringBuilder();
            for (int i = 0; i < 2_000; i++) {
                sent.append(i).append(' ');
            }
            send(near, sent.toString());
            proxy.become(FORWARD);
            send(near, "!");
            assertThat(receive(far, sent.length() + 1)).isEqualTo(sent + "!");
        }
    }

    @Test
    void aLinkThatIsSlowedAndHealedRepeatedlyKeepsTheOrder() throws Exception {
        int numbers = 20_000;
        try (Socket near = connect();
                Socket far = accept()) {
            CompletableFuture<Void> sender = CompletableFuture.runAsync(
                    () -> {
                        try {
                            for (int i = 0; i < numbers; i++) {
                                if (i % 200 == 0) {
                                    proxy.become(i % 400 == 0 ? new Condition(Mode.SLOW, 2, 10_000_000) : FORWARD);
                                }
                                send(near, String.format("%08d", i));
                            }
                            proxy.become(FORWARD);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    Thread::startVirtualThread);
            for (int i = 0; i < numbers; i++) {
                assertThat(receive(far, 8)).isEqualTo(String.format("%08d", i));
            }
            sender.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void aSlowLinkDelaysBytes() throws IOException {
        proxy.become(new Condition(Mode.SLOW, 3_600_000, 1_000_000));
        try (Socket near = connect();
                Socket far = accept()) {
            send(near, "x");
            assertReceivesNothing(far);
        }
    }

    @Test
    void aConnectionEndsIfItsTargetIsAway() throws IOException {
        server.close();
        assertNewConnectionEnds();
    }

    /** The connection ends, or is reset before it is whole. */
    private void assertNewConnectionEnds() throws IOException {
        try (Socket next = connect()) {
            assertEnds(next);
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    private static void assertReceivesNothing(Socket socket) throws IOException {
        socket.setSoTimeout(SHORT_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    private static void assertEnds(Socket socket) {
        int last;
        try {
            last = socket.getInputStream().read();
        } catch (SocketTimeoutException e) {
            throw new AssertionError("still open", e);
        } catch (IOException reset) {
            last = -1;
        }
        assertThat(last).isEqualTo(-1);
    }
}
