// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import com.google.common.base.Ticker;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** The monotonic clock of a host, for Guava's caches. */
public final class HostTicker extends Ticker {
    private final Host host;

    public HostTicker(Host host) {
        this.host = host;
    }

    @Override
    public long read() {
        return host.nanos();
    }
}
