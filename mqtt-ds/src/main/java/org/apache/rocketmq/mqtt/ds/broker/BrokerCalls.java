// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.mqtt.ds.format.NamespaceOwners;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetResponseHeader;
import org.jspecify.annotations.Nullable;

/** Requests to brokers for messages and offsets. They do not block, and failed ones are not repeated. */
public final class BrokerCalls {

    /** Added to the time-out of held pulls: brokers check them only every five seconds. */
    public static final long HELD_PULL_GRACE_MILLIS = 8_000;

    final BrokerConnections connections;
    volatile boolean givesUpMessages;
    private final BrokerAdmin admin;
    private final KeyIndex keys;
    private final ReplyCalls replies;
    private final SendCalls sends;
    private final Markers markers;
    private final Markers boundaryMarkers;
    final SharedPulls sharedPulls = new SharedPulls();
    final CapabilityPoller capabilities;
    final QueueRebuildCheck rebuilds;
    private final PulledBlocks blocks;
    private final Map<Broker, QueueEnds> ends = new ConcurrentHashMap<>();
    private final RecentEnds recentEnds;
    private volatile NamespaceOwners owners;

    private final Repair repair;
    private final BiPredicate<String, TopicName> routed;

    /** Corrects the answer to a pull from a light queue, before any reader sees it. */
    @FunctionalInterface
    public interface Repair {
        /** @param earlierEnd an end that a queue in RocksDB has had shortly before the pull; 0 if none is known */
        CompletionStage<PullResponse> of(QueueAddress queue, long offset, PullResponse pulled, long earlierEnd);
    }

    BrokerCalls(BrokerConnections connections, ClusterHooks hooks) {
        this.connections = connections;
        this.owners = hooks.owners();
        this.repair = hooks.repair();
        this.routed = hooks.isRouted();
        this.recentEnds = new RecentEnds(connections.host);
        this.blocks = new PulledBlocks(connections.host);
        this.admin = new BrokerAdmin(connections);
        this.keys = new KeyIndex(connections, found -> owners.isInHistory(found));
        this.replies = new ReplyCalls(connections);
        this.sends = new SendCalls(connections, hooks.trials(), hooks.confirmBoundary());
        this.capabilities = new CapabilityPoller(new BrokerFactsCalls(connections.pulls));
        this.markers = new Markers(connections, Markers.QUEUE);
        this.boundaryMarkers = new Markers(connections, Boundary.MARKERS);
        this.rebuilds = new QueueRebuildCheck(markers);
    }

    /** Replaces {@link ClusterHooks#owners} when the tenants are known. To be called before the first request. */
    public void useOwners(NamespaceOwners wanted) {
        owners = wanted;
    }

    /** Whether a message of a service in this RocketMQ topic is sure to reach all filters that match its MQTT topic. */
    public boolean isRouted(String storedIn, TopicName topic) {
        return routed.test(storedIn, topic);
    }

    public NamespaceOwners owners() {
        return owners;
    }

    /** Runs a task on the thread on which pulls complete; at once if that is the caller. */
    public Executor pullLoop() {
        return connections.owner;
    }

    public Markers markers() {
        return markers;
    }

    public Markers boundaryMarkers() {
        return boundaryMarkers;
    }

    /**
     * Completes with an answer of a broker when {@link Broker#boundary} tells which of the messages count that the broker had
     * then. Fails with RETRY.
     */
    public <T> CompletionStage<T> withKnownBoundary(Broker broker, CompletionStage<T> answer) {
        return broker.mayGetBoundary()
                ? answer.thenCompose(value -> sends.boundaryCheck.apply(broker).thenApply(known -> value))
                : answer;
    }

    /** The same for a pull of which only the messages matter. */
    public CompletionStage<PullResponse> messagesWithKnownBoundary(Broker broker, CompletionStage<PullResponse> pull) {
        return broker.mayGetBoundary()
                ? pull.thenCompose(pulled -> pulled.messages().isEmpty() ? pull : withKnownBoundary(broker, pull))
                : pull;
    }

    public Host host() {
        return connections.host;
    }

    /** A value for the property UNIQ_KEY. */
    public String newKey() {
        return connections.keys.next();
    }

