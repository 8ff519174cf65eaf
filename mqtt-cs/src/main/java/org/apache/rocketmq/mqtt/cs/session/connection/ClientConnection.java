// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;

/** The connection of an accepted client, as the parts of its session use it. Event loop only. */
public interface ClientConnection {

    ConnectedClient client();

    /** Sends a packet, or drops it if the session has ended. */
    void send(OutgoingPacket packet);

    /** Ends the session at once and closes the connection. Does nothing if the session has ended. */
    void close(DisconnectReason reason, String detail);

    /** Closes a connection that may work, when the acknowledgements that are on their way have arrived. */
    void closeAfterAcks(DisconnectReason reason, String detail);

    /** Closes the connection because the client violated the protocol [MQTT-4.8.0-1]. */
    void reject(Fault fault);

    boolean hasEnded();

    /** Whether the gateway reads no further packets. Earlier ones may still wait. */
    boolean hasInputEnded();

    EventExecutor executor();

    /** Calls a port. One of the callbacks runs on the event loop, even if the session has ended meanwhile. */
    <T> void call(Supplier<CompletionStage<T>> port, Consumer<? super T> onSuccess, Consumer<Throwable> onFailure);

    /** Runs a task behind those that wait on the event loop, even if the session has ended meanwhile. */
    void execute(Runnable task);

    /** Runs a task later on the event loop, even if the session has ended meanwhile, unless the task is cancelled. */
    Future<?> schedule(Runnable task, Duration delay);
}
