// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.forwards;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardChange;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.jspecify.annotations.Nullable;

/** The forwards of the cluster. Only admins change them, since a forward gets messages without an access rule. */
public final class ForwardResource {
    private static final int MAX_FORWARDS = 100;
    private static final int MAX_CHECKS = 100;
    private static final Duration CHECK_PAUSE = Duration.ofMillis(100);

    private final Host host;
    private final StoredForwards stored;
    private final Supplier<Forwarding> forwarding;
    private final ClientResource clients;
    private final PublishChecks checks;
    private final Nodes nodes;
    private final Tenants tenants;
    private final Meters.Counter droppedByChange;
    private final Operation<Question, Part> read;
    private final Operation<Named, Named> storeProgress;

    record Named(String name) {}

    record Question(boolean reloads) {}

    record Part(String gateway, List<Status> running) {}

    /** A {@link Forwarding.Status} with its count. */
    record Status(
            String name,
            long version,
            long forwarded,
            long behind,
            String behindBound,
            long oldestAtMillis,
            @Nullable String problem,
            Bridge.@Nullable State bridge) {

        Status(Forwarding.Status status, Count behind) {
            this(
                    status.name(),
                    status.version(),
                    status.forwarded(),
                    behind.value(),
                    behind.bound(),
                    status.oldestAtMillis(),
                    status.problem(),
                    status.bridge());
        }
    }

    /**
     * @param url only scheme and host, except for admins
     * @param session client id for its dead letters and its position
     * @param gateway null if none works on the forward now; then the figures are missing too
     */
    record ForwardView(
            String name,
            String url,
            List<String> filters,
            String mode,
            int batchSize,
            int maxRequests,
            boolean isSigned,
            boolean hasToken,
            String session,
            @Nullable String gateway,
            @Nullable Long forwarded,
            @Nullable Long behind,
            @Nullable String behindBound,
            @Nullable Instant oldestAt,
            @Nullable Long deadLetters,
            @Nullable String problem,
            @Nullable BridgeView bridge) {}

    record ForwardList(List<ForwardView> items, List<Unreached> unreached) {}

    private record Running(String gateway, Status status) {
        boolean isConnecting() {
            return status.bridge() != null && status.bridge().phase() == Bridge.Phase.CONNECTING;
        }
    }

    public ForwardResource(
            StoredForwards stored,
            Supplier<Forwarding> forwarding,
            ClientResource clients,
            PublishChecks checks,
            Tenants tenants,
            GatewayCalls calls,
            Meters meters) {
        this.tenants = tenants;
        this.droppedByChange = meters.discard("forward_changed");
        host = calls.host();
        this.stored = stored;
        this.forwarding = forwarding;
        this.clients = clients;
        this.checks = checks;
        this.nodes = calls.nodes();
        this.read = calls.define("forwards.read", Question.class, Part.class, question -> {
            Forwarding here = forwarding.get();
            CompletionStage<Void> current = question.reloads ? here.reload() : CompletableFuture.completedStage(null);
            return current.thenCompose(done -> here.running()).thenCompose(this::count);
        });
        this.storeProgress = calls.define(
                "forwards.storeProgress",
                Named.class,
                Named.class,
                forward -> forwarding.get().storeProgress(forward.name).thenApply(done -> forward));
    }