    public PulledBlocks blocks() {
        return blocks;
    }

    public BrokerAdmin admin() {
        return admin;
    }

    /** Null without a connection. */
    public @Nullable SocketAddress resolvedMaster(Broker broker) {
        return connections.pulls.resolved(broker.address());
    }

    public KeyIndex keys() {
        return keys;
    }

    public ReplyCalls replies() {
        return replies;
    }

    public SendCalls sends() {
        return sends;
    }

    /** Whether others take over the work of this gateway, so that no message should wait for a broker that is silent. */
    public boolean givesUpMessages() {
        return givesUpMessages;
    }

    /** Whether a message certainly did not reach the broker when its send failed. */
    public static boolean wasNotSent(Throwable fault) {
        return AsyncRemotingClient.wasNotSent(fault);
    }

    /** The failure of a message that was not sent: see {@link #wasNotSent}. */
    public static GatewayException notSent(String why) {
        return AsyncRemotingClient.notSent(why);
    }

    /** Reads a queue, from a slave while the master is down or if it suggested one. Some brokers ignore the filter. */
    public CompletionStage<PullResponse> pull(
            QueueAddress queue, PullFilter filter, long offset, int max, long holdMillis) {
        Broker broker = queue.broker();
        // New messages are on the master first.
        Replica server = holdMillis > 0 ? broker.forPulls() : broker.suggested();
        boolean isSuggested = !server.isMaster() && !server.equals(broker.forPulls());
        CompletionStage<PullResponse> answer = pullFrom(server, queue, filter, offset, max, holdMillis);
        if (server.isMaster()) {
            return answer;
        }
        return answer.handle((pulled, fault) -> {
                    if (fault == null && pulled.outcome() == PullResponse.Outcome.FOUND) {
                        return answer;
                    }
                    if (isSuggested) {
                        broker.replicas.suggest(MixAll.MASTER_ID); // the slave does not have the messages yet
                    }
                    Replica other = broker.forPulls();
                    boolean triesOther = (isSuggested || broker.replicas.refuses(server)) && !other.equals(server);
                    return triesOther ? pullFrom(other, queue, filter, offset, max, holdMillis) : answer;
                })
                .thenCompose(found -> found);
    }

    /** Like a held {@link #pull}, but the answer may be that to the same request of another reader. */
    public CompletionStage<PullResponse> pullTogether(
            QueueAddress queue, PullFilter filter, long offset, int max, long holdMillis) {
        return pullShared(queue.broker().forPulls(), queue, filter, offset, max, holdMillis);
    }

    /** Only held pulls are shared. They fail when a log generation begins: the offset may be far behind the end then. */
    private CompletionStage<PullResponse> pullShared(
            Replica server, QueueAddress queue, PullFilter filter, long offset, int max, long holdMillis) {
        if (holdMillis == 0) {
            return pullFrom(server, queue, filter, offset, max, 0);
        }
        Broker broker = queue.broker();
        PullFilter supported = supported(filter, broker, server);
        return sharedPulls
                .join(
                        new SharedPulls.Pull(server, broker.logGeneration(), queue, supported, offset, max),
                        () -> request(server, queue, supported, offset, max, holdMillis))
                .thenCompose(response -> repaired(queue, server, offset, response, 0));
    }

    /** Reads a queue from the master, or from one slave while the master is down. */
    public CompletionStage<PullResponse> pullLatest(QueueAddress queue, long offset, int max, long holdMillis) {
        return pullFrom(queue.broker().forPulls(), queue, PullFilter.ALL, offset, max, holdMillis);
    }

    /** Reads a queue from one server, for readers who compare the answers for several queues. */
    public CompletionStage<PullResponse> pullAt(
            ReadSource source, QueueAddress queue, long offset, int max, long holdMillis) {
        Replica server = new Replica(source.serverId(), source.address());
        return pullShared(server, queue, PullFilter.ALL, offset, max, holdMillis);
    }

    /** Reads a queue from the master only, which has all messages. */
    public CompletionStage<PullResponse> pullFromMaster(QueueAddress queue, PullFilter filter, long offset, int max) {
        return pullFrom(queue.broker().master(), queue, filter, offset, max, 0);
    }

