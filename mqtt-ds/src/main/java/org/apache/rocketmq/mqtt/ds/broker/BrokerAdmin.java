// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.utils.CleanupPolicyUtils;
import org.apache.rocketmq.common.utils.QueueTypeUtils;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterCalls;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AccessDenial;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo.HAConnectionRuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.KVTable;
import org.apache.rocketmq.remoting.protocol.statictopic.TopicConfigAndQueueMapping;
import org.jspecify.annotations.Nullable;

/** Requests to brokers about themselves, their topics and their queues. */
public final class BrokerAdmin {

    private final BrokerConnections connections;

    /** The last probe or patient request to each address. Only one is open at a time, on either connection. */
    private final Map<String, CompletableFuture<RemotingCommand>> lastProbes = new ConcurrentHashMap<>();

    BrokerAdmin(BrokerConnections connections) {
        this.connections = connections;
    }

    /** Completes if the broker answers with any code. Joins an open probe, or else uses the connection for sends. */
    CompletionStage<?> probe(Broker broker) {
        int code = broker.logEndRequest == LogEndRequest.RUNTIME_INFO
                ? RequestCode.GET_BROKER_RUNTIME_INFO
                : RequestCode.GET_BROKER_HA_STATUS;
        CompletableFuture<?> probe = lastProbes.compute(
                broker.address(),
                (address, last) -> last != null && !last.isDone()
                        ? last
                        : connections.sends.callPatiently(address, code, null).toCompletableFuture());
        return connections.host.within(Duration.ofMillis(AsyncRemotingClient.TIMEOUT_MILLIS), probe);
    }

    MasterCalls masterOf(Broker broker) {
        String asked = broker.address();
        return new MasterCalls() {
            @Override
            public void foundOutdated(String how) {
                broker.outdatedMaster = new Broker.OutdatedMaster(asked, how);
            }

            @Override
            public String name() {
                return broker.name();
            }

            @Override
            public String address() {
                return broker.address();
            }

            @Override
            public boolean wasReplaced() {
                return broker.wasReplaced();
            }

            @Override
            public boolean hadSlave() {
                return broker.hadSlave();
            }

            @Override
            public long safeEnd() {
                return broker.safeEnd.get();
            }

            @Override
            public @Nullable String addressOfKnownMaster() {
                return broker.checkedAddress();
            }

            @Override
            public @Nullable SocketAddress resolvedAddress() {
                return connections.pulls.resolved(broker.address());
            }

            @Override
            public CompletionStage<List<EpochEntry>> epochs() {
                return BrokerAdmin.this.epochs(broker);
            }

            @Override
            public CompletionStage<RemotingCommand> ask(int code, CommandCustomHeader header) {
                return askPatiently(broker, code, header);
            }

            @Override
            public String toString() {
                return broker.toString();
            }
        };
    }

    /** Calls the master: see {@link AsyncRemotingClient#callPatiently}. Fails if the broker is too busy. */
    CompletionStage<RemotingCommand> askPatiently(Broker broker, int code, @Nullable CommandCustomHeader header) {
        String address = broker.address();
        Supplier<CompletionStage<RemotingCommand>> request =
                () -> connections.pulls.callPatiently(address, code, header);
        return lastProbes
                .compute(
                        address,
                        (same, last) -> last == null
                                ? request.get().toCompletableFuture()
                                : last.handle((response, fault) -> request).thenCompose(Supplier::get))
                .whenComplete((response, fault) -> {
                    if (fault != null && address.equals(broker.address())) {
                        connections.unavailable.failed(broker, fault);
                    }
                })
                .thenApply(response -> {
                    if (response.getCode() == ResponseCode.SYSTEM_BUSY) {
                        throw AsyncRemotingClient.refusal("request " + code + " to " + broker, response);
                    }
                    return response;
                });
    }

    public CompletionStage<Map<String, String>> runtimeInfo(Broker broker) {
        return askPatiently(broker, RequestCode.GET_BROKER_RUNTIME_INFO, null)
                .thenApply(response -> runtimeInfo(broker, response));
    }

    /** How much of the disk with the master's log is used, from 0 to 1. */
    public CompletionStage<Double> usedShareOfDisk(Broker broker) {
        return runtimeInfo(broker).thenApply(RuntimeInfo::usedShareOfDisk);
    }

    /** The log position before which the master has deleted all messages. */
    public CompletionStage<Long> logStart(Broker broker) {
        return runtimeInfo(broker).thenApply(figures -> broker.positionOf(RuntimeInfo.logStart(figures)));
    }

