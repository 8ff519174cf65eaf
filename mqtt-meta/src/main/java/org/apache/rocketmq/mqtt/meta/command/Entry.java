// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.ArrayList;
import java.util.List;

/**
 * An entry of the Raft log with commands of many sessions. They are applied in order. A repeated entry is not applied
 * again.
 *
 * @param nowMillis time at which the leader received the entry. This is the only clock of the state; it never
 *     decreases, and stands still while there is no leader
 * @param sender unique name of a metadata client, which sends one entry at a time
 * @param sequence number that grows by one with each entry of the sender. An entry with the same number as the last one
 *     gets the same reply, and changes nothing
 */
public record Entry(long nowMillis, String sender, long sequence, List<Command> commands) {

    public Entry with(Command last) {
        List<Command> all = new ArrayList<>(commands);
        all.add(last);
        return new Entry(nowMillis, sender, sequence, all);
    }

    public Entry withoutLast() {
        return new Entry(nowMillis, sender, sequence, commands.subList(0, commands.size() - 1));
    }

    /** An entry to send. Its commands are already encoded with {@link MetaCodec#COMMAND}. */
    public record Encoded(long nowMillis, String sender, long sequence, List<byte[]> commands) {}
}
