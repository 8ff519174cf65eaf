// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import java.util.Comparator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses the member for the next message of a group, as its {@link Distribution} says. Event loop only. */
final class MemberChooser {

    private static final Comparator<Seat> BY_FREE_WINDOW = Comparator.comparingDouble(Seat::freePart)
            .thenComparing(Seat::givenNumber, Comparator.reverseOrder());

    private final Distribution distribution;

    /** The member that got the last message; null if it has left. */
    private @Nullable Seat last;

    MemberChooser(Distribution distribution) {
        this.distribution = distribution;
    }

    /**
     * Returns the member for a message; null if the message must wait.
     *
     * @param seats all members that take the message, at least one
     */
    @Nullable
    Seat choose(List<Seat> seats, Message message) {
        return switch (distribution) {
            case FREE_WINDOW -> seats.stream().filter(Seat::hasRoom).max(BY_FREE_WINDOW).orElse(null);
            case ROUND_ROBIN -> nextInRotation(seats);
            case RANDOM -> anyFree(seats);
            case STICKY -> ifFree(last != null && seats.contains(last) ? last : seats.get(0));
            case HASH_CLIENT -> byHash(seats, String.valueOf(message.publisher()));
            case HASH_TOPIC -> byHash(seats, message.topic().value());
        };
    }

    /** The member of the last message, if it acknowledges at once and may get several together; otherwise null. */
    @Nullable
    Seat sameAgain() {
        boolean mayRepeat = distribution == Distribution.FREE_WINDOW || distribution == Distribution.RANDOM;
        return mayRepeat && last != null && last.mayGetMore() ? last : null;
    }

    /** Whether a message may have to wait for its member while others are free. */
    boolean hasFixedMembers() {
        return switch (distribution) {
            case STICKY, HASH_CLIENT, HASH_TOPIC -> true;
            case FREE_WINDOW, ROUND_ROBIN, RANDOM -> false;
        };
    }

    void given(Seat seat) {
        last = seat;
    }

    void left(Seat seat) {
        if (last == seat) {
            last = null;
        }
    }

    private @Nullable Seat nextInRotation(List<Seat> seats) {
        int first = seats.indexOf(last) + 1;
        for (int i = 0; i < seats.size(); i++) {
            Seat next = seats.get((first + i) % seats.size());
            if (next.hasRoom()) {
                return next;
            }
        }
        return null;
    }

    private static @Nullable Seat anyFree(List<Seat> seats) {
        List<Seat> free = seats.stream().filter(Seat::hasRoom).toList();
        return free.isEmpty() ? null : free.get(ThreadLocalRandom.current().nextInt(free.size()));
    }

    private static @Nullable Seat byHash(List<Seat> seats, String key) {
        return ifFree(seats.get(Math.floorMod(key.hashCode() * 0x9E3779B9, seats.size())));
    }

    private static @Nullable Seat ifFree(Seat seat) {
        return seat.hasRoom() ? seat : null;
    }
}
