// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.link.LinkFrame;
import org.apache.rocketmq.mqtt.cs.link.LinkHandler;
import org.apache.rocketmq.mqtt.cs.link.LinkOutput;
import org.apache.rocketmq.mqtt.cs.link.LinkSide;

/** The front's end of a link. Owns its streams, and knows which of them are moving. Event loop only. */
final class GatewayLink extends LinkHandler {
    private static final long AVOID_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int SUSPICIOUS_SILENT_SECONDS = 3;

    /** With the default lease, the sessions of a gateway that is silent for longer can have other connections. */
    private static final int HANGING_SILENT_SECONDS = 6;

    /** A session that takes longer to leave probably waits for its client, and must not hold up the others. */
    private static final long SLOW_MOVE_NANOS = Duration.ofMillis(500).toNanos();

    private final Router router;
    private final GatewayStates.Entry status;
    private final Map<Integer, ClientHandler> streams = new HashMap<>();

    /** The streams with a ticket that the gateway has not resumed yet. */
    private final Set<Integer> arriving = new HashSet<>();

    /** The streams that were asked to move, with the time of the request. */
    private final Map<Integer, Long> leaving = new HashMap<>();

    /** The streams to ask next; some may have ended. */
    private final Queue<Integer> candidates = new ArrayDeque<>();

    private Availability availability = Availability.NOT_READY;
    private long avoidedUntil;
    private long stopsSince;
    /** 0 for a gateway that does not tell how long its stop may take. */
    private long stopNanos;

    private int streamsAtStop;
    private int lastStream; // wraps around, and skips the numbers in use
    private boolean frontStops;

    GatewayLink(LinkSide side, Channel channel, Router router, GatewayStates.Entry status) {
        super(side, channel);
        this.router = router;
        this.status = status;
        this.avoidedUntil = router.loop.now();
    }

    @Override
    protected void authenticated() {
        router.linked(this);
        status.set(availability);
    }

    @Override
    protected void read(int stream, LinkFrame frame) {
        ClientHandler client = streams.get(stream);
        if (client != null) {
            read(stream, client, frame);
        } else if (frame instanceof LinkFrame.State state) {
            change(state.availability(), state.stopMillis());
        }
    }

    private void read(int stream, ClientHandler client, LinkFrame frame) {
        if (frame instanceof LinkFrame.Data data) {
            client.write(data.bytes());
        } else if (frame instanceof LinkFrame.Credit credit) {
            client.addCredit(credit.bytes());
        } else if (frame == LinkFrame.Signal.PAUSE) {
            client.pause();
        } else if (frame instanceof LinkFrame.Left left) {
            boolean isTicketDeclined = arriving.contains(stream);
            if (isTicketDeclined) {
                avoidedUntil = router.loop.now() + AVOID_NANOS;
            }
            boolean hasSession = !left.handover().ticket().isEmpty();
            if (hasSession) {
                router.pings.moveBegins(client, router.loop.now()); // a gateway may move it without a request
            } else {
                router.pings.moveEnds(client, router.loop.now());
            }
            client.left(left, isTicketDeclined || !hasSession);
            remove(stream);
        } else if (frame == LinkFrame.Signal.RESUMED && arriving.remove(stream)) {
            if (frontStops) {
                candidates.add(stream);
            }
            router.moved(client);
        } else if (frame == LinkFrame.Signal.STAYS) {
            router.pings.moveEnds(client, router.loop.now());
            leaving.remove(stream);
        } else if (frame == LinkFrame.Signal.CLOSED) {
            client.close();
            remove(stream);
        }
    }

    private void change(Availability next, int stopMillis) {
        if (next.isDraining() && !availability.isDraining() && !frontStops) {
            chooseCandidates();
            router.drainBegins();
        }
        if (next.isStopping() && !availability.isStopping()) {
            stopsSince = router.loop.now();
            stopNanos = Duration.ofMillis(stopMillis).toNanos();
            streamsAtStop = candidates.size();
        }
        availability = next;
        status.set(next);
        proceed();
    }

