// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DuplexChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LingeringCloseTest {
    @ParameterizedTest
    @CsvSource({"0, 1", "2, 3", "100, 6"})
    void waitsWhileTheClientSendsButNotForEver(int sendingSeconds, int closedAfterSeconds) {
        Socket socket = new Socket();
        socket.freezeTime();
        LingeringClose.close(socket, Duration.ofSeconds(1));

        int seconds = 0;
        for (; socket.isOpen() && seconds < 100; seconds++) {
            if (seconds < sendingSeconds) {
                socket.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
            }
            socket.advanceTimeBy(1, TimeUnit.SECONDS);
            socket.runPendingTasks();
        }

        assertThat(seconds).isEqualTo(closedAfterSeconds);
        assertThat(socket.isOutputShutdown()).isTrue();
    }

    private static final class Socket extends EmbeddedChannel implements DuplexChannel {
        private boolean isOutputShutdown;

        @Override
        public boolean isInputShutdown() {
            return false;
        }

        @Override
        public boolean isOutputShutdown() {
            return isOutputShutdown;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public ChannelFuture shutdownOutput() {
            return shutdownOutput(newPromise());
        }

        @Override
        public ChannelFuture shutdownOutput(ChannelPromise promise) {
            isOutputShutdown = true;
            return promise.setSuccess();
        }

        @Override
        public ChannelFuture shutdownInput() {
            return shutdownInput(newPromise());
        }

        @Override
        public ChannelFuture shutdownInput(ChannelPromise promise) {
            throw new AssertionError("the input must stay open");
        }

        @Override
        public ChannelFuture shutdown() {
            return shutdownInput();
        }

        @Override
        public ChannelFuture shutdown(ChannelPromise promise) {
            return shutdownInput(promise);
        }
    }
}
