// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.InterestedNodes;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.MissedMessageSweep;
import org.apache.rocketmq.mqtt.ds.read.RecentArrivals;
import org.apache.rocketmq.mqtt.ds.read.RecentArrivals.Arrival;
import org.apache.rocketmq.mqtt.ds.read.SubscribedQueues;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges arrivals with other gateways. A message that this gateway has stored is announced to its own readers first,
 * and then to the peers with matching subscriptions. A peer's notice goes only to this gateway's readers. Thread-safe.
 */
public final class ArrivalExchange implements ArrivalListener, RouteListener {

    private static final Logger LOG = LoggerFactory.getLogger(ArrivalExchange.class);

    /** Bytes of a message that is sent to other gateways: 8 KB of payload, with the topic and some properties. */
    private static final int MOST_SENT = 9_000;

    /** The most feeds that one message names, because its properties may have only 32,767 bytes. */
    private static final int MOST_FEEDS = 32;

    private static final int RECENT_QUEUES = 16_384;

    private final Nodes nodes;
    private final Peers peers;
    private final InterestedNodes interested;
    private final SubscribedQueues own;
    private final MissedMessageSweep sweep;
    private final FirstMessages firstMessages;
    private final Cluster cluster;
    private final Function<String, PeerOutbox> newOutbox;
    private final FutureGenerationNotices futureGenerations;
    private final Meters.Counter invalid;
    private final Map<String, PeerOutbox> outboxes = new ConcurrentHashMap<>();

    /**
     * The latest arrivals, for peers whose subscriptions this gateway learns of only after it has announced a message.
     */
    private final RecentArrivals recent;

    /** Counts the changes of the routes that can add a recipient. */
    private final AtomicLong revision = new AtomicLong();

    private final boolean isCluster; // whether there may be other nodes
    private final boolean takesMessages;
    private final String ownFeed;
    /** The other gateways with a lease, and the names of their feeds. */
    private volatile Map<String, String> livingPeers = Map.of();

    private volatile Set<String> livingFeeds; // also the own one

    private volatile LongConsumer onEndedRun = run -> {};

    /** @param takesMessages whether subscribers get the messages that other gateways send, before they are read */
    public ArrivalExchange(
            Nodes nodes,
            Peers peers,
            InterestedNodes interested,
            SubscribedQueues own,
            MissedMessageSweep sweep,
            Cluster cluster,
            NoticeStore store,
            boolean takesMessages,
            Scheduler scheduler,
            Meters meters) {
        this.nodes = nodes;
        this.ownFeed = feedOf(nodes.self());
        this.livingFeeds = Set.of(ownFeed);
        this.peers = peers;
        this.isCluster = !(peers instanceof NoPeers);
        this.interested = interested;
        this.recent = new RecentArrivals(RECENT_QUEUES, cluster.host()::nanos);
        this.own = own;
        this.sweep = sweep;
        this.firstMessages = new FirstMessages(own, sweep);
        this.cluster = cluster;
        this.takesMessages = takesMessages;
        PeerOutbox.SentNotices sent = new PeerOutbox.SentNotices(meters);
        this.newOutbox = node -> new PeerOutbox(
                node, peers, store, scheduler, sent, cluster.host().random());
        this.futureGenerations = new FutureGenerationNotices(
                cluster.commitLogs()::adopt, (notice, broker) -> announce(notice.withoutMessage(), broker, 0));
        this.invalid = meters.discard("peer_events_not_understood");
    }

    public void start() {

        own.onStoredNotices(notices -> receive("feed", () -> MessageNotices.decodeStored(notices)));
        peers.serve(Service.MESSAGES, (node, request) -> {
            receive(node, () -> MessageNotices.decode(request));
            return CompletableFuture.completedStage(Payload.EMPTY);
        });
        peers.onLink(node -> {
            PeerOutbox outbox = outboxes.get(node);
            if (outbox != null) {
                outbox.linked();
            }
        });
        nodes.listen(this::onNodes);
    }

    /** See {@link FeedLeaseNotices#listen}. */
    void onEndedRun(LongConsumer listener) {
        onEndedRun = listener;
    }

