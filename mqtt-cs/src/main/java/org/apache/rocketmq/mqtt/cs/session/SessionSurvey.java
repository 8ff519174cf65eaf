// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.jspecify.annotations.Nullable;

/**
 * Reads something from many sessions, each on its event loop. After every hundred sessions, the event loop serves its
 * sockets, so that deliveries do not wait for all of them.
 */
final class SessionSurvey {

    private static final int SESSIONS_PER_TASK = 100;

    /** For work on all sessions, which would hold up an event loop. Its threads end when they are idle. */
    final Executor threads;

    SessionSurvey(Host host) {
        this.threads = host.newPool("mqtt-survey", 2, Integer.MAX_VALUE);
    }

    /** A session with its connection and its event loop. */
    record Surveyed(ClientView view, Channel channel, EventExecutor loop) {
        ConnectedClients.Connection connection() {
            return view.connection();
        }
    }

    /** The session of a registered connection; null while the client is not accepted. Any thread. */
    static @Nullable Surveyed of(@Nullable ConnectionSlot slot) {
        if (slot == null || !(slot.owner() instanceof ChannelOwner connection)) {
            return null;
        }
        ClientView.Source handler = connection.channel().pipeline().get(ClientView.Source.class);
        if (handler != null) {
            return new Surveyed(handler.view(), connection.channel(), handler.executor());
        }
        ClientView service = connection.channel().attr(ClientView.OF_SERVICE).get();
        return service == null ? null : new Surveyed(service, connection.channel(), connection.executor());
    }

    /** @param read returns null to leave a session out */
    <T> CompletionStage<List<T>> read(Collection<Surveyed> sessions, Function<Surveyed, @Nullable T> read) {
        Map<EventExecutor, List<Surveyed>> byLoop = new LinkedHashMap<>();
        for (Surveyed each : sessions) {
            byLoop.computeIfAbsent(each.loop, loop -> new ArrayList<>()).add(each);
        }
        List<CompletableFuture<List<T>>> parts = new ArrayList<>();
        byLoop.forEach((loop, all) -> parts.add(new LoopSurvey<>(loop, all, read).begin()));
        return Stages.all(parts)
                .thenApply(done ->
                        parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    /** Reads the sessions of one event loop, a few in each of its iterations. */
    private final class LoopSurvey<T> {

        private final EventExecutor loop;
        private final Iterator<Surveyed> sessions;
        private final Function<Surveyed, @Nullable T> read;
        private final List<T> results = new ArrayList<>();
        private final CompletableFuture<List<T>> done = new CompletableFuture<>();

        LoopSurvey(EventExecutor loop, List<Surveyed> sessions, Function<Surveyed, @Nullable T> read) {
            this.loop = loop;
            this.sessions = sessions.iterator();
            this.read = read;
        }

        CompletableFuture<List<T>> begin() {
            scheduleNext();
            return done;
        }

        private void scheduleNext() {
            // unlike execute, schedule lets the event loop read its sockets first
            loop.schedule(this::readSome, 0, TimeUnit.NANOSECONDS).addListener(task -> {
                if (!task.isSuccess()) {
                    done.completeExceptionally(task.cause());
                }
            });
        }

        private void readSome() {
            for (int i = 0; i < SESSIONS_PER_TASK && sessions.hasNext(); i++) {
                Surveyed each = sessions.next();
                T result = each.channel.isActive() ? read.apply(each) : null;
                if (result != null) {
                    results.add(result);
                }
            }
            if (sessions.hasNext()) {
                scheduleNext();
            } else {
                done.completeAsync(() -> results, threads); // callers sort them, which would hold up the event loop
            }
        }
    }
}
