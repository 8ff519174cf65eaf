// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.MessageMapping;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link Topology} of one tenant in the metadata, and a copy for publishers. A gateway that changes it adds a route for a
 * moment. That waits for all gateways, and makes each read the topology before the tenant's next message. Exchanges and keys are local, and topics are qualified. Any thread.
 */
public final class Exchanges {
    private static final Logger LOG = LoggerFactory.getLogger(Exchanges.class);

    private static final String NOTICE = "$queue-mark/exchanges/";

    /** The copy is read again after this time, because a gateway without a lease can miss the route of a change. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The other requests to a queue wait as long as it waits for publishers. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** How long a message waits for changed exchanges. A gateway without metadata usually loses its sure lease before. */
    private static final Duration LONGEST_READ = Duration.ofSeconds(30);

    private static final Backoff REREADS = new Backoff(100, 1_000);

    private final Tenant tenant;
    private final Host host;
    private final Bookmarks bookmarks;
    private final RouteTable routes;
    private final Nodes nodes;
    private final PeerSends peers;
    private final Router router;
    private final RoutedSends sends = new RoutedSends();

    private final AtomicLong notices = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong refreshedAt;
    private final AtomicBoolean hasReadFailed = new AtomicBoolean();
    private final AtomicBoolean hasBegunListing = new AtomicBoolean();
    private final AtomicReference<Copy> copy = new AtomicReference<>(new Copy(new Topology(Map.of()), 0, -1));
    private final AtomicReference<CompletionStage<?>> lastChange =
            new AtomicReference<>(CompletableFuture.completedStage(null));

    /**
     * @param read the number of the read
     * @param notices how many had arrived when it began
     */
    private record Copy(Topology topology, long read, long notices) {}

    Exchanges(Tenant tenant, Host host, Bookmarks bookmarks, PeerSends peers, Router router) {
        this.tenant = tenant;
        this.host = host;
        this.bookmarks = bookmarks;
        this.routes = router.routes();
        this.nodes = router.nodes();
        this.peers = peers;
        this.router = router;
        this.refreshedAt = new AtomicLong(host.nanos());
    }

    static boolean isNotice(TopicFilter route) {
        return route.value().startsWith(NOTICE);
    }

    void noticeArrived() {
        notices.incrementAndGet();
        Future<?> _ = host.after(Duration.ZERO, this::refresh);
    }

    /** True at most once, because the caller then reads all queues. */
    public boolean beginListingOfDirect() {
        return !hasBegunListing.getAndSet(true);
    }

    void refresh() {
        CompletionStage<?> _ = latest().whenComplete((read, fault) -> {
            if (fault != null) {
                LOG.debug("exchanges were not read, the known ones stay", fault);
            }
        });
    }

    /** Has all changes that were stored before this call. */
    public CompletionStage<Topology> latest() {
        long read = reads.incrementAndGet();
        long noticed = notices.get();
        Copy before = Objects.requireNonNull(copy.get());
        CompletionStage<Boolean> isSame = before.read > 0
                ? load(Topology.VERSION)
                        .thenApply(found ->
                                found.getOrDefault(Topology.VERSION, -1L) == before.topology.valueOf(Topology.VERSION))
                : CompletableFuture.completedStage(false);
        return isSame.thenCompose(same -> same
                        ? CompletableFuture.completedStage(before.topology)
                        : load(Topology.PREFIX).thenApply(Topology::new))
                .thenApply(topology -> {
                    Copy next = new Copy(topology, read, noticed);
                    copy.updateAndGet(present -> present != null && present.read > read ? present : next);
                    return topology;
                })
                .whenComplete((topology, fault) -> hasReadFailed.set(fault != null));
    }

    private CompletionStage<Map<String, Long>> load(String prefix) {
        // Bookmarks of the default tenant can be older than the rule for names.
        return tenant.isDefault()
                ? bookmarks.load(prefix)
                : bookmarks.load(tenant.qualify(prefix)).thenApply(found -> renamed(found, Tenant::local));
    }

    private static Map<String, Long> renamed(Map<String, Long> all, UnaryOperator<String> rename) {
        Map<String, Long> result = new TreeMap<>();
        all.forEach((name, value) -> result.put(rename.apply(name), value));
        return result;
    }

    /** The thing that a quota counts. */
    public String bookmarkOf(String exchange) {
        return tenant.qualify(Topology.bookmarkOf(exchange));
    }

    public CompletionStage<Optional<Exchange>> find(String name) {
        return latest().thenApply(topology -> Optional.ofNullable(topology.find(name)));
    }

    /**
     * Routes a message without waiting. Checks no rights.
     *
     * @param isMandatory whether the caller needs {@link Routed#isRouted}
     * @return null if only {@link #route} can tell
     * @throws IllegalArgumentException if a key or a property is not valid
     */
    public @Nullable Routed routeNow(AmqpMessage sent, ClientId publisher, long nowMillis, boolean isMandatory) {
        long now = host.nanos();
        long before = refreshedAt.get();
        if (now - before > FRESH_NANOS && refreshedAt.compareAndSet(before, now)) {
            refresh();
        }
        return routeByCopy(sent, publisher, nowMillis, isMandatory, false);
    }

