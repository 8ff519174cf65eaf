// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.broker.SendResponse;
import org.apache.rocketmq.mqtt.ds.broker.SendResult;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.Again;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Recipients;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Search;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;

/**
 * Makes single attempts to store the messages of one publisher and topic, and reads the responses. Each attempt chooses
 * the broker anew. If a broker may have stored a message with a key, the attempt searches for the key first. A failed
 * attempt has the category RETRY if the message can be sent again. Attempts start on the loop of their
 * {@link OrderedSender}.
 */
record SendAttempts(SenderKey key, SendContext context) {

    /** Characters of a topic in the log. */
    private static final int MOST_SHOWN = 200;

    /** Largest size of all properties, in bytes. A smaller message is not refused because of its body. */
    private static final int MAX_PROPERTIES = 32_767;

    /** The attempts for the message's own topic, in a sender that has all topics of a publisher. */
    SendAttempts of(Outgoing message) {
        SenderKey own = message.ownKey();
        return own == null || own.equals(key) ? this : new SendAttempts(own, context);
    }

    /** The queue to send to; null if none is writable. */
    @Nullable
    QueueAddress home(TopicQueues queues, Outgoing message) {
        Broker only = message.onlyBroker();
        if (only == null) {
            Broker preferred = message.preferredBroker();
            // The route may still lack a broker that has just returned. Sessions look for a lost message only there.
            if (preferred != null && message.insists()) {
                return context.layout().queueAt(queues, preferred, hash());
            }
            // Notices for another gateway prefer a broker. If that broker cannot add them to the feed, they go where
            // any message would go. (SendAttemptsTest#leavesAPreferredBrokerThatTakesNoMessages)
            // (SendAttemptsTest#leavesAPreferredBrokerWithoutLightQueues)
            // (SendAttemptsTest#leavesAPreferredBrokerAtItsQuota)
            QueueAddress there = preferred != null && addsEntries(preferred) ? queues.queueAt(preferred, hash()) : null;
            return there == null ? context.layout().home(queues, key.topic(), key.publisher(), hash()) : there;
        }
        // A bound message, such as a reference, cannot move to another broker. With RETRY it would wait for its broker
        // until its deadline. (SendAttemptsTest#aReferenceFailsAtOnceIfItsBrokerTakesNoMessages)
        QueueAddress queue = only.takesMessages() ? context.layout().queueAt(queues, only, hash()) : null;
        if (queue == null) {
            throw new GatewayException(Category.REFUSED, only + " takes no messages of topic " + key.parent());
        }
        return queue;
    }

    private static boolean addsEntries(Broker broker) {
        return broker.takesMessages() && broker.delivers() && !broker.hasReachedQuota();
    }

    /**
     * Starts the search for a message that may be stored already, while the message still waits for earlier messages.
     */
    void searchEarly(Outgoing message) {
        String sought = message.key;
        // An early search asks all brokers. Another broker can have another reference of the same burst, with the same
        // key, and this reference would then never be stored.
        // (SendAttemptsTest#aReferenceIsNotTakenForThatOfAnotherBroker)
        if (sought == null || message.onlyBroker() != null) {
            return;
        }
        long now = context.pauses().now();
        CompletionStage<Optional<Stored>> result = context.duplicates()
                .ifRoom(() -> queuesFor(message).thenCompose(queues -> {
                    QueueAddress home = home(queues, message);
                    return home == null
                            ? noWritableQueue()
                            : findInBothTopics(queues, home, possibleBrokers(queues, home.broker()), sought);
                }));
        if (result != null) {
            message.searchStarted(new Search(now, result));
        }
    }

    /**
     * Starts to look up or create the RocketMQ topic, so that a publisher's new topics are not created one after
     * another. A failure is ignored here: {@link #queuesFor} asks again before the message is sent.
     */
    void lookUpEarly() {
        if (context.topics().known(key.parent()) == null) {
            var _ = context.topics().resolve(key.parent());
        }
    }

    CompletionStage<TopicQueues> queuesFor(Outgoing message) {
        TopicQueues known = context.topics().known(key.parent());
        return known == null
                ? context.topics().resolveInTime(key.parent(), message.nanosLeft())
                : CompletableFuture.completedStage(known);
    }

