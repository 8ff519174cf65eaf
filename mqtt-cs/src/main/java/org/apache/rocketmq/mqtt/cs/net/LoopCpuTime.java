// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;
import org.apache.rocketmq.mqtt.common.port.Meters;

/**
 * Counts the processor time of one event loop, on that loop. Unlike the time of the process, it leaves out the compilers
 * of a new gateway, which would make an autoscaler add even more gateways.
 */
public final class LoopCpuTime implements Runnable {
    private final LongSupplier cpuNanos;
    private final Meters.Counter millis;
    private long counted;

    LoopCpuTime(LongSupplier cpuNanos, Meters.Counter millis) {
        this.cpuNanos = cpuNanos;
        this.millis = millis;
    }

    /** Measures until the loops end. */
    @SuppressWarnings("FutureReturnValueIgnored")
    public static void measure(ClientLoops loops, Meters meters) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long count = StreamSupport.stream(loops.group().spliterator(), false).count();
        meters.gauge("mqtt_event_loops", () -> count);
        if (threads.isCurrentThreadCpuTimeSupported()) {
            Meters.Counter millis = meters.counter("mqtt_event_loop_cpu_ms");
            loops.group()
                    .forEach(loop -> loop.scheduleWithFixedDelay(
                            new LoopCpuTime(threads::getCurrentThreadCpuTime, millis), 0, 1, TimeUnit.SECONDS));
        }
    }

    @Override
    public void run() {
        long total = TimeUnit.NANOSECONDS.toMillis(cpuNanos.getAsLong());
        if (total > counted) { // the JVM reports -1 while its measurement is turned off
            millis.add(total - counted);
            counted = total;
        }
    }
}
