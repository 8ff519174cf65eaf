// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/** One thread of a backend service. It sends a message when the send of the previous one has returned. */
final class ServiceSender extends SdkClient {

    /** Returns when the message is stored. */
    interface Send {
        void send(Publish message) throws Exception;
    }

    private final Send send;

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.DiscardPolicy());

    /** The thread, while it takes messages from a source. */
    private volatile @Nullable Thread publishing;

    ServiceSender(Send send, Listener events) {
        super(events, filter -> {
            throw new UnsupportedOperationException("a service only sends");
        });
        this.send = send;
    }

    @Override
    public void publish(Supplier<@Nullable Publish> next, int most) {
        if (!Thread.currentThread().equals(publishing)) { // else an acknowledgement calls, and the loop goes on
            thread.execute(() -> sendAll(next, most));
        }
    }

    private void sendAll(Supplier<@Nullable Publish> next, int most) {
        publishing = Thread.currentThread();
        for (int i = 0; i < most && !thread.isShutdown(); i++) {
            Publish message = next.get();
            if (message == null) {
                break;
            }
            try {
                send.send(message);
                events.acknowledged(message);
            } catch (Exception e) {
                failed(message, e);
            }
        }
        publishing = null;
    }

    @Override
    public CompletableFuture<Void> disconnect() {
        thread.shutdownNow();
        return CompletableFuture.completedFuture(null);
    }
}
