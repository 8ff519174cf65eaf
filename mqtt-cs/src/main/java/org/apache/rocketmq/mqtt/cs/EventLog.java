// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Counts events that clients cause, and logs them. Each kind of event has its own {@link LogThrottle}, so that clients
 * cannot fill the disk; suppressed events are logged at level DEBUG. Thread-safe after the kinds are added.
 */
public final class EventLog {

    private final Logger log;
    private final Level level;
    private final LongSupplier nanoClock;
    private final Map<Enum<?>, Event> events = new HashMap<>();

    private record Event(Counter counter, LogThrottle throttle) {}

    public EventLog(Logger log, Level level, LongSupplier nanoClock) {
        this.log = log;
        this.level = level;
        this.nanoClock = nanoClock;
    }

    /** @param counters creates the counter of a kind; the parameter is the kind's name in lower case */
    public <K extends Enum<K>> EventLog with(Class<K> kinds, Function<String, Counter> counters) {
        for (K kind : kinds.getEnumConstants()) {
            Counter counter = counters.apply(kind.name().toLowerCase(Locale.ROOT));
            events.put(kind, new Event(counter, LogThrottle.everyTenSeconds(nanoClock)));
        }
        return this;
    }

    /** Counts an event without logging it. */
    public void count(Enum<?> kind) {
        event(kind).counter.increment();
    }

    public void add(Enum<?> kind, String text) {
        Event event = event(kind);
        event.counter.increment();
        if (event.throttle.isDue()) {
            log.atLevel(level).log("{}; {} others since the last such line", text, event.throttle.suppressed());
        } else {
            log.debug(text);
        }
    }

    private Event event(Enum<?> kind) {
        return Objects.requireNonNull(events.get(kind));
    }
}
