// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;

/**
 * The spare of a {@link RouteRequest}. Without it, a message that is stored again would miss the subscriptions that its
 * gateway did not know.
 *
 * @param key the unique key of the request, from which that of its copy follows
 */
record RequestSpare(RouteRequest request, SenderKey sender, String key, long place) implements Spare {
    /** Approximately, for the hash of a queue in its set. */
    private static final int BYTES_PER_QUEUE = 100;

    /** Its former place tells the reader that it may have been answered. */
    RouteRequest lostAt(Broker broker) {
        return new RouteRequest(
                Spare.lostAt(broker, place, request.message()), request.node(), request.run(), request.served());
    }

    @Override
    public long firstPlace() {
        return Spare.firstPlace(request.message(), place);
    }

    @Override
    public long weight() {
        return request.message().weight()
                + (long) BYTES_PER_QUEUE * (1 + request.served().size());
    }

    @Override
    public String topic() {
        return request.message().topic().value();
    }
}
