// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.jspecify.annotations.Nullable;

/**
 * The log positions between which a queue follows a binding. Later changes do not affect the messages that wait.
 *
 * @param until null while it lasts
 */
public record BindingPeriod(
        Binding binding, StartPoint from, @Nullable StartPoint until) implements QueueDefinition.Span {
    boolean contains(String broker, long logPosition) {
        return logPosition >= from.at(broker) && (until == null || logPosition < until.at(broker));
    }
}
