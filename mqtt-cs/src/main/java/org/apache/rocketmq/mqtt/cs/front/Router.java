// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.channel.ChannelFuture;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.cs.DrainPace;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.link.LinkFrame;
import org.apache.rocketmq.mqtt.cs.link.LinkOutput;
import org.jspecify.annotations.Nullable;

/** Gives the waiting clients of one event loop to gateways. Owns the queues of these clients. Event loop only. */
final class Router {
    static final long TICK_MILLIS = DrainPace.PAUSE_MILLIS;
    private static final int TICKS_BETWEEN_RETRIES = 3;

    final FrontLoop loop;
    final LatePings pings = new LatePings();
    private final Balancer balancer;
    private final Set<ClientHandler> withTicket = new LinkedHashSet<>();
    private final Set<ClientHandler> withoutTicket = new LinkedHashSet<>();

    /** These clients wait for an earlier attempt of their own. */
    private final Set<ClientHandler> behind = new LinkedHashSet<>();
    /** These clients pause before their next attempt. */
    private final Set<ClientHandler> declined = new LinkedHashSet<>();

    /** Null until the front has started. */
    private @Nullable FrontProcess run;

    private long ticks;
    private boolean scheduled;

    /** The clients to close in each tick; 0 until the front stops. */
    private int stopBatch;

    Router(FrontLoop loop, int eventLoops) {
        this.loop = loop;
        this.balancer = new Balancer(loop.host(), eventLoops);
    }

    void linked(GatewayLink link) {
        balancer.add(link);
        describeTo(link);
        if (isStopping()) {
            var _ = link.stop();
        }
    }

    void introduce(FrontProcess own) {
        run = own;
        balancer.links().forEach(this::describeTo);
    }

    private void describeTo(GatewayLink link) {
        if (run != null) {
            link.output().send(LinkOutput.NO_STREAM, new LinkFrame.About(run, isStopping()));
        }
    }

    /** These frames need no credit, so they go only to a gateway that reads.  */
    void report(RefusedConnection refused) {
        balancer.links().stream()
                .filter(link -> link.isAlive() && link.output().backlog() == 0)
                .findFirst()
                .ifPresent(link -> link.output().send(LinkOutput.NO_STREAM, new LinkFrame.Refused(refused)));
    }

    void unlinked(GatewayLink link) {
        balancer.remove(link);
    }

    void drainBegins() {
        balancer.pace.restart();
    }

    void moved(ClientHandler client) {
        long nanos = pings.moveEnds(client, loop.now());
        loop.meters().moved(nanos);
        balancer.pace.moved(nanos);
        proceed();
    }

    void add(ClientHandler client) {
        loop.meters().waiting.up();
        enqueue(client);
        proceed();
    }

    /** @param earlier completes on any thread; null if there is nothing to wait for */
    void addAfter(@Nullable CompletableFuture<Boolean> earlier, ClientHandler client) {
        if (earlier == null) {
            add(client);
            return;
        }
        loop.meters().waiting.up();
        behind.add(client);
        CompletableFuture<Void> _ = earlier.thenAccept(isAnswered -> PortCall.execute(loop.executor(), () -> {
            if (behind.remove(client)) {
                if (isAnswered) {
                    client.earlierAttemptAnswered();
                }
                enqueue(client);
                proceed();
            }
        }));
    }

    void addDeclined(ClientHandler client) {
        loop.meters().waiting.up();
        declined.add(client);
    }

    private void enqueue(ClientHandler client) {
        (client.hasTicket() ? withTicket : withoutTicket).add(client);
    }

    void remove(ClientHandler client) {
        if (withTicket.remove(client)
                || withoutTicket.remove(client)
                || behind.remove(client)
                || declined.remove(client)) {
            loop.meters().waiting.down();
        }
    }

    /** Opens and moves the streams that can, after the current reads of the event loop. */
    void proceed() {
        if (!scheduled) {
            scheduled = true;
            PortCall.execute(loop.executor(), this::route);
        }
    }

    private void route() {
        scheduled = false;
        open(withTicket);
        if (isStopping()) {
            closeIdleLinks();
            return;
        }
        if (withTicket.isEmpty()) {
            open(withoutTicket);
        }
        balancer.drain(withTicket.size() + declined.size());
    }

    /** A session that is moving must arrive first, because only a gateway can delay its will. */
    private void closeIdleLinks() {
        boolean isMoving = declined.stream().anyMatch(ClientHandler::hasTicket) && balancer.choose(true) != null;
        List<GatewayLink> links = balancer.links();
        if (!isMoving && links.stream().allMatch(link -> link.size() == 0)) {
            links.forEach(GatewayLink::end);
        }
    }

    private void open(Set<ClientHandler> queue) {
        while (!queue.isEmpty()) {
            ClientHandler first = queue.iterator().next();
            GatewayLink link = balancer.choose(first.hasTicket());
            if (link == null) {
                return;
            }
            remove(first);
            link.open(first);
        }
    }

    void tick() {
        long now = loop.now();
        waiting().forEach(client -> client.keepWaiting(now));
        pings.tick(now);
        if (++ticks % TICKS_BETWEEN_RETRIES == 0) {
            declined.forEach(this::enqueue);
            declined.clear();
        }
        balancer.tick(now);
        route();
        if (isStopping()) {
            stopSome();
        } else if (withTicket.isEmpty()) {
            balancer.rebalance();
        }
    }

    private List<ClientHandler> waiting() {
        return Stream.of(withTicket, withoutTicket, behind, declined)
                .flatMap(Set::stream)
                .toList();
    }

    /** Begins to close the clients. Returns the ends of the links. */
    List<ChannelFuture> stop(int perSecond, Duration timeout) {
        List<GatewayLink> links = balancer.links();
        int clients = links.stream().mapToInt(GatewayLink::size).sum() + withTicket.size() + declined.size();
        stopBatch = DrainPace.batch(clients, perSecond, timeout);
        links.forEach(this::describeTo);
        List<ChannelFuture> ends = links.stream().map(GatewayLink::stop).toList();
        stopSome();
        return ends;
    }

    boolean isStopping() {
        return stopBatch > 0;
    }

    private void stopSome() {
        int remaining = stopBatch;
        for (GatewayLink link : balancer.links()) {
            remaining -= link.requestStops(remaining);
        }
    }

    void close() {
        loop.closeChannels();
        waiting().forEach(ClientHandler::close);
    }
}
