// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.system;

import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.chart.Chart;
import org.apache.rocketmq.mqtt.api.chart.ChartRecorder;
import org.apache.rocketmq.mqtt.api.chart.Load;
import org.apache.rocketmq.mqtt.api.chart.Mark;
import org.apache.rocketmq.mqtt.api.chart.Period;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.Numbers;
import org.jspecify.annotations.Nullable;

/** The figures of the cluster in the last hour, day or week. */
public final class ChartResource {

    private final ChartRecorder recorder;
    private final Operation<Question, Chart> recorded;

    record Question(Period period) {}

    /** Averages of a step. All but the connections and the backlog are per second; without messages, no store time. */
    record Point(
            Instant at,
            double connections,
            double received,
            double sent,
            @Nullable Double storeMillis,
            double backlog,
            double discarded) {

        static Point of(long millis, Load load) {
            return new Point(
                    Instant.ofEpochMilli(millis),
                    Numbers.rounded(load.connections()),
                    Numbers.rounded(load.received()),
                    Numbers.rounded(load.sent()),
                    load.stored() == 0 ? null : Numbers.rounded(load.storeMillis() / load.stored()),
                    Numbers.rounded(load.backlog()),
                    Numbers.rounded(load.discarded()));
        }
    }

    record ChartPage(String period, long stepSeconds, List<Point> items, List<Mark> marks) {}

    public ChartResource(ChartRecorder recorder, GatewayCalls calls) {
        this.recorder = recorder;
        this.recorded = calls.defineSync(
                "charts.recorded", Question.class, Chart.class, question -> recorder.recorded(question.period()));
    }

    public List<Route> routes() {
        return List.of(Route.get("/charts", Role.VIEWER, this::show));
    }

    private CompletionStage<ChartPage> show(Request request) {
        Period period = period(request.query("period", "hour"));
        Chart own = recorder.recorded(period);
        CompletionStage<Chart> complete = own.loads().size() >= period.points - 1 // the present step may be missing
                ? CompletableFuture.completedStage(own)
                : recorded.askOthers(new Question(period))
                        .thenApply(others -> others.answers().stream().reduce(own, Chart::plus));
        return complete.thenApply(chart -> new ChartPage(
                period.text(),
                period.stepMillis / 1_000,
                new TreeMap<>(chart.loads())
                        .entrySet().stream()
                                .map(each -> Point.of(each.getKey(), each.getValue()))
                                .toList(),
                chart.marksWithDrops()));
    }

    private static Period period(String text) {
        return Request.constant(Period.values(), text)
                .orElseThrow(() -> ApiException.invalidText("period", text, "hour, day or week"));
    }
}
