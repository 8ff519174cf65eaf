// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts.Server;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.apache.rocketmq.remoting.protocol.header.GetTopicsByClusterRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.namesrv.GetKVConfigRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.namesrv.GetRouteInfoRequestHeader;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;

/** Requests to a name server. */
public record NameServerCalls(AsyncRemotingClient client) {

    private static final long TIMEOUT_MILLIS = AsyncRemotingClient.TIMEOUT_MILLIS;

    /** Brokers by cluster, addresses by broker and id (0: master), and topics that brokers create for themselves. */
    public record Members(
            Map<String, Set<String>> clusters, Map<String, Map<Long, String>> servers, Set<String> ownTopics) {

        /** All servers, ordered by cluster, broker and id. */
        public List<Server> all() {
            return clusters.entrySet().stream()
                    .flatMap(cluster -> cluster.getValue().stream().flatMap(broker -> of(cluster.getKey(), broker)))
                    .sorted(Comparator.comparing(Server::cluster)
                            .thenComparing(Server::broker)
                            .thenComparingLong(Server::id))
                    .toList();
        }

        private Stream<Server> of(String cluster, String broker) {
            return servers.getOrDefault(broker, Map.of()).entrySet().stream()
                    .map(each -> new Server(cluster, broker, each.getKey(), each.getValue()));
        }
    }

    public CompletionStage<Members> members() {
        return client.callNameServer(RequestCode.GET_BROKER_CLUSTER_INFO, null, TIMEOUT_MILLIS)
                .thenApply(response -> {
                    if (response.getCode() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                        throw new GatewayException(
                                Category.FATAL,
                                "the server does not know the brokers: it is a RocketMQ proxy or a broker"
                                        + " (expected: NAMESRV_ADDR names name servers)");
                    }
                    return members(AsyncRemotingClient.body("cluster", response, ClusterInfo.class));
                });
    }

    private static Members members(ClusterInfo info) {
        Map<String, Set<String>> clusters = new HashMap<>();
        Map<String, Map<Long, String>> servers = new HashMap<>();
        info.getBrokerAddrTable().forEach((name, data) -> {
            clusters.computeIfAbsent(data.getCluster(), each -> new HashSet<>()).add(name);
            servers.put(name, new TreeMap<>(data.getBrokerAddrs()));
        });
        Set<String> ownTopics = new HashSet<>(servers.keySet());
        info.getClusterAddrTable().keySet().forEach(name -> {
            ownTopics.add(name);
            ownTopics.add(name + "_" + MixAll.REPLY_TOPIC_POSTFIX);
        });
        return new Members(clusters, servers, ownTopics);
    }

    /** A value of {@code mqadmin updateKvConfig} at one name server; empty if that one lacks the key. */
    CompletionStage<Optional<String>> value(String nameServer, String namespace, String key) {
        GetKVConfigRequestHeader header = new GetKVConfigRequestHeader();
        header.setNamespace(namespace);
        header.setKey(key);
        return client.call(nameServer, RequestCode.GET_KV_CONFIG, header)
                .thenApply(response -> switch (response.getCode()) {
                    case ResponseCode.SUCCESS ->
                        Optional.of(
                                response.getExtFields() == null
                                        ? ""
                                        : response.getExtFields().getOrDefault("value", ""));
                    case ResponseCode.QUERY_NOT_FOUND, ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> Optional.empty();
                    default ->
                        throw new GatewayException(
                                Category.RETRY,
                                "key " + key + ": code " + response.getCode() + ", " + response.getRemark());
                });
    }

    /** The brokers and queues of a topic; empty if the topic does not exist. */
    public CompletionStage<Optional<TopicRouteData>> route(String topic) {
        GetRouteInfoRequestHeader header = new GetRouteInfoRequestHeader();
        header.setTopic(topic);
        return client.callNameServer(RequestCode.GET_ROUTEINFO_BY_TOPIC, header, TIMEOUT_MILLIS)
                .thenApply(response -> response.getCode() == ResponseCode.TOPIC_NOT_EXIST
                        ? Optional.empty()
                        : Optional.of(AsyncRemotingClient.body("route of " + topic, response, TopicRouteData.class)));
    }

    /**
     * The topics of a cluster, including system topics. RocketMQ 5 logs a warning for each request for the topics of all
     * clusters, so that request is used only if the name server has {@code enableTopicList=false}.
     *
     * @param members a recent answer: a name server logs an error if it is asked for a cluster that it does not know
     */
    public CompletionStage<Set<String>> topics(Members members, String cluster) {
        if (!members.clusters().containsKey(cluster)) {
            return CompletableFuture.completedStage(Set.of());
        }
        GetTopicsByClusterRequestHeader header = new GetTopicsByClusterRequestHeader();
        header.setCluster(cluster);
        return client.callNameServer(RequestCode.GET_TOPICS_BY_CLUSTER, header, TIMEOUT_MILLIS)
                .thenCompose(response -> response.getCode() == ResponseCode.SYSTEM_ERROR
                        ? client.callNameServer(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, null, TIMEOUT_MILLIS)
                        : CompletableFuture.completedStage(response))
                .thenApply(response -> AsyncRemotingClient.body("topics", response, TopicList.class)
                        .getTopicList());
    }
}
