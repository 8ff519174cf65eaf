// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks;
import org.jspecify.annotations.Nullable;

/** The fronts at the links of a gateway, for operators. Thread-safe. */
public final class LinkedFronts implements FrontLinks {
    /** The metadata learns of a stop within seconds, so older ones are not needed. */
    private static final int MAX_STOPPED = 64;

    private final Host host;
    private final boolean hasListeners;
    private volatile Runnable listener = () -> {};
    private volatile BooleanSupplier isPlainAllowed = () -> false;

    // guarded by this object
    private final Map<Entry, FrontProcess> links = new LinkedHashMap<>();
    private final Set<FrontProcess> stopped = new LinkedHashSet<>();
    private @Nullable Long acceptingSince;

    /** One link; only its event loop changes it. */
    final class Entry {
        private final String address;
        volatile int streams;

        private Entry(String address) {
            this.address = address;
        }

        void identify(FrontProcess run, boolean isStopping) {
            synchronized (LinkedFronts.this) {
                links.replace(this, run);
                if (isStopping && stopped.add(run) && stopped.size() > MAX_STOPPED) {
                    stopped.remove(stopped.iterator().next());
                }
            }
            listener.run();
        }

        void remove() {
            synchronized (LinkedFronts.this) {
                links.remove(this);
            }
            listener.run();
        }
    }

    /** @param hasListeners see {@link Survey} */
    public LinkedFronts(Host host, boolean hasListeners) {
        this.host = host;
        this.hasListeners = hasListeners;
    }

    synchronized Entry add(String address) {
        Entry entry = new Entry(address);
        links.put(entry, new FrontProcess(address, "", 0));
        return entry;
    }

    synchronized void setAccepting(boolean isAccepting) {
        acceptingSince = isAccepting ? host.nanos() : null;
    }

    @Override
    public synchronized Survey survey() {
        Map<FrontProcess, Linked> byRun = new LinkedHashMap<>();
        links.forEach((link, run) -> byRun.merge(
                run,
                new Linked(run, link.address, 1, link.streams),
                (known, next) ->
                        new Linked(run, known.address(), known.links() + 1, known.connections() + next.connections())));
        return new Survey(
                hasListeners,
                acceptingSince == null ? -1 : TimeUnit.NANOSECONDS.toMillis(host.nanos() - acceptingSince),
                new ArrayList<>(byRun.values()),
                List.copyOf(stopped));
    }

    @Override
    public void onChange(Runnable changed) {
        listener = changed;
    }

    @Override
    public void acceptPlainWhile(BooleanSupplier isAllowed) {
        isPlainAllowed = isAllowed;
    }

    boolean acceptsPlain() {
        return isPlainAllowed.getAsBoolean();
    }
}
