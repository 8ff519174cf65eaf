// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.OpenChannels;
import org.apache.rocketmq.mqtt.cs.PortCall;

/**
 * Closes the QUIC connections of one listener. A close discards all bytes that the client has not received, so a connection
 * with last packets stays until its client closes it, or for three seconds. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
final class ClosingConnections {

    private static final Duration LINGER = Duration.ofSeconds(3);

    /** Further connections are closed at once. */
    private static final int MAX_LINGERING = 10_000;

    private static final int CONNECTION_REFUSED = 2;

    private final OpenChannels connections = new OpenChannels();

    void linger(QuicChannel connection) {
        if (connections.size() >= MAX_LINGERING) {
            close(connection);
            return;
        }
        connections.add(connection);
        Future<?> timer =
                connection.eventLoop().schedule(() -> close(connection), LINGER.toNanos(), TimeUnit.NANOSECONDS);
        connection.closeFuture().addListener(closed -> timer.cancel(false));
    }

    /** Closes after the current task: the library can answer a new client only when it has read its first packet. */
    void close(QuicChannel connection) {
        connections.add(connection);
        PortCall.execute(connection.eventLoop(), () -> {
            if (connection.isOpen()) {
                boolean isEstablished = connection.isActive();
                connection.close(isEstablished, isEstablished ? 0 : CONNECTION_REFUSED, Unpooled.EMPTY_BUFFER);
            }
        });
    }

    /** Blocks until the present ones are closed. */
    void await(Host host) {
        Blocking.await(host, connections.closed(), LINGER.multipliedBy(2));
    }
}
