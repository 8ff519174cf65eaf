// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.function.BooleanSupplier;

/** What a gateway knows of the fronts from its own links. Safe for any thread; no method blocks. */
public interface FrontLinks {
    Survey survey();

    /** Calls back on an event loop when a front tells its name, announces its stop, or loses a link. Must not block. */
    void onChange(Runnable listener);

    /**
     * Lets fronts of 2.2.0 link without TLS. Links that exist are not closed.
     *
     * @param isAllowed runs on an event loop for each such link, and must not block
     */
    void acceptPlainWhile(BooleanSupplier isAllowed);

    /**
     * One run of a front.
     *
     * @param name its address, until it has started and told its name
     * @param version empty until then
     * @param startedMillis by the front's clock; 0 until then
     */
    record FrontProcess(String name, String version, long startedMillis) {
        public boolean isNamed() {
            return startedMillis != 0;
        }
    }

    /** The links of a front to this gateway, and the clients on them. */
    record Linked(FrontProcess run, String address, int links, int connections) {}

    /**
     * @param hasListeners whether MQTT clients can connect to this gateway without a front
     * @param acceptingMillis for how long this gateway has accepted links; negative if it does not
     * @param stopped the latest runs that have announced their stop; they may still be linked
     */
    record Survey(boolean hasListeners, long acceptingMillis, List<Linked> linked, List<FrontProcess> stopped) {
        public static final Survey NONE = new Survey(false, -1, List.of(), List.of());
    }
}
