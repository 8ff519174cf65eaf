// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Passes changes of brokers on to several listeners, in the order in which they were added. Thread-safe. */
final class BrokerListeners implements BrokerListener {

    private final List<BrokerListener> all = new CopyOnWriteArrayList<>();

    void add(BrokerListener listener) {
        all.add(listener);
    }

    @Override
    public void onAvailable(Broker broker) {
        all.forEach(listener -> listener.onAvailable(broker));
    }

    @Override
    public void onLoss(Broker broker) {
        all.forEach(listener -> listener.onLoss(broker));
    }
}