    private CompletionStage<PullResponse> pullFrom(
            Replica server, QueueAddress queue, PullFilter filter, long offset, int max, long holdMillis) {

        long earlierEnd = recentEnds.of(queue);
        return request(server, queue, supported(filter, queue.broker(), server), offset, max, holdMillis)
                .thenCompose(response -> repaired(queue, server, offset, response, earlierEnd));
    }

    private static PullFilter supported(PullFilter filter, Broker broker, Replica server) {
        if (!server.isMaster() && !broker.answers()) {
            return PullFilter.ALL; // only its messages show whether a slave has another log, so it must skip none
        }
        return filter.isSql() && !broker.capabilities().filtersByProperty() ? PullFilter.ALL : filter;
    }

    private CompletionStage<RemotingCommand> request(
            Replica server, QueueAddress queue, PullFilter filter, long offset, int max, long holdMillis) {
        return connections.read(
                server,
                queue.broker(),
                RequestCode.PULL_MESSAGE,
                filter.addTo(RequestHeaders.pull(queue.topic(), queue.queueId(), offset, max, holdMillis)),
                holdMillis > 0 ? holdMillis + HELD_PULL_GRACE_MILLIS : AsyncRemotingClient.TIMEOUT_MILLIS);
    }

    /** Like {@link #pullLatest}, for the {@link Repair} itself. */
    public CompletionStage<PullResponse> pullUnrepaired(QueueAddress queue, long offset, int max) {
        Replica server = queue.broker().forPulls();
        return request(server, queue, PullFilter.ALL, offset, max, 0)
                .thenCompose(answer -> checked(queue, server, pulled(queue, server, offset, answer)));
    }

    private CompletionStage<PullResponse> repaired(
            QueueAddress queue, Replica server, long offset, RemotingCommand answer, long earlierEnd) {
        CompletionStage<PullResponse> checked = checked(queue, server, pulled(queue, server, offset, answer));
        return MixAll.isLmq(queue.topic())
                ? checked.thenCompose(pulled -> repair.of(queue, offset, pulled, earlierEnd))
                : checked;
    }

    private CompletionStage<PullResponse> checked(QueueAddress queue, Replica server, PullResponse response) {
        return MixAll.isLmq(queue.topic()) && hasOwnerInDoubt(response.messages())
                ? owners.tenants()
                        .namespaces()
                        .catchUp()
                        .thenCompose(known -> inKnownLog(queue.broker(), server, response))
                : inKnownLog(queue.broker(), server, response);
    }

    /** A message gets its owner when it is decoded. A light queue can have one of a tenant that this gateway does not know yet. */
    private boolean hasOwnerInDoubt(List<MessageExt> messages) {
        return messages instanceof EncodedMessages encoded && encoded.anyTopicWithPercent(owners::isInDoubt);
    }

    private CompletionStage<PullResponse> inKnownLog(Broker broker, Replica server, PullResponse response) {
        List<MessageExt> messages = response.messages();
        return messages.isEmpty() || !BrokerConnections.mayShowOtherLog(broker, server)
                ? CompletableFuture.completedStage(response)
                : connections
                        .requireKnownLog(broker, server, messages.get(messages.size() - 1))
                        .thenApply(known -> response);
    }

    private PullResponse pulled(QueueAddress queue, Replica server, long offset, RemotingCommand response) {
        PullResponse.Outcome outcome = switch (response.getCode()) {
            case ResponseCode.SUCCESS -> PullResponse.Outcome.FOUND;
            case ResponseCode.PULL_NOT_FOUND -> PullResponse.Outcome.NOTHING_NEW;
            case ResponseCode.PULL_RETRY_IMMEDIATELY -> PullResponse.Outcome.NOTHING_MATCHED;
            case ResponseCode.PULL_OFFSET_MOVED -> PullResponse.Outcome.OFFSET_MOVED;
            default -> throw pullRefusal(queue, server, response);
        };
        PullMessageResponseHeader header = AsyncRemotingClient.header(response, PullMessageResponseHeader.class);
        if (server.isMaster()) {
            if (MixAll.isLmq(queue.topic())) {
                queue.broker().replicas.served(server);
            }
            Long suggested = header.getSuggestWhichBrokerId();
            if (suggested != null && suggested != MixAll.MASTER_ID) {
                queue.broker().replicas.suggest(suggested);
            }
        } else {
            queue.broker().replicas.served(server);
            if (offset > header.getMaxOffset()) {
                throw new GatewayException(
                        Category.RETRY, queue + " ends at " + header.getMaxOffset() + " at slave " + server.id());
            }
        }
        List<MessageExt> messages = outcome == PullResponse.Outcome.FOUND
                ? messagesIn(response, queue.broker(), !MixAll.isLmq(queue.topic()))
                : List.of();

        return new PullResponse(
                outcome, messages, header.getNextBeginOffset(), header.getMinOffset(), header.getMaxOffset());
    }

