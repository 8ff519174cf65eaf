// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import java.util.function.LongSupplier;

/** @deprecated use {@link PauseDetector} */
@Deprecated
public final class Stalls extends PauseDetector {

    public Stalls() {}

    public Stalls(LongSupplier clock) {
        super(clock);
    }

    public boolean stalledSince(long time) {
        return pausedSince(time);
    }
}
