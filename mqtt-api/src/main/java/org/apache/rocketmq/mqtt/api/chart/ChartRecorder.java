// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Answers;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the meters of all gateways every ten seconds, and records their sum. Safe for any thread. */
public final class ChartRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(ChartRecorder.class);

    private final ChartFile points;
    private final MarkFile marks;
    private final Executor threads;
    private final LongSupplier clock;
    private final Operation<NoDetails, Reading> read;
    private final LogThrottle failures;

    // guarded by this object
    private final Map<String, Reading> readings = new HashMap<>();
    private final Map<String, Load> loads = new HashMap<>();
    private long recordedStep;

    /**
     * @param own the meters of this gateway
     * @param threads may block
     */
    public ChartRecorder(
            Path folder,
            Supplier<CompletionStage<Reading>> own,
            GatewayCalls calls,
            Executor threads,
            LongSupplier clock) {
        this.points = new ChartFile(folder.resolve("points"));
        this.marks = new MarkFile(folder.resolve("marks.json"));
        this.threads = threads;
        this.clock = clock;
        failures = new LogThrottle(calls.host()::nanos);
        this.read = calls.define("charts.meters", NoDetails.class, Reading.class, question -> own.get());
    }

    /** Records the present step; returns null if that is done already. The stage does not fail. */
    public synchronized @Nullable CompletionStage<Void> recordIfDue() {
        long step = Period.HOUR.stepOf(clock.getAsLong());
        if (step == recordedStep) {
            return null;
        }
        recordedStep = step;
        return CompletableFuture.completedStage(new NoDetails())
                .thenComposeAsync(read::askLiving, threads)
                .thenAcceptAsync(answers -> record(step, answers), threads)
                .exceptionally(fault -> {
                    if (failures.isDue()) {
                        LOG.warn("a point of the charts is not recorded: {}", fault.toString());
                    }
                    return null;
                });
    }

    private void record(long step, Answers<Reading> answers) {
        List<Mark> changes = new ArrayList<>();
        Load sum = update(step, answers, changes);
        try {
            for (Mark change : changes) {
                marks.add(change);
            }
            if (!answers.answers().isEmpty()) {
                points.add(step, sum);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A gateway that lives and does not answer keeps its last load: its clients are not gone. */
    private synchronized Load update(long step, Answers<Reading> answers, List<Mark> changes) {
        Set<String> gone = new HashSet<>(readings.keySet());
        answers.unreached().forEach(each -> gone.remove(each.gateway()));
        for (Reading now : answers.answers()) {
            gone.remove(now.gateway());
            Reading before = readings.put(now.gateway(), now);
            if (before == null || before.startedAtMillis() != now.startedAtMillis()) {
                changes.add(Mark.started(now.gateway(), now.startedAtMillis()));
                before = now.atStart();
            }
            loads.put(now.gateway(), Load.between(before, now));
        }
        gone.forEach(gateway -> changes.add(Mark.left(gateway, step)));
        readings.keySet().removeAll(gone);
        loads.keySet().removeAll(gone);
        return loads.values().stream().reduce(Load.NONE, Load::plus);
    }

    /** The load of a gateway in the last step; null before the first one. */
    public synchronized @Nullable Load loadOf(String gateway) {
        return loads.get(gateway);
    }

    /** What this gateway has recorded. May block. */
    public Chart recorded(Period period) {
        long now = clock.getAsLong();
        try {
            return new Chart(points.read(period, now), marks.since(period.firstStep(now)));
        } catch (IOException e) {
            throw new GatewayException(Category.RETRY, "the file of the charts is not readable: " + e, e);
        }
    }
}
