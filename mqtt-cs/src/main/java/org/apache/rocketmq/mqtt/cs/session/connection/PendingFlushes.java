// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.PortCall;

/** Flushes the connections of one event loop that have sent packets, each once, after the loop's current task. */
public final class PendingFlushes implements Runnable {

    private final EventExecutor loop;
    private List<Output> written = new ArrayList<>();

    /** A connection with packets that are written and not flushed. */
    public interface Output {
        void flush();
    }

    public PendingFlushes(EventExecutor loop) {
        this.loop = loop;
    }

    /** To be called once for each connection until it is flushed. */
    public void add(Output output) {
        assert loop.inEventLoop();
        written.add(output);
        if (written.size() == 1) {
            PortCall.execute(loop, this);
        }
    }

    @Override
    public void run() {
        List<Output> now = written;
        written = new ArrayList<>(); // a flush may cause further packets
        now.forEach(Output::flush);
    }
}