    private void onNodes() {
        livingPeers = nodes.living().stream()
                .map(Node::name)
                .filter(name -> !name.equals(nodes.self()))
                .collect(Collectors.toMap(name -> name, ArrivalExchange::feedOf, (one, same) -> one));
        livingFeeds = Stream.concat(Stream.of(ownFeed), livingPeers.values().stream())
                .collect(Collectors.toUnmodifiableSet());
        revision.incrementAndGet();
        outboxes.entrySet().removeIf(entry -> {
            boolean isDead = !livingPeers.containsKey(entry.getKey());
            if (isDead) {
                entry.getValue().close(); // its clients read their queues when they reconnect
            }
            return isDead;
        });
    }

    @Override
    public void onSend(Collection<QueueName> queues, CompletionStage<?> done) {
        own.onSend(queues, done);
    }

    @Override
    public Awaited offer(Collection<QueueName> queues, @Nullable Offer offer) {
        Awaited here = own.offer(queues, offer);
        return here == Awaited.BY_NOBODY && queues.stream().anyMatch(this::isReadByPeer) ? Awaited.AT_PEERS : here;
    }

    private static String feedOf(String node) {
        return LmqNames.ofNodeQueue(node).value();
    }

    @Override
    public Recipients recipientsOf(Collection<QueueName> queues, Broker broker) {
        // Read before the routes, so that a peer that joins in between makes the result outdated: see tellPeers().
        long before = revision.get();
        Map<String, String> living = livingPeers;
        // A broker at its quota would refuse the message for a feed that it lacks.
        int most = broker.hasReachedQuota() ? 0 : MOST_FEEDS;
        Set<String> feeds = new LinkedHashSet<>(4);
        Map<QueueName, List<String>> readers = living.isEmpty() ? Map.of() : new HashMap<>(2);
        for (QueueName queue : queues) {
            if (most > 0 && own.isSubscribed(queue)) {
                feeds.add(ownFeed);
            }
            if (!living.isEmpty()) {
                List<String> ofQueue = readersOf(queue, living);
                readers.put(queue, ofQueue);
                for (String node : ofQueue) {
                    if (feeds.size() < most) {
                        feeds.add(living.get(node));
                    } else if (!feeds.contains(living.get(node))) {
                        // Only our notice will announce the message to this peer, and we may end before we send it. So
                        // the peer is warned before the send, and checks all its queues if a gateway ends soon.
                        // (RecipientsTest#aGatewayLearnsBeforeTheSendThatItsFeedIsLeftOut)
                        send(node, ArrivalNotice.signal(ArrivalNotice.FEED_LEFT_OUT, broker.name()));
                    }
                }
            }
        }
        return new Recipients(feeds, readers, before, livingFeeds);
    }

    /** The other gateways with subscribers of a queue. Dead gateways are left out: the routes can still name them. */
    private List<String> readersOf(QueueName queue, Map<String, String> living) {
        if (living.isEmpty()) {
            return List.of();
        }
        List<String> readers = new ArrayList<>(0);
        interested.of(queue, node -> {
            if (living.containsKey(node)) {
                readers.add(node);
            }
        });
        return Collections.unmodifiableList(readers);
    }

    @Override
    public void onArrival(QueueName queue, Broker broker, long position, @Nullable Content content, Source source) {
        own.onArrival(queue, broker, position, content, source, false);
        tellPeers(queue, broker, position, content, null, Recipients.UNKNOWN);
    }

    @Override
    public void onStored(QueueName queue, Broker broker, long position, @Nullable Content content, Recipients to) {
        own.onArrival(queue, broker, position, content, Source.OWN, to.feeds().contains(ownFeed));
        tellPeers(queue, broker, position, content, null, to);
    }

    @Override
    public void onDispatched(
            QueueName queue, Broker broker, long position, Content content, DispatchRun run, Recipients to) {
        Content early = offerFirst(queue, broker, position, content, run);
        own.onArrival(queue, broker, position, early, Source.OWN, to.feeds().contains(ownFeed));
        tellPeers(queue, broker, position, content, run, to);
    }

    /** Returns what the reader of the queue may give to its subscribers at once. */
    private @Nullable Content offerFirst(
            QueueName queue, Broker broker, long position, Content content, DispatchRun run) {
        if (position != UNKNOWN && !broker.isOfEarlierGeneration(position)) {
            firstMessages.offer(queue, broker, position, content, run);
        }
        // The first message of a run may follow an entry that the former reader of the service's topic has stored and
        // never announced. Subscribers must read the queue, or this message would overtake that entry.
        return run.isFirstInQueue() ? null : content;
    }

