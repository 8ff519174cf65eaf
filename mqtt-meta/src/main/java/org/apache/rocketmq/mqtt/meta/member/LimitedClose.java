// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the Raft server in a limited time. The library can wait for ever if an entry arrives while it closes. */
final class LimitedClose {

    private static final Logger LOG = LoggerFactory.getLogger(LimitedClose.class);

    private LimitedClose() {}

    /** Interrupts the closing after the patience, and then waits as long again. */
    static void close(Closeable server, Duration patience, Host host) throws IOException {
        FutureTask<Boolean> closing = new FutureTask<>(() -> {
            server.close();
            return true;
        });
        ExecutorService thread = host.newPool("mqtt-meta-close", 1, 1);
        thread.execute(closing);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the Raft server did not close in {} ms and is interrupted", patience.toMillis());
                thread.shutdownNow();
            }
            closing.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the Raft server did not close", e);
        }
    }
}
