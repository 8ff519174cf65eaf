// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Delivery;

/**
 * The messages that a member of a shared group has not answered.
 *
 * @param move see {@code GroupMove.id}; {@link #NO_MOVE} if the member stays where it is
 * @param again the messages that the group must give to the member again
 */
public record Kept(long move, List<Delivery.Queued> messages, List<Delivery.Queued> again) {
    public static final long NO_MOVE = 0;
}
