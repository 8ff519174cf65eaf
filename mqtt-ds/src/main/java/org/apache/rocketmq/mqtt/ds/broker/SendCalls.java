// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import com.google.common.collect.MapMaker;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.Again;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.broker.queue.IndexLag;
import org.apache.rocketmq.mqtt.ds.broker.queue.OwnOffsets;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.jspecify.annotations.Nullable;

/** Requests that store messages. They do not block, and failed ones are not repeated. */
public final class SendCalls {

    private static final long UNKNOWN_POSITION = -1;
    private static final int QUEUES_OF_NEW_TOPIC = 4;

    private static final Payload TRIAL_BODY = Payload.of(new byte[] {0});

    /** With its defaults, a broker leaves fewer than four pages unflushed for up to ten seconds. */
    private static final Payload FOUR_PAGES = Payload.of(new byte[4 << 12]);

    private final BrokerConnections connections;
    private final SendMonitor monitor;
    private final Tallies tallies;
    private final Map<Broker, NewLightQueues> newQueues = new ConcurrentHashMap<>();
    private final Map<QueueAddress, OwnOffsets> ownOffsets =
            new MapMaker().weakValues().makeMap();
    private final LogThrottle rightTrials;
    private volatile @Nullable Function<Broker, NewLightQueues> newQueuesOf;
    private final TrialSends trials;
    /** See {@link ClusterHooks#confirmBoundary}. */
    final Function<Broker, CompletionStage<Void>> boundaryCheck;

    /** @param properties include UNIQ_KEY */
    public record Content(Map<String, String> properties, Payload body) {}

    SendCalls(BrokerConnections connections, TrialSends trials, Function<Broker, CompletionStage<Void>> boundaryCheck) {
        this.trials = trials;
        this.boundaryCheck = boundaryCheck;
        this.connections = connections;
        this.tallies = new Tallies(connections.host, connections.sends::loopOfCaller);
        this.rightTrials = LogThrottle.everyTenSeconds(connections.host::nanos);
        this.monitor = new SendMonitor(connections.unavailable, trials.needsSlave());
    }

    /** The thread that sends for all threads without a connection of their own, and gets the answers. */
    public EventLoop loop() {
        return connections.sends.loop();
    }

    /** Leaves a broker out if access control forbids even a trial, and so not only one topic. Never fails. */
    public CompletionStage<Void> tryRight(Broker broker) {
        return trial(broker).handle((isStored, fault) -> null); // the broker is left out after a failure, too
    }

    /** From now on, the first message of a light queue in a file counts as stored only when that queue exists. */
    void awaitNewQueues(Function<Broker, NewLightQueues> ofBroker) {
        newQueuesOf = ofBroker;
    }

    /** Notes the messages that are stored in a queue from now on, for as long as a caller keeps the result. */
    public OwnOffsets ownOffsetsIn(QueueAddress queue) {
        OwnOffsets own = ownOffsets.computeIfAbsent(queue, first -> new OwnOffsets());
        own.clear(); // those of a former reader stay until the garbage collector finds them
        return own;
    }

    /** Makes a broker flush its log within half a second, with a large {@linkplain TrialSends trial message}. */
    public CompletionStage<?> urgeFlush(Broker broker) {
        QueueAddress queue = trials.queues().apply(broker);
        return queue == null
                ? CompletableFuture.completedStage(null)
                : sendOne(
                        queue,
                        RequestHeaders.trialProperties(connections.keys.next()),
                        FOUR_PAGES,
                        trials.timeoutMillis());
    }

    /** Whether a broker stores a {@linkplain TrialSends trial message}. */
    CompletionStage<Boolean> trial(Broker broker) {
        QueueAddress queue = trials.queues().apply(broker);
        if (queue == null) {
            return CompletableFuture.completedStage(true);
        }
        Map<String, String> properties = RequestHeaders.trialProperties(connections.keys.next());
        return sendOne(queue, properties, TRIAL_BODY, trials.timeoutMillis()).thenApply(response -> {
            if (response.result() == SendResult.NOT_PERMITTED) {
                connections.unavailable.leaveOut(queue.broker(), Failure.denied(response.detail()), response.detail());
                return false;
            }
            return monitor.failureOf(response.result(), response.detail()) == null;
        });
    }

