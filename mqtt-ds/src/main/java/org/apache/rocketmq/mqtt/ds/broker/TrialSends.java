// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A broker that could not store gets messages again only when it has stored one byte for a trial.
 *
 * @param queues returns a queue of a broker that no client or service reads; null if the broker needs no trial
 * @param needsSlave whether a message counts as stored only if a slave has confirmed it
 */
public record TrialSends(Function<Broker, @Nullable QueueAddress> queues, long timeoutMillis, boolean needsSlave) {}
