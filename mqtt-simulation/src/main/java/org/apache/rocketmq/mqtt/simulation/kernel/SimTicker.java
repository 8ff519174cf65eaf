// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Netty's view of the monotonic clock. */
record SimTicker(SimProcess process) implements Ticker {
    @Override
    public long initialNanoTime() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return process.machine().nanos();
    }

    @Override
    public void sleep(long time, TimeUnit unit) throws InterruptedException {
        process.host().sleep(Duration.ofNanos(unit.toNanos(time)));
    }
}
