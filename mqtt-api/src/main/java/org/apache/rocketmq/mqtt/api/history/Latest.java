// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A ring that overwrites the oldest elements. Has no locks, because event loops add to it. Safe for any thread. */
final class Latest<T> {

    private final AtomicReferenceArray<T> elements;
    private final AtomicLong added = new AtomicLong();

    Latest(int most) {
        elements = new AtomicReferenceArray<>(most);
    }

    void add(T element) {
        elements.setRelease(indexOf(added.getAndIncrement()), element);
    }

    private int indexOf(long number) {
        return (int) (number % elements.length());
    }

    /**
     * Since when no element is missing.
     *
     * @param created when this ring was created
     */
    long since(long created, ToLongFunction<T> time) {
        long end = added.get();
        T oldest = end <= elements.length() ? null : elements.getAcquire(indexOf(end));
        return oldest == null ? created : time.applyAsLong(oldest) + 1; // a lost one may have the same time
    }

    /** The oldest first. May leave out an element that is being added. */
    Stream<T> stream() {
        long end = added.get();
        return LongStream.range(Math.max(0, end - elements.length()), end)
                .mapToObj(number -> elements.getAcquire(indexOf(number)))
                .filter(Objects::nonNull);
    }
}