    /** @param isJustRead whether the copy was read after the message arrived */
    private @Nullable Routed routeByCopy(
            AmqpMessage sent, ClientId publisher, long nowMillis, boolean isMandatory, boolean isJustRead) {
        RoutedSends.Batch batch = sends.current();
        Copy known = Objects.requireNonNull(copy.get());
        boolean isCurrent = isJustRead || known.notices == notices.get();
        // These two have no alternate exchange, and must work without metadata.
        boolean isFixed = sent.exchange().isEmpty() || sent.exchange().equals(Addresses.TOPIC_EXCHANGE);
        if (!isFixed && !((isCurrent || isCutOff(known)) && known.topology.isOpen(sent.exchange()))) {
            return null;
        }
        Message message = MessageMapping.toMessage(sent, publisher, nowMillis);
        Routed routed = router.route(tenant, known.topology, isCurrent, sent, message, isMandatory, batch);
        return routed != null ? routed : routeByCopy(sent, publisher, nowMillis, isMandatory, isJustRead);
    }

    /**
     * Whether messages follow a copy that may lack a change. A gateway without metadata and lease would not even know of
     * the change, had its link broken a moment earlier.
     */
    private boolean isCutOff(Copy known) {
        return known.read > 0 && hasReadFailed.get() && !nodes.isLeaseSure();
    }

    /** Checks no rights. Fails with an {@link IllegalArgumentException} if a key or a property is not valid. */
    public CompletionStage<Routed> route(AmqpMessage sent, ClientId publisher, long nowMillis, boolean isMandatory) {
        return CompletableFuture.completedStage(sent).thenCompose(same -> {
            Routed known = routeNow(sent, publisher, nowMillis, isMandatory);
            return known != null
                    ? CompletableFuture.completedStage(known)
                    : new Retry(REREADS, (millis, task) -> {
                                var _ = host.after(Duration.ofMillis(millis), task);
                            })
                            .until(host.nanos() + LONGEST_READ.toNanos(), host::nanos)
                            .asLongAs(() ->
                                    Objects.requireNonNull(copy.get()).topology.isOpen(sent.exchange()))
                            .run(failures -> routeAfterRead(sent, publisher, nowMillis, isMandatory));
        });
    }

    private CompletionStage<Routed> routeAfterRead(
            AmqpMessage sent, ClientId publisher, long nowMillis, boolean isMandatory) {
        return latest().handle((read, fault) -> {
            Routed routed = routeByCopy(sent, publisher, nowMillis, isMandatory, fault == null);
            if (routed == null && fault != null) {
                throw GatewayException.of(fault);
            }
            return Objects.requireNonNullElse(routed, new Routed(null, List.of(), false, List.of()));
        });
    }

    /** See {@link org.apache.rocketmq.mqtt.cs.group.QueueProtocol#awaitPublishers}. */
    public CompletionStage<Void> awaitPublishers() {
        CompletableFuture<Void> over = routes.knownToAll()
                .thenCompose(known -> Stages.all(nodes.living().stream()
                        .map(node ->
                                node.name().equals(nodes.self()) ? finishSends() : peers.finishAt(node.name(), tenant))
                        .toList()))
                .toCompletableFuture();
        Future<?> timer = host.after(
                PATIENCE,
                () -> over.completeExceptionally(new GatewayException(
                        GatewayException.Category.RETRY,
                        "earlier messages are not stored after " + PATIENCE.toSeconds() + " s")));
        return over.whenComplete((done, fault) -> timer.cancel(false));
    }

    /** A gateway that has stepped back has only messages of closed connections. */
    void abandonIfEmpty() {
        if (nodes.isEmptyRun()) {
            sends.abandon();
        }
    }

    CompletionStage<Payload> finishSends() {
        return latest().thenCompose(read -> {
                    CompletionStage<Void> finished = sends.finished();
                    abandonIfEmpty();
                    return finished;
                })
                .thenApply(done -> Payload.EMPTY);
    }

    /** Whether a pending topology can differ from what queues follow. To be asked after {@link #announce}. */
    public boolean mayAffectQueues(Topology pending) {
        return !pending.isPendingOnlyForListed()
                || router.listed().exchanges(tenant).stream().anyMatch(name -> pending.find(name) == null);
    }

    /** Whether any queue is bound to an exchange that {@link Topology#isListed}. */
    public CompletionStage<Boolean> hasListedQueue(String exchange) {
        return routes.requireLatest()
                .thenApply(known -> router.listed().exchanges(tenant).contains(exchange));
    }

    /** Starts the changes of this gateway one after another, so that they need not be repeated for each other. */
    public <T> CompletionStage<T> inOrder(Supplier<CompletionStage<T>> change, Executor loop) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        return Objects.requireNonNull(lastChange.getAndSet(done))
                .thenComposeAsync(earlier -> change.get(), loop)
                .whenComplete((result, fault) -> done.complete(null));
    }

    /** Returns false if the topology has changed since it was read. */
    public CompletionStage<Boolean> save(Topology read, Map<String, Long> change) {
        Map<String, Long> all = new TreeMap<>(change);
        all.put(Topology.VERSION, host.newUuid().getLeastSignificantBits() & Long.MAX_VALUE);
        Map<String, Long> expected = new TreeMap<>();
        all.keySet().forEach(name -> expected.put(name, read.valueOf(name)));
        return bookmarks.saveIf(renamed(expected, tenant::qualify), renamed(all, tenant::qualify));
    }

    /** Completes when the publishers of all gateways follow the stored topology. */
    public CompletionStage<Void> announce() {
        TopicFilter notice =
                new TopicFilter(NOTICE + tenant.qualify(host.newUuid().toString()));
        return routes.add(notice).thenRun(() -> routes.removeForGood(notice));
    }

    /** Completes when the publishers of all gateways know that a deleted queue has no bindings. */
    public CompletionStage<Void> announceDeletedQueue() {
        return routes.knownToAll();
    }
}