    private CompletionStage<Part> count(List<Forwarding.Status> running) {
        List<CompletionStage<Status>> counted = running.stream()
                .map(each ->
                        clients.backlog().count(each.behind()).thenApply(count -> new Status(each, count.messages())))
                .toList();
        return Stages.results(counted).thenApply(all -> new Part(nodes.self(), all));
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/forwards", Role.VIEWER, this::list),
                Route.get("/forwards/{name}", Role.VIEWER, this::show),
                Route.put("/forwards/{name}", Role.ADMIN, this::put),
                Route.post("/forwards/{name}/test", Role.ADMIN, this::test),
                Route.delete("/forwards/{name}", Role.ADMIN, this::delete));
    }

    private CompletionStage<ForwardList> list(Request request) {
        return visible(request).thenCompose(all -> describe(all, request));
    }

    private CompletionStage<List<Forward>> visible(Request request) {
        return request.scope().isCluster()
                ? stored.load()
                : stored.load(request.scope().tenant());
    }

    private static boolean isAdminOfCluster(Request request) {
        return request.caller().role() == Role.ADMIN
                && request.caller().tenant().isDefault();
    }

    /** A forward can reach each host that the gateways reach. */
    private static void requireAdminOfCluster(Request request) {
        if (!isAdminOfCluster(request)) {
            throw ApiException.forbidden(
                    "a tenant cannot choose where gateways connect to (expected: an admin of the whole cluster)");
        }
    }

    private CompletionStage<ForwardList> describe(List<Forward> forwards, Request request) {
        CompletionStage<Operation.Answers<Part>> counted = clients.backlog()
                .patiently(
                        () -> read.askLiving(new Question(false)),
                        answers -> answers.answers().stream()
                                .flatMap(part -> part.running.stream())
                                .anyMatch(status -> Count.AT_LEAST.equals(status.behindBound)));
        return counted.thenCompose(answers -> {
            List<CompletionStage<ForwardView>> views = forwards.stream()
                    .map(each -> clients.backlog()
                            .deadLetters(Forward.sessionOf(each.name()))
                            .thenApply(dead -> view(each, running(each, answers.answers()), dead, request)))
                    .toList();
            return Stages.results(views).thenApply(all -> new ForwardList(all, answers.unreached()));
        });
    }

    private static Optional<Running> running(Forward forward, List<Part> parts) {
        return parts.stream()
                .flatMap(part -> part.running.stream().map(status -> new Running(part.gateway, status)))
                .filter(each -> each.status.name().equals(forward.name()) && each.status.version() >= forward.version())
                .findFirst();
    }

    private static ForwardView view(
            Forward forward, Optional<Running> running, @Nullable Long deadLetters, Request request) {
        Optional<Status> status = running.map(Running::status);
        URI url = forward.url();
        Bridge bridge = forward.bridge();
        return new ForwardView(
                forward.name(),
                isAdminOfCluster(request) ? url.toString() : url.getScheme() + "://" + Urls.hostOf(url),
                forward.filters().stream().map(TopicFilter::value).toList(),
                forward.mode().text(),
                forward.batchSize(),
                forward.maxRequests(),
                !forward.secret().isEmpty(),
                !forward.token().isEmpty(),
                Forward.sessionOf(forward.name()).value(),
                running.map(Running::gateway).orElse(null),
                status.map(Status::forwarded).orElse(null),
                status.map(Status::behind).orElse(null),
                status.map(Status::behindBound).orElse(null),
                status.map(Status::oldestAtMillis)
                        .filter(millis -> millis > 0)
                        .map(Instant::ofEpochMilli)
                        .orElse(null),
                deadLetters,
                status.map(Status::problem).orElse(null),
                bridge == null
                        ? null
                        : BridgeView.of(bridge, status.map(Status::bridge).orElse(null), isAdminOfCluster(request)));
    }

    private static Optional<Forward> named(String name, List<Forward> all) {
        return all.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    private CompletionStage<Forward> find(Request request) {
        String name = request.path("name");
        return visible(request).thenApply(all -> named(name, all).orElseThrow(() -> unknown(name, all)));
    }

    private static ApiException unknown(String name, List<Forward> all) {
        String names = all.stream().map(Forward::name).sorted().collect(Collectors.joining(", "));
        return ApiException.notFound("forward: " + name + " (expected: "
                + (all.isEmpty() ? "a saved one, but there is none" : "one of " + names) + ")");
    }

    private CompletionStage<ForwardView> describe(Forward forward, Request request) {
        return describe(List.of(forward), request).thenApply(list -> list.items.get(0));
    }

    private CompletionStage<ForwardView> show(Request request) {
        return find(request).thenCompose(forward -> describe(forward, request));
    }

    private CompletionStage<ForwardView> put(Request request) {
        requireAdminOfCluster(request);
        Tenant tenant = Tenant.of(request.path("name"));
        String name = Tenant.local(request.path("name"));
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,63}")) {
            throw ApiException.invalidText("name", name, "1 to 64 letters, digits, _ and -, first a letter or digit");
        }
        ForwardRequest wanted = request.body(ForwardRequest.class);
        boolean mayDrop = request.flag(ApiException.DROP_WAITING, false);
        if (!tenants.isActive(tenant)) {
            throw ApiException.conflict("tenant: " + tenant + " (expected: an active one)");
        }
        return stored.load(tenant)
                .thenCompose(all -> {
                    Forward before =
                            named(tenant.qualify(name), all).map(Forward::local).orElse(null);
                    if (before == null && all.size() >= MAX_FORWARDS) {
                        throw ApiException.conflict(
                                "forwards: " + all.size() + " (expected: fewer than " + MAX_FORWARDS + ")");
                    }
                    LongFunction<Forward> given = wanted.forward(name, before, checks, host);
                    LongFunction<Forward> versioned = version -> qualified(given.apply(version), tenant);
                    checkBridge(versioned.apply(0), all);
                    return before == null ? stored.put(versioned) : change(before.in(tenant), versioned, mayDrop);
                })
                .thenCompose(forward -> awaitRunning(forward, 1).thenCompose(running -> describe(forward, request)));
    }

    /** The forward never reads the queue of a filter that it has lost, so only this count knows the dropped messages. */
    private CompletionStage<Forward> change(Forward before, LongFunction<Forward> after, boolean mayDrop) {
        return countDropped(before, after.apply(0)).thenCompose(dropped -> {
            if (!mayDrop && !dropped.equals(Count.ZERO)) {
                throw ApiException.dropsMessages(dropped);
            }
            return stored.put(after).thenApply(saved -> {
                droppedByChange.add(dropped.value());
                return saved;
            });
        });
    }

    /**
     * Counts in the stored session, which needs no running forward. If its gateway does not answer, the count includes the
     * messages that were forwarded in the last second.
     */
    private CompletionStage<Count> countDropped(Forward before, Forward after) {
        ForwardChange change = new ForwardChange(before, after, !nodes.allSupport(Feature.FORMAT_7));
        if (!change.mayDrop()) {
            return CompletableFuture.completedStage(Count.ZERO);
        }
        return storeProgress
                .askLiving(new Named(before.name()))
                .thenCompose(answers -> clients.directory().find(Forward.sessionOf(before.name())))
                .thenCompose(session -> session.map(found -> clients.backlog().droppedBy(change, found))
                        .orElseGet(() -> CompletableFuture.completedStage(Count.ZERO)));
    }

    private static void checkBridge(Forward saved, List<Forward> all) {
        for (Forward other : all) {
            if (!other.name().equals(saved.name()) && (returns(saved, other) || returns(other, saved))) {
                throw ApiException.conflict(
                        "bridge.relay: with the bridge " + Tenant.local(other.name())
                                + ", messages would return to the server that they came from, and be fetched again (expected: one bridge for both directions)");
            }
        }
    }

    /** Whether one bridge sends what the other has fetched to a topic from which the other fetches it again. */
    private static boolean returns(Forward sending, Forward fetching) {
        Bridge out = sending.bridge();
        Bridge in = fetching.bridge();
        return out != null
                && in != null
                && out.relays()
                && sending.url().getAuthority().equalsIgnoreCase(fetching.url().getAuthority())
                && out.localPrefix().equals(in.localPrefix())
                && out.remotePrefix().equals(in.remotePrefix())
                && in.commonFilter(sending.filters()) != null;
    }

    /** A cluster's admin may repeat the qualified filters that it has read. */
    private static Forward qualified(Forward given, Tenant tenant) {
        for (TopicFilter filter : given.filters()) {
            if (Tenant.faultOfLocal(Tenant.of(filter).equals(tenant) ? Tenant.local(filter.value()) : filter.value())
                    != null) {
                throw ApiException.invalidText("filters", filter.value(), "one of the forward's tenant, " + tenant);
            }
        }
        Bridge bridge = given.bridge();
        String fault = bridge == null
                ? null
                : Tenant.faultOfLocal(bridge.inbound() + bridge.localPrefix() + bridge.remotePrefix());
        if (fault != null) {
            throw ApiException.invalid("bridge: " + fault);
        }
        return Request.parse("filters", given.name(), name -> given.local().in(tenant), "shorter ones");
    }

    /** A caller may rely on the forward for all messages after the answer. */
    private CompletionStage<Void> awaitRunning(Forward forward, int check) {
        return read.askLiving(new Question(true))
                .thenComposeAsync(
                        answers -> {
                            Optional<Running> running = running(forward, answers.answers());
                            boolean isLast =
                                    check == MAX_CHECKS || (!answers.unreached().isEmpty() && check >= MAX_CHECKS / 10);
                            if (running.isPresent() && (isLast || !running.get().isConnecting())) {
                                return CompletableFuture.completedStage(null);
                            } else if (isLast) {
                                throw new ApiException(
                                        ApiException.Code.UNAVAILABLE,
                                        "forward: " + forward.name()
                                                + " is saved, but no gateway has started it yet (expected: try again)");
                            }
                            return awaitRunning(forward, check + 1);
                        },
                        task -> {
                            var _ = host.after(CHECK_PAUSE, task);
                        });
    }

    /** Only for admins: the answer of a receiver can be confidential. */
    private CompletionStage<ForwardTarget.Trial> test(Request request) {
        requireAdminOfCluster(request);
        return find(request)
                .thenCompose(forward -> forwarding.get().test(forward, ForwardSample.of(forward, request, host)));
    }

    /** Its session goes with it, so that a later forward of this name gets no old messages. */
    private CompletionStage<ForwardView> delete(Request request) {
        return find(request)
                .thenCompose(forward -> stored.delete(forward.name())
                        .thenCompose(deleted -> read.askLiving(new Question(true)))
                        .thenCompose(stopped -> clients.directory().find(Forward.sessionOf(forward.name())))
                        .thenCompose(session -> session.isEmpty()
                                ? CompletableFuture.completedStage(null)
                                : clients.changes().delete(session.get().entry()))
                        .thenApply(gone -> view(forward, Optional.empty(), null, request)));
    }
}
