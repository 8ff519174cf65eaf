// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;

/** An embedded channel with a frozen clock. Like a real event loop, it runs no task in the middle of another. */
final class ManualSocket extends EmbeddedChannel {
    /** Whether the client has stopped reading. */
    boolean isFull;

    ManualSocket() {
        freezeTime();
    }

    @Override
    public void runPendingTasks() {
        // Netty calls this after each write. The tasks wait for runTasks.
    }

    /** Returns whether a task was due. */
    boolean runTasks() {
        boolean isDue = hasPendingTasks();
        super.runPendingTasks();
        checkException();
        return isDue;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) throws Exception {
        if (!isFull) {
            super.doWrite(buffer);
        }
    }
}