    private List<MessageExt> messagesIn(RemotingCommand response, Broker broker, boolean isFromTheirTopic) {
        return new EncodedMessages(
                response.getBody(), broker.name(), stored -> owners.assign(stored, isFromTheirTopic));
    }

    /** Whether a pull has failed because the server does not have the topic. */
    public static boolean isTopicMissing(Throwable fault) {
        return String.valueOf(GatewayException.of(fault).getMessage())
                .contains(": code " + ResponseCode.TOPIC_NOT_EXIST + ", ");
    }

    private static GatewayException pullRefusal(QueueAddress queue, Replica server, RemotingCommand response) {
        // The remark is the answer of a slave of RocketMQ 5 with the default, slaveReadEnable=false.
        if (server.isMaster()
                ? MixAll.isLmq(queue.topic())
                : String.valueOf(response.getRemark()).startsWith("[REJECTREQUEST]")) {
            queue.broker().replicas.refused(server);
        }
        if (String.valueOf(response.getRemark()).contains("does not support consumer to filter message by SQL92")) {
            queue.broker().capabilities.update(BrokerCapabilities::withoutPropertyFilter);
            return AsyncRemotingClient.refusal("pull from " + queue, response); // the next pull has no filter
        }
        if (Stream.of("the topic[", "queueId[").anyMatch(String.valueOf(response.getRemark())::startsWith)) {
            // An operator has made one topic write-only, or has removed a queue. Readers expect that.
            return AsyncRemotingClient.refusal("pull from " + queue, response);
        }
        return refusal(RequestCode.PULL_MESSAGE, "pull from ", queue, server, response);
    }

    private static GatewayException refusal(
            int code, String what, QueueAddress queue, Replica server, RemotingCommand response) {
        return BrokerConnections.refusal(queue.broker(), server, code, queue.topic(), what + queue, response);
    }

    /** The end of a queue at the master. Only for queues with messages: the request makes the broker create it. */
    public CompletionStage<Long> maxOffset(QueueAddress queue) {
        return maxOffset(queue, queue.broker().master());
    }

    /**
     * The end of a queue; 0 if it does not exist. Does not create it. While the master is down, a slave answers, which
     * may lack the newest messages.
     */
    public CompletionStage<Long> readableEnd(QueueAddress queue) {
        return endAt(queue, queue.broker().reachable());
    }

    /** Like {@link #readableEnd}, at the server that answers {@link #pullLatest}. */
    public CompletionStage<Long> latestEnd(QueueAddress queue) {
        return endAt(queue, queue.broker().forPulls());
    }

    /** Like {@link #readableEnd}, but only the master is asked. */
    public CompletionStage<Long> endAtMaster(QueueAddress queue) {
        return endAt(queue, queue.broker().master());
    }

    /** The same for all queues of a topic, by their ids. RocketMQ 4.9 leaves out those that are not writable. */
    public CompletionStage<Map<Integer, Long>> latestEnds(Broker broker, String topic) {
        Replica server = broker.forPulls();
        return connections
                .read(server, broker, RequestCode.GET_TOPIC_STATS_INFO, RequestHeaders.topicStats(topic))
                .thenApply(response -> {
                    if (!AsyncRemotingClient.isSuccess(response)) {
                        throw BrokerConnections.refusal(
                                broker,
                                server,
                                RequestCode.GET_TOPIC_STATS_INFO,
                                topic,
                                "statistics of " + topic,
                                response);
                    }
                    Map<Integer, Long> ends = new HashMap<>();
                    AsyncRemotingClient.body("statistics of " + topic, response, TopicStatsTable.class)
                            .getOffsetTable()
                            .forEach((queue, offsets) -> ends.put(queue.getQueueId(), offsets.getMaxOffset()));
                    return ends;
                });
    }

