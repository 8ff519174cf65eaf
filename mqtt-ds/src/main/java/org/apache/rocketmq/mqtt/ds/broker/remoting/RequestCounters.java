// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.util.function.IntConsumer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.remoting.protocol.RequestCode;

/** Counts the requests to brokers, by their code. Thread-safe. */
public final class RequestCounters implements IntConsumer {
    private final Meters.Counter sends;
    private final Meters.Counter pulls;
    private final Meters.Counter others;

    public RequestCounters(Meters meters) {
        sends = meters.counter("mqtt_broker_requests", "kind", "send");
        pulls = meters.counter("mqtt_broker_requests", "kind", "pull");
        others = meters.counter("mqtt_broker_requests", "kind", "other");
    }

    @Override
    public void accept(int code) {
        switch (code) {
            case RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2 ->
                sends.increment();
            case RequestCode.PULL_MESSAGE, RequestCode.QUERY_CONSUME_QUEUE -> pulls.increment();
            default -> others.increment();
        }
    }
}
