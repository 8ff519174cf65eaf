// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.Iterator;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Lets an event loop serve its other connections while one client has work for very many subscriptions. */
public final class Slices {
    /** So many subscriptions take a few milliseconds. */
    public static final int SIZE = 500;

    private Slices() {}

    /** Runs the first slice at once, and each further one after the event loop has read its sockets. */
    public static <T> void forEach(SessionOwner owner, Iterator<T> items, Consumer<T> action, Runnable then) {
        for (int i = 0; items.hasNext() && (i < SIZE || owner.executor().isShuttingDown()); i++) {
            action.accept(items.next());
        }
        if (items.hasNext()) {
            Future<?> _ = owner.executor()
                    .schedule(
                            () -> PortCall.run(() -> forEach(owner, items, action, then), owner),
                            0,
                            TimeUnit.NANOSECONDS);
        } else {
            then.run();
        }
    }
}
