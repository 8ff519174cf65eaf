// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;

/** Publishes events of clients in one format. */
interface EventSink {

    /** Whether anyone receives the events. Any thread. */
    boolean isUsed();

    /** Publishes events of one tenant in their order. @return completes when its next events may follow; never fails */
    CompletionStage<Void> publish(List<ClientEvent> events);
}
