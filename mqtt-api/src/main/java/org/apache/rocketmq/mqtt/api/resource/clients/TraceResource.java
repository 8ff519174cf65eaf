// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Answers;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.history.Recording;
import org.apache.rocketmq.mqtt.api.history.Recording.Step;
import org.apache.rocketmq.mqtt.api.history.Trace;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;

/** Traces of clients and topics. Each gateway records the steps of its own clients. */
public final class TraceResource {

    private static final Duration USUAL = Duration.ofHours(1);
    private static final Duration LONGEST = Duration.ofHours(12);

    /** An answer of a gateway has at most 1 MB. */
    private static final int MAX_STEPS = 500;

    private final Host host;
    private final Traces traces;
    private final String self;
    private final Operation<Trace, Done> start;
    private final Operation<Name, Done> delete;
    private final Operation<Question, Part> read;

    record Name(String name) {}

    record Done(boolean existed) {}

    /**
     * @param name null: all traces, without steps
     * @param before position of the step that follows those wanted; null: the latest steps
     */
    record Question(@Nullable String name, @Nullable String before, int most) {}

    /** @param gateway null unless it does not know the trace in question */
    record Part(
            List<ShownTrace> traces,
            List<Step> steps,
            @Nullable String gateway) {}

    /**
     * A trace, as the API shows it.
     *
     * @param steps how many there were
     * @param dropped how many of them are lost, because each gateway keeps only the latest ones
     */
    record ShownTrace(
            String name, @Nullable String client, @Nullable String filter, Instant until, long steps, long dropped) {

        static ShownTrace of(Recording recording) {
            return of(recording.trace(), recording.recorded(), recording.dropped());
        }

        static ShownTrace of(Trace trace, long steps, long dropped) {
            return new ShownTrace(trace.name(), trace.client(), trace.filter(), trace.until(), steps, dropped);
        }

        ShownTrace plus(ShownTrace other) {
            return new ShownTrace(name, client, filter, until, steps + other.steps, dropped + other.dropped);
        }
    }

    /** @param until null: in an hour */
    record TraceRequest(
            @Nullable String client,
            @Nullable String filter,
            @Nullable Instant until) {}

    record StartedTrace(ShownTrace trace, List<Unreached> unreached) {}

    record TracePage(List<ShownTrace> items, List<Unreached> unreached) {}

    record StepPage(
            ShownTrace trace, List<Step> items, @Nullable String next, List<Unreached> unreached) {}

    record DeletedTrace(String name, List<Unreached> unreached) {}

    public TraceResource(Traces traces, GatewayCalls calls) {
        host = calls.host();
        this.traces = traces;
        this.self = calls.nodes().self();
        start = calls.define("traces.start", Trace.class, Done.class, trace -> {
            traces.start(trace);
            return CompletableFuture.completedStage(new Done(true));
        });
        delete = calls.defineSync(
                "traces.delete", Name.class, Done.class, wanted -> new Done(traces.delete(wanted.name())));
        read = calls.defineSync("traces.read", Question.class, Part.class, this::read);
    }

    private Part read(Question question) {
        String name = question.name();
        if (name == null) {
            return new Part(traces.all().stream().map(ShownTrace::of).toList(), List.of(), null);
        }
        return traces.find(name)
                .map(found -> new Part(
                        List.of(ShownTrace.of(found)),
                        latest(
                                found.steps().stream()
                                        .filter(step -> question.before() == null
                                                || step.position().compareTo(question.before()) < 0),
                                question.most()),
                        null))
                .orElse(new Part(List.of(), List.of(), self));
    }

    private static List<Step> latest(Stream<Step> steps, int most) {
        return steps.sorted(Comparator.comparing(Step::position).reversed())
                .limit(most)
                .toList();
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/traces", Role.VIEWER, this::list),
                Route.get("/traces/{name}", Role.VIEWER, this::show),
                Route.put("/traces/{name}", Role.OPERATOR, this::start).withAuditedBody(),
                Route.delete("/traces/{name}", Role.OPERATOR, this::delete));
    }

    private CompletionStage<TracePage> list(Request request) {
        return read.askAll(new Question(null, null, 0))
                .thenApply(answers -> new TracePage(
                        sum(answers).values().stream()
                                .filter(each -> request.scope().has(each.name))
                                .toList(),
                        answers.unreached()));
    }

    private static Map<String, ShownTrace> sum(Answers<Part> answers) {
        Map<String, ShownTrace> sums = new TreeMap<>();
        answers.answers().stream()
                .flatMap(part -> part.traces().stream())
                .forEach(trace -> sums.merge(trace.name(), trace, ShownTrace::plus));
        return sums;
    }

    private CompletionStage<StepPage> show(Request request) {
        String name = request.path("name");
        int most = Math.min(request.limit(), MAX_STEPS);
        return read.askAll(new Question(name, request.query("after"), most)).thenApply(answers -> {
            ShownTrace trace = sum(answers).get(name);
            if (trace == null && !answers.hasAllLiving()) {
                throw new ApiException(
                        ApiException.Code.UNAVAILABLE,
                        "trace: " + name + " (expected: an answer of "
                                + answers.unreached().stream()
                                        .map(Unreached::gateway)
                                        .toList() + ")");
            } else if (trace == null) {
                throw unknown(name);
            }
            List<Step> steps = latest(answers.answers().stream().flatMap(part -> part.steps().stream()), most);
            String next = steps.size() == most ? steps.get(most - 1).position() : null;
            List<Unreached> missing = new ArrayList<>(answers.unreached());
            answers.answers().stream()
                    .flatMap(part -> Stream.ofNullable(part.gateway()))
                    .forEach(gateway -> missing.add(new Unreached(gateway, "it was started after the trace")));
            return new StepPage(trace, steps, next, missing);
        });
    }

    private static ApiException unknown(String name) {
        return ApiException.notFound("trace: " + name + " (expected: one of /traces)");
    }

    private CompletionStage<StartedTrace> start(Request request) {
        TraceRequest wanted = request.body(TraceRequest.class);
        Instant now = host.instant();
        Instant until = wanted.until() == null ? now.plus(USUAL) : wanted.until();
        if (!until.isAfter(now) || until.isAfter(now.plus(LONGEST))) {
            throw ApiException.invalid("until", until, "a time in the next " + LONGEST.toHours() + " hours");
        }
        Trace trace = Request.parse(
                "trace",
                request.path("name"),
                name -> new Trace(name, wanted.client(), wanted.filter(), until),
                "a name");
        traces.start(trace); // fails if this gateway has no room for it
        return start.askOthers(trace)
                .thenApply(answers -> new StartedTrace(ShownTrace.of(trace, 0, 0), answers.unreached()));
    }

    private CompletionStage<DeletedTrace> delete(Request request) {
        String name = request.path("name");
        return delete.askAll(new Name(name)).thenApply(answers -> {
            if (answers.hasAllLiving() && answers.answers().stream().noneMatch(Done::existed)) {
                throw unknown(name);
            }
            return new DeletedTrace(name, answers.unreached());
        });
    }
}
