// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets both servers end with the same retained message if they write a topic at the same time: one of the two messages
 * crosses without its RETAIN flag. An inbound message wins, unless the outbound one is already on its way. That one is the
 * later one at the server, which sends its earlier messages before the acknowledgement. Event loop only.
 */
final class RetainedWrites {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedWrites.class);

    private static final int MOST_REMEMBERED = 100_000;

    final EventExecutor loop;

    /** From the loss of the session at the server until all of its retained messages are fetched again. */
    boolean needsAll;

    private final RetainedStore store;
    private final ClientId session;

    /** The keys of all maps are the names in this cluster. The messages in memory limit the size of these two. */
    private final Map<TopicName, List<Outbound>> outbound = new HashMap<>();

    private final Map<TopicName, CompletableFuture<Void>> lastInbound = new HashMap<>();
    /** The hash of the last payload that has crossed. Further topics than the limit are not remembered. */
    private final Map<TopicName, Integer> crossed = new HashMap<>();

    private Consumer<TopicName> observer = topic -> {};

    /** An outbound message, until it has its answer. */
    final class Outbound {
        private final Message message;
        private boolean isChecking;
        private boolean isChecked;
        private boolean isReplaced;
        private boolean isSent;
        private boolean hasEnded;

        private Outbound(Message message) {
            this.message = message;
            this.isChecked = message.revision() == 0; // its place among the retained messages is not known
        }

        boolean isDecided() {
            return isChecked || isReplaced;
        }

        /** Asks the metadata, because an earlier connection or another gateway may have stored the inbound message. */
        void decide(Runnable then) {
            if (isChecking || isDecided() || hasEnded) {
                return;
            }
            isChecking = true;
            CompletionStage<?> unused = present(message.topic())
                    .whenComplete((found, fault) -> PortCall.execute(loop, () -> {
                        if (fault == null) {
                            isChecked = true;
                            isReplaced |= found.map(this::isLaterInbound)
                                    .orElse(!message.payload().isEmpty());
                            then.run();
                        } else {
                            LOG.debug(
                                    "client={} waits for the metadata: {}", session, GatewayException.plainText(fault));
                            Future<?> unusedTimer = loop.schedule(
                                    () -> {
                                        isChecking = false;
                                        decide(then);
                                    },
                                    1,
                                    TimeUnit.SECONDS);
                        }
                    }));
        }

        private boolean isLaterInbound(Message present) {
            return session.equals(present.publisher()) && present.revision() > message.revision();
        }

        /** Returns the message to publish now. */
        Message send(Message remote) {
            if (isReplaced) {
                return unretained(remote);
            }
            isSent = true;
            remember(message);
            observer.accept(message.topic());
            return remote;
        }

        void end() {
            hasEnded = true;
            outbound.computeIfPresent(message.topic(), (topic, all) -> all.remove(this) && all.isEmpty() ? null : all);
        }
    }

    RetainedWrites(RetainedStore store, ClientId session, EventExecutor loop) {
        this.store = store;
        this.session = session;
        this.loop = loop;
    }

    /** It learns the topic of each message that crosses with its RETAIN flag. */
    void observe(Consumer<TopicName> next) {
        observer = next;
    }

    /** Both servers have retained this message. */
    void remember(Message local) {
        if (local.payload().isEmpty()) {
            crossed.remove(local.topic());
        } else if (crossed.size() < MOST_REMEMBERED || crossed.containsKey(local.topic())) {
            crossed.put(local.topic(), Arrays.hashCode(local.payload().bytes()));
        }
    }

    boolean hasCrossed(Message local) {
        return Integer.valueOf(Arrays.hashCode(local.payload().bytes())).equals(crossed.get(local.topic()));
    }

    boolean hasOutbound(TopicName topic) {
        return outbound.containsKey(topic);
    }

    Outbound addOutbound(Message local) {
        Outbound added = new Outbound(local);
        outbound.computeIfAbsent(local.topic(), first -> new ArrayList<>()).add(added);
        return added;
    }

    /**
     * To be called in the order of the connection's packets.
     *
     * @param end completes on the event loop when the message is stored or given up
     * @return the message to store
     */
    Message addInbound(Message local, CompletableFuture<Void> end) {
        TopicName topic = local.topic();
        List<Outbound> rivals = outbound.getOrDefault(topic, List.of());
        if (rivals.stream().anyMatch(each -> each.isSent)) {
            return unretained(local);
        }
        rivals.forEach(each -> each.isReplaced = true);
        observer.accept(topic);
        lastInbound.put(topic, end);
        CompletionStage<Void> unused = end.thenRun(() -> lastInbound.remove(topic, end));
        return local;
    }

    /** The retained message of this cluster, after the inbound ones that have arrived. Completes on any thread. */
    CompletionStage<Optional<Message>> present(TopicName topic) {
        return lastInbound
                .getOrDefault(topic, CompletableFuture.completedFuture(null))
                .thenCompose(ended -> store.find(new TopicFilter(topic.value()), null, 1))
                .thenApply(page -> page.messages().stream().findFirst());
    }

    private static Message unretained(Message message) {
        return new Message(message.topic(), message.payload(), message.qos(), false, message.publisher())
                .with(message.properties());
    }
}