    /** Empty if the broker has none or does not tell it: see {@link LogEndRequest}. */
    CompletionStage<Optional<HARuntimeInfo>> replicationStatus(Broker broker) {
        return askPatiently(broker, RequestCode.GET_BROKER_HA_STATUS, null)
                .thenApply(response -> bodyIfAny(response, HARuntimeInfo.class));
    }

    /** The terms of the masters in controller mode, with the offsets at which they begin; empty if not told. */
    CompletionStage<List<EpochEntry>> epochs(Broker broker) {
        return epochCache(broker)
                .thenApply(cache -> cache.map(EpochEntryCache::getEpochList).orElse(List.of()));
    }

    /** The epochs, with the server's role and the end of its log; empty if not told. */
    CompletionStage<Optional<EpochEntryCache>> epochCache(Broker broker) {
        return askPatiently(broker, RequestCode.GET_BROKER_EPOCH_CACHE, null)
                .thenApply(response ->
                        bodyIfAny(response, EpochEntryCache.class).filter(cache -> cache.getEpochList() != null));
    }

    /** The commit-log offsets at which the masters of a controller have begun. */
    public CompletionStage<List<Long>> epochStarts(Broker broker) {
        return epochs(broker)
                .thenApply(all -> all.stream().map(EpochEntry::getStartOffset).toList());
    }

    /** Empty if the broker does not tell them. Fails with RETRY if the server is not the master at present. */
    CompletionStage<Map<String, String>> settingsOfMaster(Broker broker) {
        String address = broker.address();
        return askPatiently(broker, RequestCode.GET_BROKER_CONFIG, null).thenApply(response -> {
            Map<String, String> settings = BrokerFactsCalls.configuration(response);
            String id = settings.getOrDefault("brokerId", "0");
            if (!id.equals("0")) {
                broker.sawSlaveAt(address);
                throw new GatewayException(Category.RETRY, broker + " has brokerId=" + id + " (expected: 0, a master)");
            }
            return settings;
        });
    }

    private static <T> Optional<T> bodyIfAny(RemotingCommand response, Class<T> type) {
        return AsyncRemotingClient.isSuccess(response) && response.getBody() != null
                ? Optional.of(RemotingSerializable.decode(response.getBody(), type))
                : Optional.empty();
    }

    private static Map<String, String> runtimeInfo(Broker broker, RemotingCommand response) {
        return AsyncRemotingClient.body("runtime info of " + broker, response, KVTable.class)
                .getTable();
    }

    /** Where the log ends on the master and on the slave that is furthest. Fails if the master does not answer. */
    public CompletionStage<CommitLogEnds> ends(Broker broker) {
        return connections
                .requireCheckedLog(broker, () -> copies(broker))
                .thenApply(all -> new CommitLogEnds(
                        all.master(),
                        all.slaves().values().stream().max(Long::compare).orElse(-1L)));
    }

    /**
     * The end offsets of a master's log, and of its copies.
     *
     * @param slaves by address, those that are connected and in sync
     * @param lacksSlave whether the master knows that a controller could elect a further slave, which is not connected
     * @param connected how many slaves follow the master, in sync or not
     */
    record Copies(long master, Map<String, Long> slaves, boolean lacksSlave, int connected) {}

    CompletionStage<Copies> copies(Broker broker) {
        // The capabilities stay unknown while an overloaded broker does not tell its settings.
        if (broker.logEndRequest == LogEndRequest.REPLICATION_STATUS
                || (broker.capabilities().tellsLogEnd() && broker.logEndRequest != LogEndRequest.COSTLY_RUNTIME_INFO)) {
            return replication(broker).thenApply(BrokerAdmin::copiesIn);
        }
        Map<String, Long> ofSlaves = new ConcurrentHashMap<>();
        List<CompletionStage<Long>> asked = broker.slaves().stream()
                .map(slave -> connections
                        .pulls
                        .call(slave.address(), RequestCode.GET_BROKER_RUNTIME_INFO, null)
                        .thenApply(response -> RuntimeInfo.logEnd(runtimeInfo(broker, response)))
                        .exceptionally(fault -> -1L)
                        .whenComplete((end, never) -> ofSlaves.put(slave.address(), end)))
                .toList();
        // The master is asked last, so a slave that is further has another log, as a former master does.
        return Stages.all(asked).thenCompose(done -> runtimeInfo(broker)).thenApply(figures -> {
            long ofMaster = RuntimeInfo.logEnd(figures);
            ofSlaves.values().removeIf(end -> end < 0 || end > ofMaster);
            return new Copies(ofMaster, ofSlaves, false, ofSlaves.size());
        });
    }

