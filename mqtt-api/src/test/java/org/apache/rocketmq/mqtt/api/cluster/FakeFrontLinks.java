// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks;

/** The links of a gateway without MQTT ports that has run for a while. It reports no changes by itself. */
public final class FakeFrontLinks implements FrontLinks {
    private final List<Linked> linked = new CopyOnWriteArrayList<>();
    private final List<FrontProcess> stopped = new CopyOnWriteArrayList<>();
    volatile BooleanSupplier acceptsPlain = () -> false;
    volatile boolean hasListeners;
    volatile long acceptingMillis = FrontCensus.TIME_TO_LINK.toMillis();

    public void link(FrontProcess run, int connections) {
        linked.add(new Linked(run, "192.0.2.5", 2, connections));
    }

    public void unlink(FrontProcess run) {
        linked.removeIf(each -> each.run().equals(run));
    }

    void announceStop(FrontProcess run) {
        stopped.add(run);
    }

    @Override
    public Survey survey() {
        return new Survey(hasListeners, acceptingMillis, List.copyOf(linked), List.copyOf(stopped));
    }

    @Override
    public void onChange(Runnable listener) {}

    @Override
    public void acceptPlainWhile(BooleanSupplier isAllowed) {
        acceptsPlain = isAllowed;
    }
}