    /**
     * Stores a message. Fails with category RETRY if the broker does not answer or has no log position for it, or if the
     * message has light queues and the broker's index stands still.
     */
    public CompletionStage<SendResponse> send(QueueAddress queue, Content message, long timeoutMillis) {
        if (queue.broker().logState().isExhausted()) {
            return withoutPosition(queue.broker());
        }
        String lightQueues = message.properties().get(MessageProperties.DISPATCH_LIST);
        if (lightQueues != null && queue.broker().index.isStalled()) {
            return CompletableFuture.failedStage(AsyncRemotingClient.notSent(
                    queue.broker() + " has an index that stands still, but the message has subscribers"));
        }
        Broker broker = queue.broker();
        Supplier<CompletionStage<SendResponse>> send = () ->
                tallies.count(broker, message, properties -> sendOne(queue, properties, message.body(), timeoutMillis));
        if (lightQueues == null) {
            return send.get();
        }
        if (!broker.boundaryState().beginSend(lightQueues)) {
            return CompletableFuture.failedStage(
                    AsyncRemotingClient.notSent(broker + " is just getting the boundary of its light queues"));
        }
        return Stages.invoke(send)
                .thenCompose(response -> !response.isStored()
                        ? CompletableFuture.completedStage(response)
                        : mayBeDelivered(broker, lightQueues, response.position())
                                .thenCombine(
                                        counts(broker, lightQueues, response.position()),
                                        (may, counts) -> may && counts ? response : SendResponse.NOT_INDEXED))
                .whenComplete((response, fault) -> broker.boundaryState().endSend());
    }

    private static <T> CompletionStage<T> withoutPosition(Broker broker) {
        return CompletableFuture.failedStage(
                AsyncRemotingClient.notSent(BrokerDiagnosis.ofLog(broker).text()));
    }

    /** The send of a gateway without a lease can arrive behind a boundary of which it has not known. */
    private CompletionStage<Boolean> counts(Broker broker, String lightQueues, long position) {
        return boundaryCheck.apply(broker).handle((known, fault) -> {
            Boundary boundary = broker.boundary();
            return boundary == null
                    ? fault == null
                    : boundary.counts(position == UNKNOWN_POSITION ? boundary.position() : position, lightQueues);
        });
    }

    private CompletionStage<SendResponse> sendOne(
            QueueAddress queue, Map<String, String> properties, Payload body, long timeoutMillis) {
        SendMessageRequestHeaderV2 header = RequestHeaders.send(
                queue.topic(), queue.queueId(), QUEUES_OF_NEW_TOPIC, properties, connections.host.millis());
        return call(queue, RequestCode.SEND_MESSAGE_V2, header, body.bytes(), properties, timeoutMillis)
                .thenApply(response -> responses(queue, response, 1).get(0));
    }

    private CompletionStage<Boolean> mayBeDelivered(Broker broker, String lightQueues, long position) {
        Function<Broker, NewLightQueues> ofBroker = newQueuesOf;
        return ofBroker != null && broker.opensFilesForLightQueues() && broker.delivers()
                ? newQueues.computeIfAbsent(broker, ofBroker).await(lightQueues, position)
                : CompletableFuture.completedStage(!broker.index.isStalled());
    }

    /**
     * Stores all messages in their order, or none. They must not have light queues, which brokers ignore in a batch.
     * Consumers see them as if they were stored one by one.
     */
    public CompletionStage<List<SendResponse>> sendBatch(
            QueueAddress queue, List<Content> messages, long timeoutMillis) {
        if (queue.broker().logState().isExhausted()) {
            return withoutPosition(queue.broker());
        }
        Map<String, String> added = queue.broker().capabilities().sends().addedProperties();
        SendMessageRequestHeaderV2 header = RequestHeaders.sendBatch(
                queue.topic(), queue.queueId(), QUEUES_OF_NEW_TOPIC, connections.host.millis());
        byte[] body = BatchBody.encode(messages, added);
        Map<String, String> last = messages.get(messages.size() - 1).properties();
        return call(queue, RequestCode.SEND_BATCH_MESSAGE, header, body, last, timeoutMillis)
                .thenApply(response -> responses(queue, response, messages.size()));
    }

    /** Whether a send would leave at once. */
    public boolean isConnected(Broker broker) {
        return connections.sends.resolved(broker.address()) != null;
    }

    /** Opens the connection for sends to a queue. Fails with RETRY. */
    public CompletionStage<Void> connect(QueueAddress queue) {
        CommandCustomHeader header = RequestHeaders.maxOffset(queue.topic(), queue.queueId());
        return connections
                .callMaster(connections.sends, queue.broker(), RequestCode.GET_MAX_OFFSET, header)
                .thenAccept(anyAnswer -> {});
    }

