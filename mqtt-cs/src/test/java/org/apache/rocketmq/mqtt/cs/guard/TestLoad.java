// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

/** Sets the load of a gateway, for the tests of other packages. */
public enum TestLoad {
    NORMAL(0),
    SLOWING(85),
    REFUSING(99);

    /** Enough for each change of the level. */
    private static final int SAMPLES = 20;

    private final int memoryPercent;

    TestLoad(int memoryPercent) {
        this.memoryPercent = memoryPercent;
    }

    public void applyTo(OverloadMonitor monitor) {
        for (int i = 0; i < SAMPLES; i++) {
            monitor.update(new LoadSample(memoryPercent, 0, 0, 0));
        }
    }
}
