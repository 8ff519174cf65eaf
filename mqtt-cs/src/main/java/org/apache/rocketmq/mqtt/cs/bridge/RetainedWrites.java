// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;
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
    private final Map<TopicName, Topic> outbound = new HashMap<>();

    private final Map<TopicName, CompletableFuture<Void>> lastInbound = new HashMap<>();
    /** The hash of the last payload that has crossed. Further topics than the limit are not remembered. */
    private final Map<TopicName, Integer> crossed = new HashMap<>();

    private Consumer<TopicName> observer = topic -> {};

    /** The topics that the server has shown or got since it had no session; null if it lacks none. */
    private @Nullable Set<TopicName> atServer;

    private int shownTopics;

    /** The outbound messages of one topic that have no answer. They are numbered from 1. */
    private static final class Topic {
        int open;
        /** How many of these have left with their flag. */
        int sent;

        long lastAdded;
        /** The messages up to this number cross without their flag. */
        long replacedUpTo;
    }

    /** An outbound message, until it has its answer. */
    final class Outbound {
        private final Message message;
        private final Topic topic;
        private final long number;
        private final boolean isFetched;
        private boolean isChecking;
        private boolean isChecked;
        private boolean needsPresentValue;
        private boolean isPresentValue;
        private boolean isSent;
        private boolean hasEnded;

        private Outbound(Message message, Topic topic, boolean isFetched) {
            this.message = message;
            this.topic = topic;
            this.number = ++topic.lastAdded;
            this.isFetched = isFetched;
            // without a revision, its place among the retained messages is not known
            this.isChecked = !isFetched || message.revision() == 0;
            topic.open++;
        }

        /** The message crosses only if its topic has no other value by then. */
        void requirePresentValue() {
            needsPresentValue = true;
            isChecked = false;
        }

        private boolean isReplaced() {
            return number <= topic.replacedUpTo;
        }

        boolean isDecided() {
            return isChecked || isReplaced() || (needsPresentValue && number < topic.lastAdded);
        }

        boolean isOutdated() {
            return needsPresentValue && (isReplaced() || number < topic.lastAdded || !isPresentValue);
        }

        /** Asks the metadata, because an earlier connection or another gateway may have stored the inbound message. */
        void decide(Runnable then) {
            if (isChecking || isDecided() || hasEnded) {
                return;
            }
            isChecking = true;
            CompletionStage<?> _ = present(message.topic())
                    .whenComplete((found, fault) -> PortCall.execute(loop, () -> {
                        if (fault == null) {
                            checked(found.orElse(null));
                            then.run();
                        } else {
                            LOG.debug(
                                    "client={} waits for the metadata: {}", session, GatewayException.plainText(fault));
                            Timers.after(loop, Duration.ofSeconds(1), () -> {
                                isChecking = false;
                                then.run(); // asks again, unless it is decided by now
                            });
                        }
                    }));
        }

        private void checked(@Nullable Message present) {
            isChecking = false;
            isChecked = true;
            isPresentValue = Arrays.equals(
                    message.payload().bytes(), (present == null ? Payload.EMPTY : present.payload()).bytes());
            boolean hasLaterInbound = present == null
                    ? !isPresentValue
                    : session.equals(present.publisher()) && present.revision() > message.revision();
            if (isFetched && hasLaterInbound && message.revision() != 0 && !isSent) {
                topic.replacedUpTo = Math.max(topic.replacedUpTo, number);
            }
        }

        /** Returns the message to publish now. An earlier one that is sent again must not replace it. */
        Message send(Message remote) {
            if (isReplaced()) {
                return unretained(remote);
            }
            topic.replacedUpTo = number - 1;
            topic.sent += isSent ? 0 : 1;
            isSent = true;
            if (isFetched) {
                remember(message);
            }
            var _ = isNewAtServer(message.topic());
            observer.accept(message.topic());
            return remote;
        }

        void end() {
            hasEnded = true;
            topic.sent -= isSent ? 1 : 0;
            if (--topic.open == 0) {
                outbound.remove(message.topic());
            }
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

    /** @param isFetched whether the server can send a retained message of the same topic */
    Outbound addOutbound(Message local, boolean isFetched) {
        return new Outbound(local, outbound.computeIfAbsent(local.topic(), first -> new Topic()), isFetched);
    }

    void serverMayLackAll() {
        atServer = new HashSet<>();
    }

    /** Further topics than the limit get their value again. */
    private boolean isNewAtServer(TopicName topic) {
        return atServer != null && atServer.size() < MOST_REMEMBERED && atServer.add(topic);
    }

    void shownByServer(TopicName topic) {
        shownTopics += isNewAtServer(topic) ? 1 : 0;
    }

    int shownTopics() {
        return shownTopics;
    }

    boolean mayServerLackAny() {
        return atServer != null;
    }

    boolean mayLackAtServer(TopicName topic) {
        return atServer != null && !atServer.contains(topic) && !hasOutbound(topic);
    }

    void serverIsComplete() {
        atServer = null;
    }

    /**
     * To be called in the order of the connection's packets.
     *
     * @param end completes on the event loop when the message is stored or given up
     * @return the message to store
     */
    Message addInbound(Message local, CompletableFuture<Void> end) {
        TopicName topic = local.topic();
        Topic rivals = outbound.get(topic);
        if (rivals != null && rivals.sent > 0) {
            return unretained(local);
        }
        if (rivals != null) {
            rivals.replacedUpTo = rivals.lastAdded;
        }
        shownByServer(topic);
        observer.accept(topic);
        lastInbound.put(topic, end);
        CompletionStage<Void> _ = end.thenRun(() -> lastInbound.remove(topic, end));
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