    void open(ClientHandler client) {
        do {
            lastStream++;
        } while (lastStream == LinkOutput.NO_STREAM || streams.containsKey(lastStream));
        streams.put(lastStream, client);
        status.streams = streams.size();
        if (client.hasTicket()) {
            arriving.add(lastStream);
        }
        client.open(this, lastStream);
    }

    void remove(int stream) {
        streams.remove(stream);
        arriving.remove(stream);
        leaving.remove(stream);
        status.streams = streams.size();
        proceed();
    }

    /** The front stops, so the link gets only sessions that are moving already. Returns the end of the link. */
    ChannelFuture stop() {
        frontStops = true;
        chooseCandidates();
        candidates.removeAll(arriving); // they are asked when their sessions run
        proceed();
        return channel.closeFuture();
    }

    void end() {
        if (channel.isOpen()) {
            close();
        }
    }

    /** The gateway closes these clients as if it stopped itself, with the delay of their wills. Returns their number. */
    int requestStops(int most) {
        return askCandidates(most, (stream, client) -> output().send(stream, LinkFrame.Signal.STOP));
    }

    private void proceed() {
        if (availability.isStopping() && streams.isEmpty()) {
            close(); // the gateway waits for this
        }
        router.proceed();
    }

    /** In random order, because clients that have connected together are often busy together. */
    private void chooseCandidates() {
        List<Integer> all = new ArrayList<>(streams.keySet());
        Collections.shuffle(all, new Random(router.loop.host().random().nextLong()));
        candidates.clear();
        candidates.addAll(all);
    }

    /** How many further sessions of this draining gateway may move, while so many move or wait. */
    int dueMoves(MovePace pace, int moving) {
        if (!availability.isStopping() || stopNanos <= 0) {
            return pace.moves() - moving;
        }
        double timeLeft = 1 - (double) (router.loop.now() - stopsSince) / stopNanos;
        return pace.duringStop(streamsAtStop, timeLeft, candidates.size(), moving);
    }

    /** Asks sessions to move. Each is asked once before any is asked again, and only once in a drain. */
    void requestMoves(int most) {
        if (candidates.isEmpty() && !availability.isDraining()) {
            chooseCandidates();
        }
        LinkFrame request = availability.isDraining() ? LinkFrame.Signal.MOVE : LinkFrame.Signal.MOVE_IF_EASY;
        askCandidates(most, (stream, client) -> {
            router.pings.moveBegins(client, router.loop.now());
            leaving.put(stream, router.loop.now());
            output().send(stream, request);
        });
    }

    /** Takes the next candidates that have not ended, and returns their number. */
    private int askCandidates(int most, BiConsumer<Integer, ClientHandler> ask) {
        int asked = 0;
        while (asked < most && !candidates.isEmpty()) {
            int stream = candidates.remove();
            ClientHandler client = streams.get(stream);
            if (client != null) {
                asked++;
                ask.accept(stream, client);
            }
        }
        return asked;
    }

    /** Notices silence, and forgets slow moves. */
    void tick(long now) {
        status.set(availability());
        leaving.values().removeIf(askedAt -> now - askedAt > SLOW_MOVE_NANOS);
    }

    /** A silent gateway may be dead, and the clients that it gets would be closed with its link. */
    Availability availability() {
        return channel.isActive() && silentSeconds() < SUSPICIOUS_SILENT_SECONDS
                ? availability
                : Availability.NOT_READY;
    }

    /** Whether the event loop of the gateway that serves these streams is late at most. */
    boolean isAlive() {
        return silentSeconds() < HANGING_SILENT_SECONDS;
    }

    /** Whether the gateway is ready and has not just declined a ticket. */
    boolean isHealthy() {
        return availability() == Availability.READY && router.loop.now() - avoidedUntil >= 0;
    }

    int size() {
        return streams.size();
    }

    int staying() {
        return streams.size() - leaving.size();
    }

    int arriving() {
        return arriving.size();
    }

    int leaving() {
        return leaving.size();
    }

    @Override
    protected void ended() {
        router.unlinked(this);
        status.remove();
        streams.values()
                .forEach(client -> client.close(FrontMeters.Reason.LINK_LOST, "gateway=" + channel.remoteAddress()));
        streams.clear();
    }
}
