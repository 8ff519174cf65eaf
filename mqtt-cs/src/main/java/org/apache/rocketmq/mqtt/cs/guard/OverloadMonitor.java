// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.PlatformDependent;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.OverloadSettings;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures every {@link OverloadSignal} ten times a second and reacts to overload: it slows publishers first, then
 * rejects new clients. Deliveries and acknowledgements continue. {@link OverloadState} has the rules.
 *
 * <p>One for each node. One thread calls {@link #start} and {@link #update}; the other methods are thread-safe.
 */
public final class OverloadMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(OverloadMonitor.class);
    private static final long PERIOD_MILLIS = 100;

    private final Host host;
    private final OverloadSettings settings;
    private final Counter pauses;
    private final List<LoopLag> lags = new CopyOnWriteArrayList<>();
    private final List<PublishThrottle> throttles = new CopyOnWriteArrayList<>();
    private volatile OverloadState state = OverloadState.NORMAL;
    private volatile boolean rejectsClients;
    private volatile @Nullable StoreLatency storeLatency;

    /** Highest values since the overload began. Used by the thread that calls {@link #update}, like the next field. */
    private LoadSample peak = LoadSample.ZERO;

    private long beganAt;

    public OverloadMonitor(Host host, OverloadSettings settings, Meters meters) {
        this.host = host;
        this.settings = settings;
        this.pauses = meters.counter("mqtt_overload_pauses");
        for (OverloadSignal signal : OverloadSignal.values()) {
            meters.gauge("mqtt_overload", () -> state.level(signal).value, "signal", signal.tag);
        }
    }

    /** Returns a store that measures the latency of this one, unless that signal is off. */
    public MessageStore measure(MessageStore store) {
        if (OverloadSignal.STORE_LATENCY.throttleFrom(settings) == 0) {
            return store;
        }
        StoreLatency measured = new StoreLatency(store, host::nanos, settings.storeLatency());
        storeLatency = measured;
        return measured;
    }

    /** Creates the throttle for the publishers of one event loop. */
    public PublishThrottle throttle(EventExecutor loop) {
        PublishThrottle throttle = new PublishThrottle(this, loop, pauses);
        throttles.add(throttle);
        return throttle;
    }

    /** Starts measuring, until these threads end. */
    @SuppressWarnings("FutureReturnValueIgnored")
    public void start(EventExecutor thread, Iterable<? extends EventExecutor> loops) {
        loops.forEach(loop -> lags.add(LoopLag.start(loop)));
        LongSupplier heap = settings.heapPercent() == 0 ? () -> 0 : HeapUse.ofThisProcess()::percentUsed;
        long maxDirect = Math.max(1, PlatformDependent.maxDirectMemory());
        thread.scheduleWithFixedDelay(
                () -> measureAndUpdate(heap, maxDirect), PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void measureAndUpdate(LongSupplier heap, long maxDirect) {
        try {
            StoreLatency latency = storeLatency;
            update(new LoadSample(
                    settings.directMemoryPercent() == 0
                            ? 0
                            : PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() * 100 / maxDirect,
                    heap.getAsLong(),
                    lags.stream().mapToLong(LoopLag::lateMillis).max().orElse(0),
                    latency == null ? 0 : latency.measure()));
        } catch (RuntimeException e) { // an exception would end the repetition
            LOG.error("overload not measured", e);
        }
    }

    void update(LoadSample sample) {
        OverloadState before = state;
        OverloadState now = before.next(sample, settings);
        if (before.isNormal() && !now.isNormal()) {
            peak = LoadSample.ZERO;
            beganAt = host.nanos();
            LOG.warn("overloaded: {}; publishers are slowed (limits: {})", sample, settings);
        }
        peak = peak.max(sample);
        state = now;
        rejectsClients = now.rejectsClients();
        if (!before.isNormal() && now.isNormal()) {
            LOG.warn(
                    "overload ended: {} after {} ms; highest values: {}",
                    sample,
                    TimeUnit.NANOSECONDS.toMillis(host.nanos() - beganAt),
                    peak);
            throttles.forEach(each -> PortCall.execute(each.loop, each::releaseAll));
        }
    }

    /** How long a publisher waits after a PUBLISH until its next packet is read; 0: no pause. */
    long pauseNanos() {
        return TimeUnit.MILLISECONDS.toNanos(state.pauseMillis());
    }

    public boolean rejectsClients() {
        return rejectsClients;
    }

    /** {@code none}, {@code slowing} or {@code refusing}. */
    public String status() {
        OverloadState now = state;
        return now.isNormal() ? "none" : now.rejectsClients() ? "refusing" : "slowing";
    }
}
