// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim.End;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a group, a queue or a forward to its stored session. Claims it as a client would, which ends the
 * connection of any other gateway. Owns the claim, the writer and the routes until it ends. Event loop only.
 */
public abstract class ClientlessSession implements SessionOwner {
    public final GroupServices loop;
    public final LightQueues queues;

    private final GroupClaim ownership;
    private final Set<TopicFilter> routed = new LinkedHashSet<>();

    private Phase phase = Phase.NEW;
    private @Nullable SessionWriter writer;

    private enum Phase {
        NEW,
        CLAIMING,
        OPEN,
        ENDED
    }

    /** @param expirySeconds how long the store keeps the session if this gateway fails */
    protected ClientlessSession(GroupServices loop, ClientId id, long expirySeconds) {
        this.loop = loop;
        this.queues = loop.ports().queues();
        this.ownership = loop.claims().create(this, id, expirySeconds);
    }

    /** The session is claimed, and has its {@link #writer}. */
    protected abstract void begin(Claim claim, SessionState stored);

    /** A request has failed. Must end the session. */
    protected abstract void failed(Throwable fault);

    /** Another gateway may have the session. Any thread; must end the session. */
    protected abstract void lost(End reason);

    /** Does nothing if the session has ended. */
    public void start() {
        if (phase == Phase.NEW) {
            phase = Phase.CLAIMING;
            ownership.acquire(this::acquired, this::failed);
        }
    }

    private void acquired(GroupClaim.@Nullable Acquired owned) {
        if (owned == null) {
            lost(End.TAKEN_OVER);
            return;
        }
        writer = loop.commits().open(owned.claimed().claim(), this, owned.unwritten(), this::failed);
        phase = Phase.OPEN;
        begin(owned.claimed().claim(), owned.claimed().state().after(owned.unwritten()));
    }

    /** From {@link #begin} to the end. */
    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    protected boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** False as soon as this gateway knows of a later claim. */
    boolean isCurrent() {
        return !hasEnded() && ownership.isCurrent();
    }

    public SessionWriter writer() {
        return Objects.requireNonNull(writer);
    }

    public <T> void call(Supplier<CompletionStage<T>> port, Consumer<? super T> then) {
        PortCall.call(this, port, then, this::failed);
    }

    protected SessionChange unsubscribed(TopicFilter filter) {
        return new SessionChange.Unsubscribed(filter, queues.queueOf(filter));
    }

    /** Runs a task when the filter has a route, unless the session has ended by then. */
    protected void addRoute(TopicFilter filter, Runnable then) {
        call(() -> loop.ports().routes().add(filter), added -> {
            keepRoute(filter);
            if (isOpen()) {
                then.run();
            }
        });
    }

    /** Takes a route that was added for this session. */
    protected void keepRoute(TopicFilter filter) {
        if (!isOpen() || !routed.add(filter)) {
            loop.ports().routes().remove(filter);
        }
    }

    boolean hasRoute(TopicFilter filter) {
        return routed.contains(filter);
    }

    protected void removeRouteForGood(TopicFilter filter) {
        if (routed.remove(filter)) {
            loop.ports().routes().removeForGood(filter);
        }
    }

    protected void removeRoutes() {
        routed.forEach(loop.ports().routes()::remove);
        routed.clear();
    }

    /**
     * Leaves the session to the next gateway, or to expire.
     *
     * @param stop is called if the session was open; closes the {@link #writer}, and returns the unwritten changes
     * @param expirySeconds how long the store keeps it now; null: as long as when it began
     */
    protected void release(Supplier<List<SessionChange>> stop, End reason, @Nullable Long expirySeconds) {
        Phase before = phase;
        phase = Phase.ENDED;
        if (before == Phase.OPEN) {
            ownership.end(stop.get(), reason, expirySeconds);
        } else if (before == Phase.CLAIMING) {
            ownership.cancel();
        }
    }

    @Override
    public EventExecutor executor() {
        return loop.executor();
    }

    @Override
    public void end(EndRequest request) {
        if (request == EndRequest.TAKEN_OVER || request == EndRequest.LEASE_LOST) {
            lost(request == EndRequest.TAKEN_OVER ? End.TAKEN_OVER : End.LEASE_LOST);
        }
    }
}
