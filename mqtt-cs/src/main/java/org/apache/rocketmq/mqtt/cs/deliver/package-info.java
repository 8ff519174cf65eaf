// SPDX-License-Identifier: Apache-2.0
/**
 * Delivers messages of light queues, retained messages and messages of shared groups to an outlet, independent of its
 * protocol: subscriptions, reading, order, in-flight window, retries. {@code SessionDelivery} shows how the parts work
 * together.
 *
 * <p>A class uses only those below it. From the top: {@code SessionDelivery}, {@code OfferedMessages}, {@code
 * SessionMerges}, {@code QueueSubscription} and {@code BrokerMerge}, {@code QueueDelivery}, {@code SubscriptionTerms},
 * {@code Cursor}. An <em>early</em> message is stored and announced with its content, but its entry is not read from
 * the light queue yet. A session that sends it keeps its log position in {@code SentAhead} until the cursor gets there.
 */
@NullMarked
package org.apache.rocketmq.mqtt.cs.deliver;

import org.jspecify.annotations.NullMarked;