    private void tellPeers(
            QueueName queue,
            Broker broker,
            long position,
            @Nullable Content content,
            @Nullable DispatchRun run,
            Recipients to) {
        if (!isCluster) {
            return;
        }
        // Before the routes are read. A peer that subscribes now is either in the routes, or sendRecent() finds this
        // arrival. It may be notified twice, but is never missed.
        recent.add(queue, broker, position);
        // The recipients were chosen before the send. A peer that has subscribed since then is not among them, and the
        // message is not in its feed, so the routes are read again.
        // (RecipientsTest#aGatewayThatSubscribesDuringTheSendIsNotified)
        List<String> known = to.revision() == revision.get() ? to.peers().get(queue) : null;
        Map<String, String> living = livingPeers;
        for (String node : known == null ? readersOf(queue, living) : known) {
            ArrivalNotice notice = content != null && content.message().weight() <= MOST_SENT
                    ? new ArrivalNotice(queue, broker.name(), position, content.message(), content.part(), false, run)
                    : new ArrivalNotice(queue, broker.name(), position);
            send(node, to.feeds().contains(living.getOrDefault(node, "")) ? notice.inFeed() : notice);
        }
    }

    @Override
    public @Nullable CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        if (outboxes.isEmpty()) {
            return null;
        }
        Set<String> nodes = new LinkedHashSet<>(4);
        queues.forEach(queue -> interested.of(queue, nodes::add));
        CompletionStage<Void> all = null;
        for (String node : nodes) {
            PeerOutbox outbox = outboxes.get(node);
            CompletionStage<Void> answered = outbox == null ? null : outbox.whenKnown();
            if (answered != null) {
                all = all == null ? answered : all.thenCombine(answered, (one, other) -> null);
            }
        }
        return all;
    }

    /** Like {@link #whenKnownToPeers}, for all queues. */
    public CompletionStage<Void> whenAllKnownToPeers() {
        return Stages.all(outboxes.values().stream()
                .map(PeerOutbox::whenKnown)
                .filter(Objects::nonNull)
                .toList());
    }

    @Override
    public boolean isReadHere(QueueName queue) {
        return own.isSubscribed(queue);
    }

    @Override
    public boolean isReadByPeer(QueueName queue) {
        return !readersOf(queue, livingPeers).isEmpty();
    }

    private void send(String node, ArrivalNotice notice) {
        PeerOutbox outbox = outboxes.get(node);
        if (outbox == null) {
            if (!livingPeers.containsKey(node)) {
                return;
            }
            outbox = outboxes.computeIfAbsent(node, newOutbox);
        }
        outbox.offer(notice);
    }

    @Override
    public void added(TopicFilter filter) {} // subscribers on this node read the queue themselves

    @Override
    public void removed(TopicFilter filter) {} // the routes name no peer any more

    @Override
    public void joined(TopicFilter filter, String node) {
        sendRecent(LmqNames.of(filter), node);
    }

    @Override
    public void joined(ClientId client, String node) {
        sendRecent(LmqNames.ofDirectQueue(client), node);
        sendRecent(LmqNames.ofRetryQueue(client), node);
    }

    /**
     * A peer has got a subscriber for a queue. The subscriber's start point can be older than our knowledge of its
     * route. Messages that we stored in between are in the queue, but not in the peer's feed, and we sent no notice. So
     * the recent arrivals are sent now. See {@code ArrivalExchangeTest#notifiesANewSubscriberOfRecentMessages}. If the
     * list has dropped a recent arrival, the peer checks its new subscriptions.
     */
    private void sendRecent(QueueName queue, String node) {
        revision.incrementAndGet(); // first: a message that is not among the recent ones yet gets new recipients
        for (Arrival each : recent.of(queue)) {
            if (each.isRecent()) {
                send(node, new ArrivalNotice(queue, each.broker().name(), each.position()));
            }
        }
        recent.forgotten().stream()
                .filter(Arrival::isRecent)
                .findFirst()
                .ifPresent(any -> send(
                        node,
                        ArrivalNotice.signal(
                                ArrivalNotice.SOME_FORGOTTEN, any.broker().name())));
    }

    /** Announces the arrivals that a peer has sent, over its link or through RocketMQ. */
    void receive(String from, Supplier<MessageNotices> decoder) {
        MessageNotices decoded;
        try {
            decoded = decoder.get();
        } catch (IllegalArgumentException e) {
            invalid.increment();
            LOG.warn("from={} invalid arrival notices: {}", from, e.toString());
            return;
        }
        for (ArrivalNotice notice : decoded.notices()) {
            Broker broker = cluster.broker(notice.broker());
            Long endedRun = notice.endedRun();
            if (endedRun != null) {
                onEndedRun.accept(endedRun);
            } else if (notice.queue().equals(ArrivalNotice.SOME_DROPPED)) {
                sweep.checkAll();
            } else if (notice.queue().equals(ArrivalNotice.SOME_FORGOTTEN)) {
                sweep.checkNewSubscriptions();
            } else if (notice.queue().equals(ArrivalNotice.FEED_LEFT_OUT)) {
                sweep.onFeedLeftOut();
            } else if (broker == null) {
                invalid.increment();
                LOG.debug("from={} broker={} queue={} unknown broker", from, notice.broker(), notice.queue());
            } else if (broker.isOfLaterGeneration(notice.position())) {
                // The peer knows of a failover that this gateway has not seen yet. A reader that looked now would
                // search the old log, so the notice waits until the new generation is known here.
                futureGenerations.add(notice, broker);
            } else {
                announce(futureGenerations.behindWaiting(notice), broker, decoded.stream());
            }
        }
    }

    /**
     * A position of another log generation cannot be compared with the readers' positions, so it is announced as
     * unknown.
     */
    private void announce(ArrivalNotice notice, Broker broker, long stream) {
        long position = notice.position();
        boolean isComparable = !broker.isOfLaterGeneration(position) && !broker.isOfEarlierGeneration(position);
        if (isComparable && position != UNKNOWN) {
            // The known end of the log moves behind this message, so that a client that connects now starts behind it.
            // (RecipientsTest#aNoticeMovesTheKnownEndOfTheLogBehindItsMessage)
            broker.acknowledgedAt(position);
        }
        Content content = notice.message() == null || !takesMessages
                ? null
                : new Content(notice.message(), stream, notice.part());
        long known = isComparable ? position : UNKNOWN;
        if (content != null && notice.run() != null) {
            content = offerFirst(notice.queue(), broker, known, content, notice.run());
        }
        own.onArrival(notice.queue(), broker, known, content, Source.PEER, notice.isInFeed());
    }

    /** Holds back notices of an unknown log generation until the broker's state was read. Thread-safe. */
    static final class FutureGenerationNotices {

        /** Limit of the notices that wait. Others are passed on at once. */
        static final int MAX_WAITING = 10_000;

        private final Function<Broker, CompletionStage<Void>> adopt;
        private final BiConsumer<ArrivalNotice, Broker> receiver;
        private final AtomicInteger waiting = new AtomicInteger();

        /** @param receiver gets each notice when its generation is known, or when the metadata does not answer */
        FutureGenerationNotices(
                Function<Broker, CompletionStage<Void>> adopt, BiConsumer<ArrivalNotice, Broker> receiver) {
            this.adopt = adopt;
            this.receiver = receiver;
        }

        void add(ArrivalNotice notice, Broker broker) {
            if (waiting.get() >= MAX_WAITING) {
                receiver.accept(notice, broker);
                return;
            }
            waiting.incrementAndGet();
            adopt.apply(broker).whenComplete((adopted, fault) -> {
                receiver.accept(notice, broker);
                waiting.decrementAndGet();
            });
        }

        /**
         * The generation can become known by another way while notices still wait here. A later notice then loses its
         * message, or subscribers would get that from memory before the messages of the waiting notices [MQTT-4.6.0-5].
         * See {@code FutureGenerationNoticesTest#letsNoMessageFromMemoryPassTheNoticesThatWait_MQTT_4_6_0_5}.
         */
        ArrivalNotice behindWaiting(ArrivalNotice notice) {
            return waiting.get() == 0 ? notice : notice.withoutMessage();
        }
    }
}
