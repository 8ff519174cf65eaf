// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.QueryMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryMessageResponseHeader;

/** Finds messages by their unique key, in the index that brokers keep. See ADR 010. */
public final class KeyIndex {

    /** Limit of the messages that the index returns for a key: more than one can have the same hash. */
    private static final int MAX_MESSAGES = 32;

    /** Brokers return at most as many by default. */
    private static final int MAX_LATEST = 64;

    private final BrokerConnections connections;
    private final Predicate<MessageExt> isInHistory;
    private final Map<Broker, Sample> samples = new ConcurrentHashMap<>();

    /** @param term an index that has a message of the present term has passed the offsets of a log that was cut */
    private record Sample(String topic, String key, int bodyBytes, MasterTerm term) {}

    KeyIndex(BrokerConnections connections, Predicate<MessageExt> isInHistory) {
        this.isInHistory = isInHistory;
        this.connections = connections;
    }

    /**
     * The log position of a message by its UNIQ_KEY, if the index has it: see {@link BrokerProgress#dispatchedTo}. The
     * request uses the connection for sends, so it does not overtake a send.
     */
    public CompletionStage<Optional<Long>> find(Broker broker, String topic, String key) {
        return connections
                .requireCheckedLog(
                        broker,
                        () -> connections.callMaster(
                                connections.sends, broker, RequestCode.QUERY_MESSAGE, query(topic, key)))
                .thenApply(response -> messageIn(response, broker, broker.master(), topic, key)
                        .map(found -> broker.positionOf(found.getCommitLogOffset())));
    }

    /** All messages with a UNIQ_KEY that the index has. They have no owner yet, so they must not be delivered. */
    public CompletionStage<List<MessageExt>> findAll(Broker broker, String topic, String key) {
        Replica server = broker.reachable();
        return connections
                .read(server, broker, RequestCode.QUERY_MESSAGE, query(topic, key))
                .thenApply(response ->
                        messagesIn(response, broker, server, topic, key).toList());
    }

    /** Remembers a stored message for {@link #lastIndexed}. Prefers a small one, because each answer contains it. */
    public void stored(Broker broker, String topic, String key, int bodyBytes) {
        Sample known = samples.get(broker);
        MasterTerm term = broker.logState().term();
        if (known == null || bodyBytes < known.bodyBytes() / 2 || !known.term().equals(term)) {
            samples.put(broker, new Sample(topic, key, bodyBytes, term));
        }
    }

    /**
     * The commit-log offset of the last message in the index, of any topic; 0 if it is not known. A broker tells it only
     * with a message that it has found, so this searches for one that this gateway has {@link #stored}.
     */
    CompletionStage<Long> lastIndexed(Broker broker) {
        Sample sample = samples.get(broker);
        if (sample == null || !sample.term().equals(broker.logState().term())) {
            return CompletableFuture.completedStage(0L);
        }
        return connections
                .callMaster(connections.pulls, broker, RequestCode.QUERY_MESSAGE, query(sample.topic(), sample.key()))
                .thenApply(response -> {
                    if (response.getCode() == ResponseCode.SYSTEM_BUSY) {
                        throw AsyncRemotingClient.refusal("end of the index of " + broker, response);
                    }
                    if (!AsyncRemotingClient.isSuccess(response)) { // it has expired, or is not indexed
                        samples.remove(broker, sample);
                        return 0L;
                    }
                    return AsyncRemotingClient.header(response, QueryMessageResponseHeader.class)
                            .getIndexLastUpdatePhyoffset();
                });
    }

    /** Asks a slave, if any, while the master is down. If it lacks the message, the master may still have it. */
    public CompletionStage<Optional<Long>> findAtSlave(Broker broker, String topic, String key) {
        return askSlave(broker, topic, key, false);
    }

    /** Like {@link #findAtSlave}, but fails with RETRY if the next master may lack the message. */
    public CompletionStage<Optional<Long>> findCopy(Broker broker, String topic, String key) {
        return askSlave(broker, topic, key, true);
    }

