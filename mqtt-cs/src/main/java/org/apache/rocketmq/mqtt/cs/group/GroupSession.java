// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim.End;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupHandover;
import org.apache.rocketmq.mqtt.cs.group.dispatch.PendingMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a group to its stored session. It continues at the stored position, and stores which messages are
 * in flight. A subclass chooses the light queues that are read. Event loop only.
 */
public abstract class GroupSession extends ClientlessSession implements Outlet {

    private static final Logger LOG = LoggerFactory.getLogger(GroupSession.class);

    /** Most messages that the members of a group have not finished. */
    public static final int MAX_IN_FLIGHT = 4_096;

    public final GroupName name;

    private final Listener listener;

    private @Nullable Claim claim;

    private @Nullable SessionDelivery delivery;

    private boolean writable = true;

    /** Called on the event loop. */
    public interface Listener {
        /**
         * The session begins to deliver.
         *
         * @param inflight messages that it delivers again
         */
        void ready(GroupSession session, Set<Delivery.Source> inflight);

        /** The session has received a message. */
        void received(GroupMessage message);

        /** The session has ended, because another gateway has it or after a failure. */
        void lost(GroupSession session, End reason);
    }

    protected GroupSession(GroupName name, GroupServices loop, Listener listener, long expirySeconds) {
        super(loop, name.session(), expirySeconds);
        this.name = name;
        this.listener = listener;
    }

    @Override
    protected void begin(Claim owned, SessionState stored) {
        claim = owned;
        delivery = new SessionDelivery(loop.delivery(), this, this, receiver(), writer());
        startReading(stored);
    }

    protected abstract Receiver receiver();

    /** The session is claimed. Must lead to {@link #ready} or {@link #failed}. */
    protected abstract void startReading(SessionState stored);

    /** The session ends after {@link #startReading}. Changes are still stored. */
    protected abstract void stopReading();

    /**
     * Returns for how many seconds the store keeps the session from now on.
     *
     * @param isAbandoned false if members may be on their way, or out of reach
     */
    protected abstract long lastMemberLeft(boolean isAbandoned);

    /** The order that a member has asked for since the session exists. */
    OrderBy order() {
        return OrderBy.NONE;
    }

    /** May remember something of a new member, for the next gateway that holds the session. */
    void joined(GroupMember member, OrderBy wanted) {}

    /** This session has the members of another one from now on. */
    void replaces(GroupSession before) {}

    /** What the last holder has left, until the session is ready; null if nothing. */
    @Nullable
    GroupHandover handover() {
        return null;
    }

    /** Leaves a {@link GroupHandover}. To be called just before the session is closed. */
    void handOver(Map<Long, Long> moves, List<PendingMessage> unfinished) {}

    public SessionDelivery delivery() {
        return Objects.requireNonNull(delivery);
    }

    protected void ready(List<Delivery> inflight) {
        listener.ready(this, inflight.stream().map(Delivery::source).collect(Collectors.toSet()));
    }

    protected void passToMembers(OutgoingMessage outgoing, long expiresAtMillis, boolean isRedelivered, int returns) {
        listener.received(new GroupMessage(
                Objects.requireNonNull(claim),
                outgoing.packetId(),
                name.isQueue()
                        ? outgoing.qos()
                        : outgoing.qos().min(outgoing.message().qos()),
                (Delivery.Queued) outgoing.source(), // a group subscribes to queues, and to no retained messages
                loop.delivery().cache().keep(outgoing.message(), outgoing.source(), Use.GROUPS),
                loop.delivery()
                        .limits()
                        .expiryOf(outgoing.message().topic(), outgoing.storedAtMillis(), expiresAtMillis),
                isRedelivered,
                outgoing.storedAtMillis(),
                returns));
    }

    /** See {@link GroupFields#pseudoFilter}. */
    protected SessionChange pseudoFilter(TopicFilter filter, boolean isSet) {
        return fields().pseudoFilter(filter, isSet);
    }

    public long nanoTime() {
        return loop.nanoTime();
    }

    GroupFields fields() {
        return new GroupFields(queues);
    }

    /** The messages behind the last one that was received. Only while the session {@linkplain #isOpen is open}. */
    protected Unread unread() {
        return DeliveryReport.unread(delivery());
    }

    /** See {@link SessionDelivery#backlog}. */
    long backlog() {
        return isOpen() ? delivery().backlog() : 0;
    }

    @Override
    public void sendRelease(int packetId) {
        // members take messages of QoS 2 over in one step, so the group has none to release
    }

    @Override
    public void flush() {
        // the messages are given to the members together
    }

    /** Whether the session may deliver further messages. */
    public void setWritable(boolean now) {
        boolean continues = now && !writable;
        writable = now;
        if (continues && delivery != null) {
            delivery.writabilityChanged();
        }
    }

    @Override
    public boolean isWritable() {
        return writable && isCurrent();
    }

    /** The group has no buffer, but the limit also applies to messages of QoS 2 that wait until they are recorded. */
    @Override
    public long writableBytes() {
        return isWritable() ? loop.settings().writeBufferHigh() : 0;
    }

    /** A member has finished a message. */
    protected void finished(GroupMessage message) {
        if (isOpen() && message.packetId() != 0 && isOfThisSession(message)) {
            delivery().pubComp(message.packetId());
        }
    }

    /** Returns false if the message is dropped, and must be {@link #finished}. Only a named queue has dead letters. */
    protected boolean makeDeadLetter(GroupMessage message, Death death) {
        return false;
    }

    /** How many messages in flight wait for their dead letters. */
    public int dyingCount() {
        return 0;
    }

    protected boolean isOfThisSession(GroupMessage message) {
        Delivery sent = delivery == null ? null : delivery.inFlight(message.packetId());
        return sent != null && sent.source().equals(message.source());
    }

    /** Stores changes. Completes on the event loop; fails if the session ends before. */
    CompletionStage<Void> write(List<SessionChange> changes) {
        if (!isOpen()) {
            return Stages.failed(Category.REFUSED, "the group's session has ended");
        }
        changes.forEach(writer()::add);
        return writer().flush();
    }

    @Override
    protected void lost(End reason) {
        endOnLoop(reason, "another gateway may have the group");
    }

    @Override
    public void fail(Throwable fault) {
        LOG.error("group={} failed", name, fault);
        endOnLoop(End.INTERNAL_ERROR, fault.toString());
    }

    private void endOnLoop(End reason, String detail) {
        if (executor().inEventLoop()) {
            end(reason, detail);
        } else {
            PortCall.execute(executor(), () -> end(reason, detail));
        }
    }

    @Override
    protected void failed(Throwable fault) {
        if (!hasEnded()
                && GatewayException.of(fault).category() != Category.REFUSED) { // refused: another gateway has it
            loop.delays()
                    .accept(name, "the group's session fails, and starts again: " + GatewayException.plainText(fault));
        }
        end(End.UNAVAILABLE, fault.toString());
    }

    private void end(End reason, String detail) {
        if (!hasEnded()) {
            LOG.debug("group={} session ended: {} {}", name, reason, detail);
            close(reason, null);
            listener.lost(this, reason);
        }
    }

    /** See {@link #release}. */
    void close(End reason, @Nullable Long expirySeconds) {
        release(this::stop, reason, expirySeconds);
    }

    private List<SessionChange> stop() {
        if (delivery == null) {
            return writer().close();
        }
        stopReading();
        removeRoutes();
        List<SessionChange> unwritten = delivery.withOffsets(writer().close());
        delivery.close();
        return unwritten;
    }
}
