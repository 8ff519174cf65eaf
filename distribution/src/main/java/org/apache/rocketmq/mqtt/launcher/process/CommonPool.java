// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import org.apache.rocketmq.mqtt.common.runtime.HostProcess;

/**
 * With fewer than three processors, Java has a single thread for the asynchronous steps of all {@code CompletableFuture}s. Each
 * answer to the JDK's HTTP client has such a step, and so has each log entry at a follower of the Raft library. With a second thread,
 * a step that waits does not stop all others.
 */
public final class CommonPool {

    private CommonPool() {}

    /** Runs as early as possible, also inside another program: Java reads the setting once, at the first use. */
    public static void keep() {
        if (Runtime.getRuntime().availableProcessors() < 3) {
            HostProcess.setDefault("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
        }
    }
}