    /**
     * Whether later messages can be in flight together with this message. Messages without light queues share a batch,
     * which a broker stores in order. Brokers ignore light queues in a batch, so other messages need a request each,
     * and a broker with several send threads could store them in any order.
     * See {@code MessagesInFlightTest#sendsOneAtATimeToABrokerWithSeveralThreads_MQTT_4_6_0_5}. The other conditions
     * repeat the checks of {@link #start}, which a flight of several messages does not pass through. The tests named
     * there cover both methods.
     */
    boolean canLead(Outgoing message, QueueAddress home) {
        if (!canFollow(message, home)) {
            return false;
        }
        return message.needsLightQueues()
                ? home.broker().keepsOrder()
                        && home.broker().capabilities().hasLightQueues()
                        && context.topics().hasLightQueues(key.parent())
                        && !context.placement().beginBucketsIfDue(home.broker())
                : takesBatches(home);
    }

    /** Whether only a batch keeps the order of several messages at this message's broker. False if that is not known. */
    boolean needsBatchForOrder(Outgoing message) {
        Broker broker = brokerForBatch(message);
        return broker != null && !broker.keepsOrder();
    }

    /** The message's broker; null if it is not known yet, or takes no batches. */
    @Nullable
    Broker brokerForBatch(Outgoing message) {
        TopicQueues known = context.topics().known(key.parent());
        QueueAddress home = known == null ? null : home(known, message);
        return home != null && takesBatches(home) ? home.broker() : null;
    }

    /** Whether the message can be sent without a request before it. */
    private boolean canFollow(Outgoing message, QueueAddress home) {
        return message.canFollow() && canLeave(message, home);
    }

    private boolean canLeave(Outgoing message, QueueAddress home) {
        return context.placement().isPrepared(home.broker(), message.properties)
                && !needsConnection(message, home)
                && !message.awaitsRestored(home.broker());
    }

    /**
     * A message with a key is sent only on an open connection. Opening a connection can take seconds. Meanwhile the
     * client can move to another gateway, which searches for the message, finds nothing and stores it. Our send would
     * then be a second copy. So we connect first, and ask for the permit afterwards.
     * See {@code RepeatedMessagesTest#asksForThePermitOnlyWhenTheConnectionIsOpen_MQTT_4_3_3_2}.
     *
     * <p>So is a message with an unanswered send. Otherwise each failure to connect would count as a new send that may
     * be on its way, and a gateway that steps back could not give the message up before its deadline.
     * See {@code SendAttemptsTest#repeatsAnUnansweredSendOnlyOnAnOpenConnection}.
     */
    private boolean needsConnection(Outgoing message, QueueAddress home) {
        return (message.key != null || message.isUnanswered())
                && !context.calls().sends().isConnected(home.broker());
    }

    private boolean takesBatches(QueueAddress home) {
        return home.broker().capabilities().sends().largestBatch() > 0
                && context.topics().takesBatches(key.parent());
    }

    /** The queue to which a message can be sent together with the oldest one of its sender; null if it has to wait. */
    @Nullable
    QueueAddress homeBehind(Outgoing oldest, QueueAddress homeOfOldest, Outgoing message) {
        // One message would go in a batch and the other in its own request, and these have no common order.
        // (SendAttemptsTest#messagesWithAndWithoutSubscribersAreNotInFlightTogether_MQTT_4_6_0_5)
        if (message.needsLightQueues() != oldest.needsLightQueues()) {
            return null;
        }
        if (Objects.equals(message.ownKey(), oldest.ownKey())) {
            return canFollow(message, homeOfOldest) ? homeOfOldest : null;
        }
        SendAttempts own = of(message);
        TopicQueues known = context.topics().known(own.key.parent());
        QueueAddress home = known == null || message.needsLightQueues() ? null : own.home(known, message);
        return home != null && own.canLead(message, home) ? home : null;
    }

