// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** What a gateway keeps of something that it has stored, to store it again if the broker loses it. Immutable. */
public sealed interface Spare permits MessageSpare, RequestSpare, Spare.OfEvents {

    /** The log position that must become safe. */
    long place();

    /** Gives lost spares their order. */
    long firstPlace();

    /** Approximately, in bytes. */
    long weight();

    /** For the log. */
    String topic();

    /** The message with a place that a broker has lost. Each log generation begins behind all earlier positions. */
    static Message lostAt(Broker broker, long place, Message message) {
        FormerPlace lost = new FormerPlace(broker.name(), place, broker.startOfGenerationAfter(place));
        return message.withFormerPlaces(
                Stream.concat(message.formerPlaces().stream(), Stream.of(lost)).toList());
    }

    static long firstPlace(Message message, long place) {
        return message.formerPlaces().isEmpty()
                ? place
                : message.formerPlaces().getFirst().position();
    }

    /**
     * The spare of events or receipts that were stored with one request. They have no light queues and no order.
     *
     * @param storeAgain fails with RETRY if it must be called again
     */
    record OfEvents(String topic, long place, long weight, Supplier<CompletionStage<Void>> storeAgain)
            implements Spare {
        @Override
        public long firstPlace() {
            return place;
        }
    }
}