    private CompletionStage<Long> endAt(QueueAddress queue, Replica server) {
        return recentEnds.note(queue, askForEnd(queue, server));
    }

    /** The version of a slave is not known. */
    private CompletionStage<Long> askForEnd(QueueAddress queue, Replica server) {
        if (server.isMaster() && sharesQuestions(queue)) {
            return ends.computeIfAbsent(queue.broker(), this::newEnds).of(queue.topic());
        }
        return !server.isMaster() || queue.broker().capabilities().createsQueuesWhenAsked()
                ? maxOffsetIfExists(queue, server).thenApply(end -> end.orElse(0L))
                : maxOffset(queue, server);
    }

    private static boolean sharesQuestions(QueueAddress queue) {
        return MixAll.isLmq(queue.topic()) && queue.broker().capabilities().tellsManyEnds();
    }

    private QueueEnds newEnds(Broker broker) {
        return new QueueEnds(broker, connections, name -> maxOffset(QueueAddress.ofLightQueue(broker, name)));
    }

    /** Like {@link #endAtMaster}, but does not create the queue at a broker whose version is not known either. */
    public CompletionStage<Long> endIfExists(QueueAddress queue) {
        return sharesQuestions(queue)
                ? endAtMaster(queue)
                : recentEnds.note(queue, maxOffsetIfExists(queue).thenApply(end -> end.orElse(0L)));
    }

    private CompletionStage<Long> maxOffset(QueueAddress queue, Replica server) {
        return connections
                .read(
                        server,
                        queue.broker(),
                        RequestCode.GET_MAX_OFFSET,
                        RequestHeaders.maxOffset(queue.topic(), queue.queueId()))
                .thenApply(response -> {
                    if (!AsyncRemotingClient.isSuccess(response)) { // the text is not made for each request of a fleet
                        throw refusal(RequestCode.GET_MAX_OFFSET, "end offset of ", queue, server, response);
                    }
                    return AsyncRemotingClient.header(response, GetMaxOffsetResponseHeader.class)
                            .getOffset();
                });
    }

    /** The offset after the newest message of a queue; empty if the queue does not exist. Does not create it. */
    public CompletionStage<Optional<Long>> maxOffsetIfExists(QueueAddress queue) {
        return maxOffsetIfExists(queue, queue.broker().master());
    }

    private CompletionStage<Optional<Long>> maxOffsetIfExists(QueueAddress queue, Replica server) {
        return askForIndex(queue, server, 0, 1).thenCompose(response -> {
            String remark = String.valueOf(response.getRemark());
            byte[] body = response.getBody();
            if (AsyncRemotingClient.isSuccess(response) && body != null) {
                return CompletableFuture.completedStage(
                        Optional.of(RemotingSerializable.decode(body, QueryConsumeQueueResponseBody.class)
                                .getMaxQueueIndex()));
            }
            if (AsyncRemotingClient.isSuccess(response) || remark.contains("NullPointerException")) {
                // The queue exists, but its first message has expired. Brokers with RocksDB fail in this case.
                return maxOffset(queue, server).thenApply(Optional::of);
            }
            if (remark.contains("is not exist")) { // there is no response code for it
                return CompletableFuture.completedStage(Optional.<Long>empty());
            }
            throw refusal(RequestCode.QUERY_CONSUME_QUEUE, "end offset of ", queue, server, response);
        });
    }

    /** The log positions of up to {@code max} entries. Only the master is asked. Does not create the queue. */
    public CompletionStage<LogPositions> logPositions(QueueAddress queue, long offset, int max) {
        Replica server = queue.broker().forPulls();
        return server.isMaster()
                ? askForIndex(queue, server, offset, max)
                        .thenApply(response -> LogPositions.in(response, queue.broker(), offset, max))
                : CompletableFuture.completedStage(LogPositions.UNKNOWN);
    }

