// SPDX-License-Identifier: Apache-2.0
/**
 * Replays: reads the messages of a topic filter from the consume queues of its parent topic, since a light queue has only
 * what was subscribed to. Old and new messages come from the same queues, so there is no seam between them.
 *
 * <p>The thread {@code mqtt-replay} owns the state of this package.
 */
@NullMarked
package org.apache.rocketmq.mqtt.ds.replay;

import org.jspecify.annotations.NullMarked;