    /** A controller elects only slaves that are in sync. */
    private static Copies copiesIn(HARuntimeInfo status) {
        Map<String, Long> slaves = status.getHaConnectionInfo().stream()
                .filter(HAConnectionRuntimeInfo::isInSync)
                .collect(Collectors.toMap(
                        each -> String.valueOf(each.getAddr()), HAConnectionRuntimeInfo::getSlaveAckOffset, Math::min));
        return new Copies(
                status.getMasterCommitLogMaxOffset(),
                slaves,
                slaves.size() < status.getInSyncSlaveNums(),
                status.getHaConnectionInfo().size());
    }

    /** The offset up to which the master and all slaves in sync have the log; 0 while one of them is not connected. */
    public CompletionStage<Long> confirmedEnd(Broker broker) {
        return replication(broker).thenApply(BrokerAdmin::confirmedEndIn);
    }

    static long confirmedEndIn(HARuntimeInfo status) {
        Copies copies = copiesIn(status);
        return copies.lacksSlave() ? 0 : copies.slaves().values().stream().reduce(copies.master(), Math::min);
    }

    private CompletionStage<HARuntimeInfo> replication(Broker broker) {
        return connections
                .callMaster(connections.pulls, broker, RequestCode.GET_BROKER_HA_STATUS, null)
                .thenApply(response -> {
                    String what = "replication of " + broker;
                    if (!AsyncRemotingClient.isSuccess(response)) {
                        throw broker.refusals.add(RequestCode.GET_BROKER_HA_STATUS, "", what, response);
                    }
                    return AsyncRemotingClient.body(what, response, HARuntimeInfo.class);
                });
    }

    /** The end offsets of a commit log: of the master, and of the slave that is furthest, or -1 if none answers. */
    public record CommitLogEnds(long master, long slave) {}

    /** Whether no client may read a topic there, by the permission of the broker or of the topic. */
    public CompletionStage<Boolean> forbidsPulls(Broker broker, String topic) {
        CommandCustomHeader header = RequestHeaders.pull(topic, 0, 0, 1, 0);
        return connections
                .callMaster(connections.pulls, broker, RequestCode.PULL_MESSAGE, header)
                .thenApply(
                        response -> response.getCode() == ResponseCode.NO_PERMISSION && !AccessDenial.isIn(response));
    }

    public CompletionStage<Boolean> hasTopic(Broker broker, String topic) {
        return connections
                .callMaster(
                        connections.sends, broker, RequestCode.GET_TOPIC_STATS_INFO, RequestHeaders.topicStats(topic))
                .thenApply(response -> switch (response.getCode()) {
                    case ResponseCode.SUCCESS -> true;
                    case ResponseCode.TOPIC_NOT_EXIST -> false;
                    default ->
                        throw broker.refusals.add(
                                RequestCode.GET_TOPIC_STATS_INFO,
                                topic,
                                "statistics of " + topic + " on " + broker,
                                response);
                });
    }

    /**
     * Attributes of a topic, which never change.
     *
     * @param isKnown false if the gateway's user has no right to ask for the others
     * @param isForBatches {@code queue.type=BatchCQ}
     * @param isCompacted {@code cleanup.policy=COMPACTION}: keeps the last message of each key
     */
    record TopicType(boolean isKnown, boolean isForBatches, boolean isCompacted) {

        static final TopicType ORDINARY = new TopicType(true, false, false);
        static final TopicType UNKNOWN = new TopicType(false, false, false);

        static TopicType of(TopicConfig config) {
            return new TopicType(
                    true,
                    QueueTypeUtils.isBatchCq(Optional.of(config)),
                    CleanupPolicyUtils.isCompaction(Optional.of(config)));
        }
    }

    /** The type of a topic; empty if the broker does not have it. Only for brokers of RocketMQ 5. */
    CompletionStage<Optional<TopicType>> typeOf(Broker broker, String topic) {
        CommandCustomHeader header = RequestHeaders.topicConfig(topic);
        return connections
                .callMaster(connections.sends, broker, RequestCode.GET_TOPIC_CONFIG, header)
                .thenApply(response -> switch (response.getCode()) {
                    case ResponseCode.SUCCESS ->
                        Optional.of(TopicType.of(
                                RemotingSerializable.decode(response.getBody(), TopicConfigAndQueueMapping.class)));
                    case ResponseCode.TOPIC_NOT_EXIST -> Optional.empty();
                    default ->
                        throw AsyncRemotingClient.refusal("configuration of " + topic + " on " + broker, response);
                });
    }

    /** Creates a topic on a broker, or changes the number of its queues if it exists. */
    public CompletionStage<Void> createTopic(Broker broker, String topic, int queues) {
        return connections
                .callMaster(
                        connections.sends,
                        broker,
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        RequestHeaders.createTopic(topic, queues))
                .thenAccept(response ->
                        AsyncRemotingClient.requireSuccess("create topic " + topic + " on " + broker, response));
    }
}