    /** Sends each message to its queue. The stages have the order of the messages, and complete in any order. */
    List<CompletionStage<Stored>> sendTogether(List<Outgoing> messages, List<QueueAddress> homes) {
        Map<QueueAddress, List<Outgoing>> byQueue = new LinkedHashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            byQueue.computeIfAbsent(homes.get(i), first -> new ArrayList<>()).add(messages.get(i));
        }
        Map<QueueAddress, Iterator<CompletionStage<Stored>>> results = new HashMap<>();
        byQueue.forEach((home, ofQueue) ->
                results.put(home, of(ofQueue.get(0)).send(ofQueue, home).iterator()));
        return homes.stream()
                .map(home -> Objects.requireNonNull(results.get(home)).next())
                .toList();
    }

    /** Sends one message alone. */
    CompletionStage<Stored> start(Outgoing message, TopicQueues queues, @Nullable QueueAddress home) {
        if (home == null) {
            return noWritableQueue();
        }
        // The last flight has stored this message behind a message that failed. Only its acknowledgement is due: a
        // second send would store it twice. (MessagesInFlightTest#doesNotRepeatStoredMessagesOfQos2_MQTT_4_3_3_2)
        Stored early = message.storedEarly();
        if (early != null) {
            return CompletableFuture.completedStage(early);
        }
        // Its send in the last flight may have been stored. OrderedSender.onFailure drops it.
        // (MessagesInFlightTest#doesNotRepeatAQos0MessageThatMayBeStoredBehindARefusedOne_MQTT_4_3_1_1)
        if (message.isAtMostOnce && message.isUnanswered()) {
            return retry("topic " + key.parent() + ": a message of QoS 0 may be stored already");
        }
        // In the next two cases the broker would confirm the message, but no subscriber would get it.
        // (SendAttemptsTest#sendsNoMessageForSubscribersToABrokerWithoutLightQueues)
        // (SendAttemptsTest#sendsNoMessageForSubscribersToATopicForBatches)
        if (message.needsLightQueues() && !home.broker().capabilities().hasLightQueues()) {
            return noLightQueues(home.broker());
        }
        if (message.needsLightQueues() && !context.topics().hasLightQueues(key.parent())) {
            return retry("topic " + key.parent() + ": turned out to have no light queues");
        }
        // The message needs a bucket, and some gateway may not read buckets yet. Its subscribers would miss it.
        // (SendAttemptsTest#aMessageForSubscribersWaitsWhileTheGatewaysAgreeOnBuckets)
        if (message.needsLightQueues() && context.placement().beginBucketsIfDue(home.broker())) {
            message.awaitsBuckets = true;
            return retry("topic " + key.parent() + ": the gateways are just beginning to use buckets");
        }
        String sought = message.keyToFind();
        if (sought == null) {
            return sendAlone(message, home);
        }
        long waitsSince = context.calls().host().nanos();
        Search started = message.takeSearch();
        Search search = started == null ? search(message, sought, queues, home) : started;
        return search.result()
                .thenComposeAsync(
                        stored -> {
                            // An early search has found the message, and a new log generation has begun while the
                            // message waited. The new log may lack it, so an acknowledgement could lose it.
                            // (SendAttemptsTest#doesNotAcknowledgeAFoundMessageThatTheBrokerHasLostSince)
                            if (stored.filter(Stored::isLost).isPresent()) {
                                return retry(
                                        "topic " + key.parent() + ": a broker has lost the message since the search");
                            }
                            if (stored.isPresent()) {
                                // With awaitSlave, a found message needs no wait if the answer proves that a slave has
                                // it: the master is away, so a slave has answered, or the broker shows only copied
                                // messages. (FailoverTest#waitsForNoSlaveOfDLedgerIfTheMessageIsFound)
                                Broker at = stored.get().broker();
                                return acknowledged(
                                                message,
                                                home,
                                                stored.get(),
                                                !at.hasMaster() || at.showsOnlyCopiedMessages())
                                        .thenCompose(found ->
                                                message.whenFound.apply(found).thenApply(added -> found));
                            }
                            QueueAddress next = afterSearch(message, queues, home);
                            message.notFound(search.startedAt());
                            // A search at a busy broker can outlast the deadline. If that time counted, the client
                            // would repeat the message, and each repeat would be late after its search.
                            // (SendAttemptsTest#theTimeOfASearchDoesNotMakeAMessageLate)
                            message.ignoreTimeSince(waitsSince);
                            return sendAlone(message, next);
                        },
                        context.loops().ofCaller());
    }

    /**
     * Where to send a message that the search has not found. A send on a connection that has ended can still reach its
     * broker later. Readers skip such a late copy only if the same broker has both copies. So the message goes to that
     * broker again, which has just answered the search, even if other messages still avoid it.
     * See {@code BrokerFailuresTest#subscribersGetALateSendOnceWithTwoBrokers}.
     */
    private static QueueAddress afterSearch(Outgoing message, TopicQueues queues, QueueAddress home) {
        QueueAddress first = message.interruptedAt();
        return first != null
                        && first.broker().answers()
                        && first.broker().delivers()
                        && queues.writable().contains(first)
                ? first
                : home;
    }

    private Search search(Outgoing message, String sought, TopicQueues queues, QueueAddress home) {
        long now = context.pauses().now();
        Map<Broker, Optional<QueueAddress>> brokers =
                message.possibleBrokers(possibleBrokers(queues, home.broker()).keySet());
        // If only our own send is in doubt, its topic and the earliest possible log position are known.
        return new Search(
                now,
                message.mayBeStored()
                        ? findInBothTopics(queues, home, brokers, sought)
                        : context.duplicates()
                                .find(queues, brokers, home.topic(), hash(), sought, message.sentSince()));
    }

    /**
     * Messages go to the default topic until their first level has its own RocketMQ topic. The gateway of the earlier
     * attempt may have seen the other state, so both topics are searched.
     * See {@code MissingTopicsTest#findsARepeatedMessageInTheDefaultTopicAndInItsOwn_MQTT_4_3_3_2}.
     */
    private CompletionStage<Optional<Stored>> findInBothTopics(
            TopicQueues queues, QueueAddress home, Map<Broker, Optional<QueueAddress>> brokers, String sought) {
        CompletionStage<Optional<Stored>> here = findIn(home.topic(), queues, brokers, sought);
        ParentTopics parents = context.parents();
        // The earlier attempt may have skipped a leading slash, although this one does not.
        String parent =
                key.parent().equals(parents.defaultBeside(key.parent())) ? parents.of(key.topic()) : key.parent();
        CompletionStage<Optional<Stored>> elsewhere = context.topics()
                .otherPlace(parent, home.topic())
                .thenCompose(other -> other.isEmpty()
                        ? CompletableFuture.completedStage(Optional.empty())
                        : findIn(other.get().topic(), other.get().queues(), brokers, sought));
        return DuplicateCheck.anyOf(List.of(here, elsewhere));
    }

    private CompletionStage<Optional<Stored>> findIn(
            String topic, TopicQueues queues, Map<Broker, Optional<QueueAddress>> brokers, String sought) {
        Map<Broker, Optional<QueueAddress>> ofTopic = new LinkedHashMap<>(brokers);
        ofTopic.replaceAll(
                (broker, sentTo) -> sentTo.filter(queue -> queue.topic().equals(topic)));
        return context.duplicates()
                .find(queues, ofTopic, topic, hash(), sought, StartPoint.EARLIEST)
                .whenComplete((stored, fault) -> {
                    if (fault != null) {
                        // The route may lack a broker that has returned. Each search there fails until its queues are
                        // known. (SendAttemptsTest#looksUpTheTopicAgainAfterAFailedSearch)
                        context.topics().recheck(topic);
                    }
                });
    }

    /** Searches all brokers for a message with a unique key that this sender may have stored. */
    CompletionStage<Optional<Stored>> find(String sought, Broker likeliest) {
        TopicQueues known = context.topics().known(key.parent());
        CompletionStage<TopicQueues> resolved =
                known == null ? context.topics().resolve(key.parent()) : CompletableFuture.completedStage(known);
        return resolved.thenCompose(queues -> findIn(key.parent(), queues, possibleBrokers(queues, likeliest), sought));
    }

    /**
     * All brokers that another gateway may have sent the message to. This includes brokers that are new or away, which
     * the topic's route may lack. Their consume queues are not known.
     * See {@code SendAttemptsTest#searchesABrokerThatTheRouteLacks_MQTT_4_3_3_2}.
     */
    private Map<Broker, Optional<QueueAddress>> possibleBrokers(TopicQueues queues, Broker likeliest) {
        Map<Broker, Optional<QueueAddress>> brokers = new LinkedHashMap<>();
        brokers.put(likeliest, Optional.empty());
        queues.writable().forEach(queue -> brokers.put(queue.broker(), Optional.empty()));
        queues.readable().forEach(queue -> brokers.put(queue.broker(), Optional.empty()));
        context.possible().get().forEach(broker -> brokers.put(broker, Optional.empty()));
        return brokers;
    }

    private int brokerHash() {
        return context.layout().hashOf(key.topic(), key.publisher());
    }

    /** Selects the queue at a broker. */
    private int hash() {
        ClientId client = context.rules().messageGroupOf(key);
        return (client == null ? key.topic().value() : client.value()).hashCode();
    }

    private CompletionStage<Stored> sendAlone(Outgoing message, QueueAddress home) {
        if (canLeave(message, home)) {
            return sendIfAllowed(message, home);
        }
        CompletionStage<Void> connected = needsConnection(message, home)
                ? context.calls().sends().connect(home)
                : CompletableFuture.completedStage(null);
        CompletionStage<Void> checked =
                message.awaitsRestored(home.broker()) && home.broker().mayHaveOtherLog()
                        ? context.checkLog().apply(home.broker())
                        : CompletableFuture.completedStage(null);
        return Stages.all(List.of(connected, checked, context.placement().prepare(home.broker(), message.properties)))
                .thenComposeAsync(
                        prepared -> sendIfAllowed(message, home),
                        context.loops().ofCaller());
    }

    /**
     * The last checks before the send. A search or a new connection may have taken seconds since the attempt began.
     * See {@code SendAttemptsTest#doesNotSendAMessageThatBecomesLateWhileItsConnectionOpens}.
     */
    private CompletionStage<Stored> sendIfAllowed(Outgoing message, QueueAddress home) {
        if (message.isLate()) {
            return CompletableFuture.failedStage(late());
        }
        if (message.awaitsRestored(home.broker())) {
            return retry(home.broker() + " may have lost earlier messages, which come first");
        }
        message.notePauses(context.pauses(), context.nodes());
        // The client may have moved meanwhile, and its new gateway may have stored the message. The next attempt
        // searches again.
        // (RepeatedMessagesTest#searchesAgainIfTheProcessWasPausedBetweenTheSearchAndTheSend_MQTT_4_3_3_2)
        if (message.keyToFind() != null) {
            return retry("topic " + key.parent()
                    + ": this gateway was paused, or its lease is in doubt, since the last check");
        }
        // The client's connection has ended, or the lease for a will. The next gateway may have searched already, so
        // this send would be a second copy. At QoS 0 it would follow newer messages.
        // (PublisherOrderTest#dropsAMessageOfQos0ThatTheNextConnectionOvertakesWhileItWaits)
        if (!message.permit.getAsBoolean()) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.UNWANTED, "topic " + key.parent() + ": another gateway may store the message now"));
        }
        return send(List.of(message), home).get(0);
    }

    /** @param properties without the feeds */
    private record Sent(Map<String, String> properties, Recipients recipients, CommitLogState log) {}

    private List<CompletionStage<Stored>> send(List<Outgoing> messages, QueueAddress home) {
        List<Sent> sent = new ArrayList<>(messages.size());
        List<Content> contents = new ArrayList<>(messages.size());
        for (Outgoing each : messages) {
            each.addKeysFor(home.broker());
            context.placement().place(home.broker(), each.properties);
            Map<String, String> accepted = context.rules().apply(of(each).key, home.broker(), each);
            Recipients recipients = accepted.containsKey(MessageProperties.DISPATCH_LIST)
                    ? context.recipients().apply(each.queues(), home.broker())
                    : Recipients.UNKNOWN;
            sent.add(new Sent(accepted, recipients, home.broker().logState()));
            Set<String> feeds =
                    context.placement().feedsOf(home.broker(), accepted, recipients.feeds(), recipients.livingFeeds());
            contents.add(new Content(DispatchLists.withFeeds(accepted, feeds), Payload.of(each.body)));
        }
        boolean asBatch = messages.get(0).canBeInBatch() && takesBatches(home);
        CompletionStage<List<SendResponse>> batch = asBatch ? sendBatch(messages, contents, home) : null;
        List<CompletionStage<Stored>> results = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            int index = i;
            CompletionStage<SendResponse> response = batch == null
                    ? context.calls().sends().send(home, contents.get(i), context.sendTimeoutMillis())
                    : batch.thenApply(responses -> responses.get(index));
            results.add(of(messages.get(i)).result(messages.get(i), sent.get(i), response, home));
        }
        return results;
    }

    /**
     * A batch may wait for earlier requests, unless it has a message with a key. Its permit was checked just now. If
     * the process were paused during the wait, another gateway could store the message, and the batch would store it
     * again.
     * See {@code SendAttemptsTest#aMessageWithAKeyWaitsForNoEarlierRequest_MQTT_4_3_3_2}.
     */
    private CompletionStage<List<SendResponse>> sendBatch(
            List<Outgoing> messages, List<Content> contents, QueueAddress home) {
        boolean mayWait = true;
        long bytes = 0;
        for (Outgoing each : messages) {
            mayWait &= each.key == null;
            bytes += each.weight();
        }
        return context.batches().send(home, contents, bytes, mayWait);
    }

    private CompletionStage<Stored> result(
            Outgoing message, Sent sent, CompletionStage<SendResponse> answer, QueueAddress home) {
        return answer.whenComplete((response, fault) -> {
                    boolean unknown = fault == null
                            ? response.result().stored() == IsStored.UNKNOWN
                            : !BrokerCalls.wasNotSent(fault);
                    // The broker may have stored the message, so the next attempt must search or give up first.
                    // (MessagesInFlightTest#doesNotRepeatAQos0MessageThatMayBeStored_MQTT_4_3_1_1)
                    if (unknown) {
                        message.unanswered(home);
                    }
                })
                .thenCompose(response -> {
                    if (!response.isStored()) {
                        return notStored(message, home, response);
                    }
                    if (message.needsLightQueues()
                            && !home.broker().capabilities().hasLightQueues()) {
                        // The broker has restarted without light queues during the send. Subscribers lack the message.
                        // (SendAttemptsTest#doesNotAcknowledgeAMessageWhoseBrokerHasLostItsLightQueuesDuringTheSend)
                        return noLightQueues(home.broker());
                    }
                    if (isUnconfirmed(message, home.broker(), response)) {
                        message.unanswered(home);
                        return retry("send to " + home + ": its slaves have not confirmed the message");
                    }
                    if (response.result() == SendResult.STORED_NOT_FLUSHED) {
                        home.broker().flushedLate();
                    }
                    countIfElsewhere(home.broker());
                    context.rules().stored(message.properties, sent.properties());
                    context.log().stored(home.broker(), response);
                    String uniqueKey = sent.properties().get(MessageProperties.UNIQUE_KEY);
                    if (uniqueKey != null) {
                        context.calls().keys().stored(home.broker(), home.topic(), uniqueKey, message.body.length);
                    }
                    Stored stored = new Stored(
                            home.broker(),
                            response.position(),
                            response.presumedPosition(sent.log()),
                            home.topic(),
                            home,
                            response.queueOffset(),
                            sent.recipients());
                    boolean isAtSlave = response.result() == SendResult.STORED
                            && home.broker().capabilities().waitsForSlave();
                    return acknowledged(message, home, stored, isAtSlave);
                });
    }

    /**
     * The master has stored the message, but its slaves have not confirmed it in time. The master does not deliver such
     * a message yet, and a controller may elect a slave that lacks it. So the send counts as unanswered. QoS 0 may be
     * lost, and with {@code awaitSlave}, {@link #acknowledged} waits for the slave.
     * See {@code FailoverTest#doesNotAcknowledgeWhatTheSlavesOfAControllerHaveNotConfirmed}.
     */
    private boolean isUnconfirmed(Outgoing message, Broker broker, SendResponse response) {
        return response.result() == SendResult.STORED_SLAVE_LATE
                && broker.capabilities().indexesAfterSlaves()
                && context.replication() == null
                && !message.isAtMostOnce;
    }

    /** Completes when the message may be acknowledged: at once, unless a slave must have it. */
    private CompletionStage<Stored> acknowledged(
            Outgoing message, QueueAddress home, Stored stored, boolean isAtSlave) {
        ReplicationWaiter replication = context.replication();
        if (replication == null || isAtSlave || message.isAtMostOnce) {
            return CompletableFuture.completedStage(stored);
        }
        return replication
                .await(stored.broker(), stored.position(), message.needsSlave())
                .handle((done, lost) -> {
                    if (lost != null) {
                        // The master has gone before a slave confirmed the message. The next master may have it or not,
                        // so the next attempt must search first.
                        // (SendAttemptsTest#aMessageIsSearchedForIfItsMasterGoesBeforeASlaveHasIt_MQTT_4_3_3_2)
                        if (stored.broker().equals(home.broker())) {
                            message.unanswered(home);
                        }
                        throw GatewayException.of(lost);
                    }
                    return stored;
                });
    }

    private CompletionStage<Stored> notStored(Outgoing message, QueueAddress home, SendResponse response) {
        GatewayException fault = fault(message, home, response);
        // The broker's log has the message, but its light queues do not yet. See DroppedEntries.keyToFind.
        // (BrokerFailuresTest#aMessageThatWaitsInAStalledIndexIsNotStoredAgain)
        message.unindexedAt = response.isUnindexed() ? home.broker() : null;
        // The broker does not say which message of the batch it refuses. The same batch would fail again, so each
        // message goes alone. (MessagesInFlightTest#sendsTheMessagesOfARefusedBatchAlone)
        if (response.result() == SendResult.BATCH_REFUSED) {
            message.refusedInBatch();
        }
        if (response.result().again() == Again.CHANGED) {
            return context.rules()
                    .learn(response.result(), key.parent(), home.broker(), message)
                    .thenCompose(learnt -> CompletableFuture.failedStage(fault));
        }
        if (response.result().again() == Again.NO) {
            context.log().rejected(home.broker(), describe(message), response);
        }
        return CompletableFuture.failedStage(fault);
    }

    private static GatewayException fault(Outgoing message, QueueAddress home, SendResponse response) {
        int limit = response.bodyLimit();
        int size = message.body.length;
        if (response.result() == SendResult.ILLEGAL && size > (limit > 0 ? limit - MAX_PROPERTIES : MAX_PROPERTIES)) {
            return GatewayException.tooLarge(
                    Category.REFUSED,
                    "message of " + size + " bytes (expected: at most " + (limit > 0 ? limit + ", " : "")
                            + "the maxMessageSize of " + home.broker() + ", with its properties)");
        }
        // A reference is bound to its broker and names all its queues, so at the broker's quota it would fail until its
        // deadline. It fails at once, and each of its messages gets a copy that waits only for its own queues.
        // (SendAttemptsTest#onlyAReferenceFailsForGoodAtTheQuota)
        boolean isFinal = response.result().again() == Again.NO
                || (response.result() == SendResult.NO_MORE_LIGHT_QUEUES && message.onlyBroker() != null);
        return new GatewayException(
                isFinal ? Category.REFUSED : Category.RETRY, "send to " + home + ": " + response.detail());
    }

    private String describe(Outgoing message) {
        String topic = key.topic().value();
        String shown = topic.length() <= MOST_SHOWN ? topic : topic.substring(0, MOST_SHOWN) + "...";
        return "client=" + key.publisher() + " topic=" + shown + " bytes=" + message.body.length;
    }

    GatewayException late() {
        return new GatewayException(Category.RETRY, "topic " + key.parent() + ": not sent in time");
    }

    private static CompletionStage<Stored> noLightQueues(Broker broker) {
        return retry(broker + " has no light queues, but the message has subscribers");
    }

    private <T> CompletionStage<T> noWritableQueue() {
        return retry("topic " + key.parent() + ": no writable queue");
    }

    private static <T> CompletionStage<T> retry(String reason) {
        return CompletableFuture.failedStage(new GatewayException(Category.RETRY, reason));
    }

    /** Counts the message if the hash would have chosen another broker, which takes no messages at present. */
    private void countIfElsewhere(Broker stored) {
        for (Broker broker : context.possible().get()) {
            if (!broker.takesMessages()
                    && TopicQueues.affinity(brokerHash(), broker) > TopicQueues.affinity(brokerHash(), stored)) {
                context.log().rehashed.increment();
                return;
            }
        }
    }
}
