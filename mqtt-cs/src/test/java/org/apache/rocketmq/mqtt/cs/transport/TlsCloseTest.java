// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The gateway closes a connection whose socket is full. */
final class TlsCloseTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(SslHandler.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private final Socket gateway = new Socket();
    private final EmbeddedChannel client = new EmbeddedChannel();

    private static final class Socket extends EmbeddedChannel {
        boolean isFull;

        @Override
        protected void doWrite(ChannelOutboundBuffer bytes) throws Exception {
            if (!isFull) {
                super.doWrite(bytes);
            }
        }
    }

    @BeforeEach
    void connect(@TempDir Path folder) throws Exception {
        warnings.start();
        log.addAppender(warnings);
        log.setLevel(Level.WARN);
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("gateway").write(folder, "gateway");
        var context = SslContextBuilder.forServer(
                        files.certificate().toFile(), files.key().toFile())
                .build();
        gateway.freezeTime();
        gateway.pipeline().addLast(TlsContext.newHandler(context, gateway.alloc()), new TlsResultHandler((_, _) -> {}));
        SSLEngine engine = authority.trusting(null).createSSLEngine();
        engine.setUseClientMode(true);
        client.pipeline().addLast(new SslHandler(engine));
        for (int flight = 0; flight < 3; flight++) {
            pass(client, gateway);
            pass(gateway, client);
        }
        gateway.isFull = true;
        var _ = gateway.writeAndFlush(Unpooled.copiedBuffer("last", UTF_8));
    }

    @AfterEach
    void end() {
        log.detachAppender(warnings);
        log.setLevel(null);
        client.finishAndReleaseAll();
        gateway.finishAndReleaseAll();
    }

    @Test
    void aDeadLinkIsClosedAfterThreeSecondsWithoutAWarning() {
        ChannelFuture closed = gateway.pipeline().close();

        after(3);

        assertThat(gateway.isOpen()).isFalse();
        assertThat(closed.isDone()).isTrue();
        assertThat(warnings.list).isEmpty();
    }

    @Test
    void aSlowClientGetsTheLastPacketAndCloseNotify() {
        ChannelFuture closed = gateway.pipeline().close();
        after(2);

        gateway.isFull = false;
        gateway.unsafe().flush();
        pass(gateway, client);

        ByteBuf last = client.readInbound();
        assertThat(last.toString(UTF_8)).isEqualTo("last");
        last.release();
        assertThat(client.pipeline().get(SslHandler.class).engine().isInboundDone())
                .isTrue();
        gateway.runPendingTasks();
        assertThat(closed.isSuccess()).isTrue();
    }

    private void after(int seconds) {
        gateway.advanceTimeBy(seconds, TimeUnit.SECONDS);
        gateway.runPendingTasks();
    }

    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
