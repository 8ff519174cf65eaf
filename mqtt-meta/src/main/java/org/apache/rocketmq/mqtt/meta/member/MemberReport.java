// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.meta.command.Answer;

/**
 * What a member tells the others about itself, as the answer to their {@link Probe}s.
 *
 * @param mayLead whether it is ready, and has not given up its leadership recently
 * @param unreached the members from which it gets no answers
 * @param complaints by the address of a member, the gateways that have told this one that they do not reach it
 */
record MemberReport(
        DiskRoom.Level room,
        DiskDelay disk,
        boolean mayLead,
        Set<String> unreached,
        Map<String, Set<String>> complaints) {

    private static final String USUAL = "usual";
    private static final String WORST = "worst";
    private static final String HANGS = "hangs";
    private static final String MAY_LEAD = "mayLead";
    private static final String UNREACHED = "unreached";
    private static final String COMPLAINT = "complaint";

    Answer answer() {
        Map<String, Long> values = new HashMap<>();
        values.put(room.name(), 1L);
        values.put(USUAL, disk.usualMillis());
        values.put(WORST, disk.worstMillis());
        values.put(HANGS, disk.hangs() ? 1L : 0L);
        values.put(MAY_LEAD, mayLead ? 1L : 0L);
        unreached.forEach(member -> values.put(String.join("\n", UNREACHED, member), 1L));
        complaints.forEach((member, gateways) ->
                gateways.forEach(gateway -> values.put(String.join("\n", COMPLAINT, member, gateway), 1L)));
        return new Answer.BookmarkValues(values);
    }

    /** Reads an {@link #answer}. A member that is starting sends no values. */
    static MemberReport of(Answer answer) {
        Map<String, Long> values = ((Answer.BookmarkValues) answer).values();
        Set<String> unreached = new HashSet<>();
        Map<String, Set<String>> complaints = new HashMap<>();
        for (String key : values.keySet()) {
            String[] parts = key.split("\n", 3);
            if (parts.length == 2 && parts[0].equals(UNREACHED)) {
                unreached.add(parts[1]);
            } else if (parts.length == 3 && parts[0].equals(COMPLAINT)) {
                complaints.computeIfAbsent(parts[1], any -> new HashSet<>()).add(parts[2]);
            }
        }
        DiskDelay disk = new DiskDelay(
                values.getOrDefault(USUAL, DiskDelay.UNKNOWN.usualMillis()),
                values.getOrDefault(WORST, DiskDelay.UNKNOWN.worstMillis()),
                values.getOrDefault(HANGS, 0L) != 0);
        DiskRoom.Level room = Stream.of(DiskRoom.Level.values())
                .filter(level -> values.containsKey(level.name()))
                .findAny()
                .orElse(DiskRoom.Level.AMPLE);
        return new MemberReport(room, disk, values.getOrDefault(MAY_LEAD, 0L) != 0, unreached, complaints);
    }
}
