// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.mqtt.common.port.Meters;

/** A metric that goes up and down. Cheap to update from many event loops. Thread-safe. */
public final class Gauge {

    private final LongAdder value = new LongAdder();

    public Gauge(Meters meters, String name) {
        meters.gauge(name, value::sum);
    }

    public long value() {
        return value.sum();
    }

    public void up() {
        value.increment();
    }

    public void down() {
        value.decrement();
    }

    public void add(long amount) {
        value.add(amount);
    }
}
