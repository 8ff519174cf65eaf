// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import java.util.Arrays;

/** What a gateway tells its fronts about itself. */
public enum Availability {
    /** It keeps its streams and takes no others. */
    NOT_READY(0),
    READY(1),
    /** It is overloaded, and gets streams only if no gateway is ready. */
    BUSY(2),
    /** Its streams must move, as fast as other gateways resume them. */
    DRAINING(3),
    /** As {@link #DRAINING}; the front closes the link after the last stream. */
    STOPPING(4),
    /** As {@link #STOPPING}, but there is no time to wait for other gateways. */
    STOPPING_NOW(5);

    final int code;

    Availability(int code) {
        this.code = code;
    }

    static Availability of(int code) {
        return Arrays.stream(values())
                .filter(each -> each.code == code)
                .findAny()
                .orElse(NOT_READY);
    }

    public boolean takesStreams() {
        return this == READY || this == BUSY;
    }

    public boolean isDraining() {
        return this == DRAINING || isStopping();
    }

    public boolean isStopping() {
        return this == STOPPING || this == STOPPING_NOW;
    }
}
