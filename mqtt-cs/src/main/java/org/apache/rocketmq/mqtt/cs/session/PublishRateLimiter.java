// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.TokenBucket;
import org.apache.rocketmq.mqtt.cs.access.ThrottleReason;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.guard.SharedRate;
import org.jspecify.annotations.Nullable;

/**
 * Slows a client that publishes faster than it or its tenant may: the gateway stops reading from it until it may publish again.
 * No message is lost. Event loop only; ends with the session.
 */
final class PublishRateLimiter {
    /** A shorter pause would cost more timers than it is worth. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(10);

    private static final int ANSWERS_PER_KEEP_ALIVE = 4;

    private final SessionOwner owner;
    private final ClientId client;
    private final Tenant tenant;
    private final InboundFlow inbound;
    private final NodeServices node;
    private final int keepAliveSeconds;
    private final Runnable answerPing;
    private final @Nullable TokenBucket messages;
    private final @Nullable TokenBucket bytes;
    private long messagesFullAt = TokenBucket.FULL;
    private long bytesFullAt = TokenBucket.FULL;

    /** Null until a tenant has such a limit. */
    private SharedRate.@Nullable Publisher tenantMessages;

    private SharedRate.@Nullable Publisher tenantBytes;

    /** How many rates of the tenant the client waits for. */
    private int awaited;

    /** Null unless the client waits for its own rate. */
    private @Nullable Future<?> timer;

    private @Nullable Future<?> pingTimer;
    private boolean isClosed;

    private PublishRateLimiter(
            SessionOwner owner,
            ClientId client,
            InboundFlow inbound,
            NodeServices node,
            int keepAliveSeconds,
            Runnable answerPing) {
        this.owner = owner;
        this.client = client;
        this.tenant = Tenant.of(client);
        this.inbound = inbound;
        this.node = node;
        this.keepAliveSeconds = keepAliveSeconds;
        this.answerPing = answerPing;
        this.messages = bucket(node.settings().clientLimits().maxPublishesPerSecond());
        this.bytes = bucket(node.settings().clientLimits().maxPublishBytesPerSecond());
    }

    private static @Nullable TokenBucket bucket(int perSecond) {
        return perSecond == 0 ? null : new TokenBucket(perSecond);
    }

    /**
     * Returns null if there can be no limits.
     *
     * @param keepAliveSeconds 0 if the client waits for no PINGRESP
     */
    static @Nullable PublishRateLimiter of(
            SessionOwner owner,
            ClientId client,
            InboundFlow inbound,
            NodeServices node,
            int keepAliveSeconds,
            Runnable answerPing) {
        ClientLimits limits = node.settings().clientLimits();
        boolean limited = limits.maxPublishesPerSecond() > 0
                || limits.maxPublishBytesPerSecond() > 0
                || !Tenant.of(client).isDefault();
        return limited ? new PublishRateLimiter(owner, client, inbound, node, keepAliveSeconds, answerPing) : null;
    }

    /** @param size of topic and payload */
    void published(int size) {
        countForClient(size);
        if (!tenant.isDefault()) {
            tenantMessages = countForTenant(tenantMessages, QuotaKind.MESSAGE_RATE, 1);
            tenantBytes = countForTenant(
                    tenantBytes,
                    QuotaKind.BYTE_RATE,
                    Math.max(0, size - tenant.prefix().length() - 1));
        }
    }

    private void countForClient(int size) {
        long now = owner.executor().ticker().nanoTime();
        long forMessages = 0;
        if (messages != null) {
            messagesFullAt = messages.after(messagesFullAt, now, 1);
            forMessages = messages.nanosUntilOne(messagesFullAt, now);
        }
        long forBytes = 0;
        if (bytes != null) {
            bytesFullAt = bytes.after(bytesFullAt, now, size);
            forBytes = bytes.nanosUntilOne(bytesFullAt, now);
        }
        long nanos = Math.max(forMessages, forBytes);
        if (nanos > 0 && timer == null) {
            inbound.hold(HoldReason.RATE);
            Duration pause = Duration.ofNanos(Math.max(nanos, MIN_PAUSE.toNanos()));
            ThrottleReason reason = forBytes > forMessages ? ThrottleReason.BYTES : ThrottleReason.RATE;
            node.permissions().throttled(reason, client, "for " + pause.toMillis() + " ms");
            timer = after(pause, () -> {
                timer = null;
                resume();
            });
        }
    }

    private SharedRate.@Nullable Publisher countForTenant(
            SharedRate.@Nullable Publisher known, QuotaKind kind, int amount) {
        if (!node.rates().isLimited(kind)) {
            return known;
        }
        SharedRate.Publisher publisher =
                known == null ? node.rates().of(tenant, kind).newPublisher() : known;
        CompletionStage<Void> pause = publisher.take(amount);
        if (pause != null) {
            awaited++;
            inbound.hold(HoldReason.RATE);
            node.permissions().throttled(ThrottleReason.TENANT, client, "quota " + kind.tag());
            keepClientAlive();
            // Never at once, since the packet that has caused the pause must be handled before the next.
            CompletionStage<Void> _ = pause.thenRun(() -> PortCall.execute(
                    owner.executor(),
                    () -> PortCall.run(
                            () -> {
                                awaited--;
                                resume();
                            },
                            owner)));
        }
        return publisher;
    }

    /** A PINGREQ waits behind the unread messages, for as long as other clients need the rate. So it is answered unseen. */
    private void keepClientAlive() {
        if (pingTimer == null && keepAliveSeconds > 0) {
            pingTimer = after(Duration.ofSeconds(keepAliveSeconds).dividedBy(ANSWERS_PER_KEEP_ALIVE), () -> {
                pingTimer = null;
                if (awaited > 0) {
                    keepClientAlive();
                    answerPing.run();
                }
            });
        }
    }

    private Future<?> after(Duration time, Runnable task) {
        return owner.executor().schedule(() -> PortCall.run(task, owner), time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void resume() {
        if (timer == null && awaited == 0 && !isClosed) {
            inbound.release(HoldReason.RATE);
        }
    }

    void close() {
        isClosed = true;
        Stream.of(timer, pingTimer).filter(Objects::nonNull).forEach(each -> each.cancel(false));
        Stream.of(tenantMessages, tenantBytes).filter(Objects::nonNull).forEach(SharedRate.Publisher::close);
    }
}