    private CompletionStage<RemotingCommand> askForIndex(QueueAddress queue, Replica server, long offset, int max) {
        CommandCustomHeader header = RequestHeaders.entries(queue.topic(), queue.queueId(), offset, max);
        return connections.read(server, queue.broker(), RequestCode.QUERY_CONSUME_QUEUE, header);
    }

    /** Whether a queue exists. Does not create it. */
    public CompletionStage<Boolean> queueExists(QueueAddress queue) {
        return maxOffsetIfExists(queue).thenApply(Optional::isPresent);
    }

    /** Whether a light queue takes room at the master already. RocketMQ 4.9 also counts one that was only read. */
    public CompletionStage<Boolean> takesRoom(QueueAddress queue) {
        LightQueueBudget budget = queue.broker().lightQueues.budget();
        return budget != null && budget.stopsReads()
                ? queueExists(queue)
                : endAtMaster(queue).thenApply(end -> end > 0);
    }

    /** The offset of the first message stored at or after a time of the broker's clock; near the end if none. */
    public CompletionStage<Long> offsetByTime(QueueAddress queue, long millis) {
        CommandCustomHeader header = RequestHeaders.offsetByTime(queue.topic(), queue.queueId(), millis);
        return connections
                .callMaster(connections.pulls, queue.broker(), RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header)
                .thenApply(response -> {
                    if (!AsyncRemotingClient.isSuccess(response)) {
                        throw refusal(
                                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                                "offset by time of ",
                                queue,
                                queue.broker().master(),
                                response);
                    }
                    return AsyncRemotingClient.header(response, SearchOffsetResponseHeader.class)
                            .getOffset();
                });
    }

    /** Like the next method, without a topic. RocketMQ after 5.5.1 refuses that if it has access control. */
    public CompletionStage<Optional<MessageExt>> messageAt(Broker broker, long position) {
        return messageAt(broker, position, List.of());
    }

    /**
     * The message at a log position; empty if the broker does not have it any more. Fails with RETRY for a position of a
     * later log generation: the known master may be a replaced one, which never had the message.
     *
     * @param topic of the message, or a light queue that it names. Not each broker compares it, so the caller has to
     */
    public CompletionStage<Optional<MessageExt>> messageAt(Broker broker, long position, String topic) {
        return messageAt(broker, position, List.of(topic));
    }

    /** The same for a message that is certain to be in one of these topics or light queues. Each can cost a request. */
    public CompletionStage<Optional<MessageExt>> messageAt(Broker broker, long position, List<String> topics) {
        return messageAt(broker, position, topics, false);
    }

    /** The same for a message that is only wanted if it is in one of these topics. */
    public CompletionStage<Optional<MessageExt>> searchAt(Broker broker, long position, List<String> topics) {
        return messageAt(broker, position, topics, true);
    }

    private CompletionStage<Optional<MessageExt>> messageAt(
            Broker broker, long position, List<String> topics, boolean mayBeElsewhere) {
        Replica server = broker.reachable();
        return new PositionRead(connections, broker, server, position, topics, mayBeElsewhere)
                .run()
                .thenCompose(response -> response.isEmpty()
                        ? CompletableFuture.completedStage(Optional.<MessageExt>empty())
                        : messageIn(response.get(), broker, position))
                .thenCompose(found -> found.isEmpty() || !BrokerConnections.mayShowOtherLog(broker, server)
                        ? CompletableFuture.completedStage(found)
                        : connections
                                .requireKnownLog(broker, server, found.get())
                                .thenApply(known -> found));
    }

    private CompletionStage<Optional<MessageExt>> messageIn(RemotingCommand response, Broker broker, long position) {
        CompletionStage<?> ownersKnown = hasOwnerInDoubt(messagesIn(response, broker, false))
                ? owners.tenants().namespaces().catchUp()
                : CompletableFuture.completedStage(null);
        return ownersKnown.thenApply(known -> messagesIn(response, broker, false).stream()
                .filter(found -> broker.positionOf(found.getCommitLogOffset()) == position)
                .findFirst());
    }
}