    /** @param last the properties of the last message */
    private CompletionStage<RemotingCommand> call(
            QueueAddress queue,
            int code,
            CommandCustomHeader header,
            byte[] body,
            Map<String, String> last,
            long timeoutMillis) {
        Broker broker = queue.broker();
        if (broker.mayRebuildQueues()) {
            return connections.hold(broker, "may rebuild its queues after a start");
        }
        if (broker.hasOutdatedMaster()) {
            return connections.hold(broker, "has an outdated master");
        }
        long sentNanos = connections.host.nanos();
        String master = broker.address();
        long generation = broker.logGeneration();
        CompletionStage<RemotingCommand> answer = connections
                .send(broker, code, header, body, timeoutMillis)
                .whenComplete((response, fault) -> {
                    if (!master.equals(broker.address())) {
                        return; // says nothing about the new master
                    }
                    if (fault == null) {
                        SendResult result = resultOf(broker, response);
                        monitor.answered(broker, result, response.getRemark(), sentNanos, connections.host.nanos());
                        if (result == SendResult.NOT_PERMITTED && !broker.isLeftOut() && rightTrials.isDue(broker)) {
                            var _ = tryRight(broker);
                        }
                    } else {
                        if (!AsyncRemotingClient.wasNotSent(fault)) {
                            broker.unansweredSendNanos = connections.host.nanos();
                        }
                        connections.unavailable.failed(broker, fault);
                    }
                });
        // A master that becomes a slave confirms the sends that wait for its slaves, and then deletes them.
        boolean confirmsRole = monitor.needsSlave() && broker.logEndRequest == LogEndRequest.REPLICATION_STATUS;
        return connections
                .checkLog(broker, master, answer, confirmsRole)
                .thenCompose(response -> broker.logGeneration() == generation
                                || resultOf(broker, response).stored() != IsStored.YES
                        ? CompletableFuture.completedStage(response)
                        : requireInLog(queue, response, last));
    }

    /** A log generation has begun during a send, so only the log shows whether the former process has answered. */
    private CompletionStage<RemotingCommand> requireInLog(
            QueueAddress queue, RemotingCommand sent, Map<String, String> last) {
        Broker broker = queue.broker();
        String[] ids = idsIn(sent);
        String key = last.getOrDefault(MessageProperties.UNIQUE_KEY, "");
        CommandCustomHeader header = RequestHeaders.messageAt(commitLogOffsetOf(ids[ids.length - 1]), queue.topic());
        return connections
                .read(broker.master(), broker, RequestCode.VIEW_MESSAGE_BY_ID, header)
                .handle((found, fault) -> {
                    if (fault != null
                            || !AsyncRemotingClient.isSuccess(found)
                            || EncodedMessages.in(found.getBody()).stream()
                                    .noneMatch(message -> key.equals(MessageCodec.uniqueKey(message)))) {
                        // Without a cause, so that the message does not count as not sent.
                        throw new GatewayException(
                                Category.RETRY, broker + " may have lost the message with its former log");
                    }
                    return sent;
                });
    }

    private static SendResult resultOf(Broker broker, RemotingCommand response) {
        return SendResult.of(response.getCode(), response.getRemark(), broker.mayUseDLedger);
    }

    private List<SendResponse> responses(QueueAddress queue, RemotingCommand response, int count) {
        Broker broker = queue.broker();
        SendResult result = resultOf(broker, response);
        if (result.stored() != IsStored.YES) {
            String detail = "code " + response.getCode() + ", " + response.getRemark();
            boolean isForGood = result.stored() == IsStored.NO && result.again() == Again.NO;
            SendResult ofEach = count > 1 && isForGood ? SendResult.BATCH_REFUSED : result;
            return Collections.nCopies(count, new SendResponse(ofEach, UNKNOWN_POSITION, detail));
        }
        String[] ids = idsIn(response);
        if (ids.length != count) {
            throw new GatewayException(
                    Category.RETRY, broker + " answered with " + ids.length + " ids (expected: " + count + ")");
        }
        List<SendResponse> responses = new ArrayList<>(count);
        String first = response.getExtFields().get("queueOffset");
        for (String id : ids) {
            long queueOffset = first == null ? -1 : Long.parseLong(first) + responses.size();
            responses.add(new SendResponse(result, positionOf(broker, id), commitLogOffsetOf(id), queueOffset, ""));
        }
        SendResponse last = responses.get(count - 1);
        if (last.position() != UNKNOWN_POSITION && last.queueOffset() >= 0) {
            long now = connections.host.nanos();
            broker.index.stored(
                    new IndexLag.Target(last.position(), queue.topic(), queue.queueId(), last.queueOffset(), now));
            OwnOffsets own = ownOffsets.get(queue);
            // Only reading shows that the log of such a broker has grown.
            if (own != null
                    && result == SendResult.STORED
                    && !broker.capabilities().sends().showsLate()) {
                own.stored(last.queueOffset() + 1 - count, count, last.position(), broker.logGeneration(), now);
            }
        }
        return responses;
    }

    /** Reads one field: RocketMQ would create the whole header by reflection. */
    private static String[] idsIn(RemotingCommand response) {
        Map<String, String> fields = response.getExtFields();
        String ids = fields == null ? null : fields.get("msgId");
        return ids == null ? new String[0] : ids.split(",", -1);
    }

    private static long positionOf(Broker broker, String offsetMessageId) {
        if (broker.isSuspect()) {
            return UNKNOWN_POSITION;
        }
        long position = broker.positionOf(commitLogOffsetOf(offsetMessageId));
        broker.acknowledgedAt(position);
        return position;
    }

    /** An offset message id consists of the broker's address and, in 16 hex digits, the commit-log offset. */
    public static long commitLogOffsetOf(String offsetMessageId) {
        int end = offsetMessageId.length();
        return Long.parseUnsignedLong(offsetMessageId, end - 16, end, 16);
    }
}
