// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose client has shown no activity for one and a half times its keep-alive [MQTT-3.1.2-24]. Parts
 * of packets count, in both directions: a device cannot ping while it sends a large message, and many cannot while they
 * read one. The timer is set again only when it fires, so a packet only costs a look at the clock. Event loop only.
 * See {@code BadLinksTest#aClientThatSendsALongPacketIsAliveUntilItsBytesStop_MQTT_3_1_2_24}.
 */
public final class KeepAlive implements Runnable {

    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final EventExecutor loop;
    private final ClientConnection connection;
    private final BooleanSupplier waitsForGateway;
    private final long timeoutNanos;
    private long receivedAt;
    private boolean expired;
    private @Nullable Future<?> timer;

    /** @param seconds more than 0 */
    public KeepAlive(ClientConnection connection, BooleanSupplier waitsForGateway, int seconds) {
        this.loop = connection.executor();
        this.connection = connection;
        this.waitsForGateway = waitsForGateway;
        this.timeoutNanos = TimeUnit.SECONDS.toNanos(seconds) * 3 / 2;
    }

    public void start() {
        received();
        schedule(timeoutNanos);
    }

    public void received() {
        receivedAt = loop.ticker().nanoTime();
    }

    public void stop() {
        Timers.cancel(timer);
    }

    @Override
    public void run() {
        if (waitsForGateway.getAsBoolean()) {
            received(); // the client may have sent packets that the gateway has not read, or wait for the rest of one
        }
        long left = receivedAt + timeoutNanos - loop.ticker().nanoTime();
        if (left > 0) {
            expired = false;
            schedule(left);
        } else if (!expired) {
            // The event loop may have been late, so that packets wait in the socket. It reads once more before the
            // client is blamed. (SessionHandlerTest#readsItsSocketOnceMoreBeforeAKeepAliveTimeout)
            expired = true;
            schedule(RECHECK_NANOS);
        } else {
            connection.close(
                    DisconnectReason.KEEP_ALIVE,
                    "no packet for " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
        }
    }

    private void schedule(long nanos) {
        timer = loop.schedule(this, nanos, TimeUnit.NANOSECONDS);
    }
}