    private CompletionStage<Optional<Long>> askSlave(Broker broker, String topic, String key, boolean needsCopy) {
        Replica slave = broker.anySlave();
        return slave == null
                ? CompletableFuture.completedStage(Optional.empty())
                : connections
                        .read(slave, broker, RequestCode.QUERY_MESSAGE, query(topic, key))
                        .thenApply(response -> messageIn(response, broker, slave, topic, key))
                        .thenCompose(found -> needsCopy && found.isPresent()
                                ? connections
                                        .requireKnownLog(broker, slave, found.get())
                                        .thenApply(known -> found)
                                : CompletableFuture.completedStage(found))
                        .thenApply(found -> found.map(message -> broker.positionOf(message.getCommitLogOffset())));
    }

    /** The latest messages with a key in their property KEYS that were stored before a time; at most {@link #MAX_LATEST}. */
    public CompletionStage<List<MessageExt>> findLatest(Broker broker, String topic, String key, long beforeMillis) {
        QueryMessageRequestHeader header = query(topic, key);
        header.setMaxNum(MAX_LATEST);
        header.setEndTimestamp(beforeMillis);
        header.setIndexType(MessageConst.INDEX_KEY_TYPE);
        return connections
                .callMaster(connections.pulls, broker, RequestCode.QUERY_MESSAGE, header)
                .thenApply(response -> allIn(response, broker, broker.master(), topic, key)
                        .filter(found -> key.equals(found.getKeys()))
                        .toList());
    }

    public static QueryMessageRequestHeader query(String topic, String key) {
        QueryMessageRequestHeader header = new QueryMessageRequestHeader();
        header.setTopic(topic);
        header.setKey(key);
        header.setMaxNum(MAX_MESSAGES);
        header.setBeginTimestamp(0L);
        header.setEndTimestamp(Long.MAX_VALUE);
        header.setIndexType(MessageConst.INDEX_UNIQUE_TYPE);
        return header;
    }

    private Optional<MessageExt> messageIn(
            RemotingCommand response, Broker broker, Replica server, String topic, String key) {
        return messagesIn(response, broker, server, topic, key).findFirst();
    }

    private Stream<MessageExt> messagesIn(
            RemotingCommand response, Broker broker, Replica server, String topic, String key) {
        return allIn(response, broker, server, topic, key).filter(found -> key.equals(MessageCodec.uniqueKey(found)));
    }

    private Stream<MessageExt> allIn(
            RemotingCommand response, Broker broker, Replica server, String topic, String key) {
        return switch (response.getCode()) {
            case ResponseCode.SUCCESS ->
                EncodedMessages.in(response.getBody()).stream()
                        .filter(found -> topic.equals(found.getTopic()) && isInHistory.test(found));
            case ResponseCode.QUERY_NOT_FOUND -> Stream.empty();
            default ->
                throw BrokerConnections.refusal(
                        broker, server, RequestCode.QUERY_MESSAGE, topic, "message " + key + " on " + broker, response);
        };
    }

    /** @param recoveredFileBytes size of the commit log's files if the broker indexes whole files after a crash, or 0 */
    public record Settings(boolean indexesKeys, long recoveredFileBytes) {

        private static Settings of(Map<String, String> all) {
            boolean indexesWholeFiles = Stream.of("enableDLegerCommitLog", "enableAcceleratedRecovery")
                    .noneMatch(name -> "true".equals(all.get(name)));
            // The index in RocksDB is written later than the queues, and the broker does not report how late.
            boolean usesFiles = Stream.of("indexFileReadEnable", "indexFileWriteEnable")
                    .noneMatch(name -> "false".equals(all.get(name)));
            return new Settings(
                    usesFiles && "true".equals(all.get("messageIndexEnable")),
                    indexesWholeFiles ? Long.parseLong(all.getOrDefault("mappedFileSizeCommitLog", "0")) : 0);
        }
    }

    public CompletionStage<Settings> settings(Broker broker) {
        return connections
                .callMaster(connections.sends, broker, RequestCode.GET_BROKER_CONFIG, null)
                .thenApply(response -> {
                    if (!AsyncRemotingClient.isSuccess(response) || response.getBody() == null) {
                        throw AsyncRemotingClient.refusal("configuration of " + broker, response);
                    }
                    return Settings.of(BrokerFactsCalls.configuration(response));
                });
    }
}
