// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The figures of a period, for one gateway or their sum. All but the connections and the backlog are per second.
 *
 * @param storeMillis sum of the times of the {@code stored} messages
 * @param cores processor time
 */
public record Load(
        double connections,
        double backlog,
        double received,
        double sent,
        double discarded,
        double stored,
        double storeMillis,
        double cores) {

    static final int VALUES = 8;
    static final Load NONE = of(index -> 0);

    static Load between(Reading earlier, Reading later) {
        double seconds = Math.max(1, later.atMillis() - earlier.atMillis()) / 1_000.0;
        return new Load(
                later.connections(),
                later.backlog(),
                (later.received() - earlier.received()) / seconds,
                (later.sent() - earlier.sent()) / seconds,
                (later.discarded() - earlier.discarded()) / seconds,
                (later.stored() - earlier.stored()) / seconds,
                (later.storeMillis() - earlier.storeMillis()) / seconds,
                (later.processorMillis() - earlier.processorMillis()) / seconds / 1_000);
    }

    /** @param value by the index of the component */
    static Load of(IntToDoubleFunction value) {
        double[] all = IntStream.range(0, VALUES).mapToDouble(value).toArray();
        return new Load(all[0], all[1], all[2], all[3], all[4], all[5], all[6], all[7]);
    }

    double[] values() {
        return new double[] {connections, backlog, received, sent, discarded, stored, storeMillis, cores};
    }

    Load plus(Load other) {
        double[] own = values();
        double[] others = other.values();
        return of(i -> own[i] + others[i]);
    }

    /** The average of this one, which stands for some periods, and one more. */
    Load averaged(int periods, Load next) {
        double[] own = values();
        double[] added = next.values();
        return of(i -> (own[i] * periods + added[i]) / (periods + 1));
    }
}
