// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.util.Comparator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.cs.Distribution;
import org.jspecify.annotations.Nullable;

/** Chooses the member for the next message of a group, as its {@link Distribution} says. Event loop only. */
final class MemberChooser {

    private static final Comparator<MemberState> BY_FREE_WINDOW = Comparator.comparingDouble(MemberState::freePart)
            .thenComparing(MemberState::givenNumber, Comparator.reverseOrder());
    private static final Comparator<MemberState> BY_MESSAGES = Comparator.comparingInt(
                    (MemberState state) -> state.held.size())
            .thenComparingLong(MemberState::givenNumber);

    private final Host host;
    private final Distribution distribution;

    /** The member that got the last message; null if it has left. */
    private @Nullable MemberState last;

    MemberChooser(Host host, Distribution distribution) {
        this.host = host;
        this.distribution = distribution;
    }

    /**
     * Returns the member for a message; null if the message must wait.
     *
     * @param members all members that take the message, at least one
     */
    @Nullable
    MemberState choose(List<MemberState> members, Message message) {
        return switch (distribution) {
            case FREE_WINDOW -> withMostRoom(members);
            case ROUND_ROBIN -> nextInRotation(members);
            case RANDOM -> anyFree(members);
            case STICKY -> ifFree(last != null && members.contains(last) ? last : members.get(0));
            case HASH_CLIENT -> byHash(members, String.valueOf(message.publisher()));
            case HASH_TOPIC -> byHash(members, message.topic().value());
        };
    }

    /**
     * Most libraries acknowledge before the work, so the window of a member that acknowledges at once says nothing
     * about its speed. Such members get equal shares.
     * See {@code GroupDispatcherTest#membersThatAcknowledgeAtOnceGetEqualShares}.
     */
    private static @Nullable MemberState withMostRoom(List<MemberState> members) {
        MemberState best = null;
        MemberState nextQuick = null;
        for (MemberState each : members) {
            if (each.hasRoom()) {
                best = best == null || BY_FREE_WINDOW.compare(each, best) > 0 ? each : best;
                if (each.isQuick() && (nextQuick == null || BY_MESSAGES.compare(each, nextQuick) < 0)) {
                    nextQuick = each;
                }
            }
        }
        return best != null && best.isQuick() ? nextQuick : best;
    }

    /** Whether a message may have to wait for its member while others are free. */
    boolean hasFixedMembers() {
        return switch (distribution) {
            case STICKY, HASH_CLIENT, HASH_TOPIC -> true;
            case FREE_WINDOW, ROUND_ROBIN, RANDOM -> false;
        };
    }

    void given(MemberState state) {
        last = state;
    }

    void left(MemberState state) {
        if (last == state) {
            last = null;
        }
    }

    private @Nullable MemberState nextInRotation(List<MemberState> members) {
        int first = members.indexOf(last) + 1;
        for (int i = 0; i < members.size(); i++) {
            MemberState next = members.get((first + i) % members.size());
            if (next.hasRoom()) {
                return next;
            }
        }
        return null;
    }

    private @Nullable MemberState anyFree(List<MemberState> members) {
        List<MemberState> free = members.stream().filter(MemberState::hasRoom).toList();
        return free.isEmpty() ? null : free.get(host.random().nextInt(free.size()));
    }

    private static @Nullable MemberState byHash(List<MemberState> members, String key) {
        return ifFree(members.get(Math.floorMod(key.hashCode() * 0x9E3779B9, members.size())));
    }

    private static @Nullable MemberState ifFree(MemberState state) {
        return state.hasRoom() ? state : null;
    }
}
