// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * Where a message was before its broker lost it. The gateway that had acknowledged it has stored it again, and a session
 * that had passed this place must not get it twice [MQTT-4.3.3-2].
 *
 * @param position the log position that the message had in its light queues
 * @param lostUpTo the first log position behind all that were lost with it
 */
public record FormerPlace(String broker, long position, long lostUpTo) {
    /** Whether a reader has passed this place, if it has come to a log position without a gap. */
    public boolean isPassedAt(long next) {
        return position < next && next < lostUpTo;
    }
}
