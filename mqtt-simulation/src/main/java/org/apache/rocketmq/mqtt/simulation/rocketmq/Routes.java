// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;

/** What a name server knows: see RocketMQ's {@code RouteInfoManager}. It keeps its encoded answers until something changes. */
final class Routes {
    private final Map<String, Registration> servers = new TreeMap<>(); // by address
    private final Map<String, Map<String, QueueData>> topics = new TreeMap<>(); // and then by broker
    private final Map<String, byte[]> answers = new HashMap<>();

    record Registration(
            String broker, long id, String address, int epoch, int permission, Map<String, Integer> topics) {
        boolean competesWith(Registration other) {
            return broker.equals(other.broker) && id == other.id;
        }
    }

    boolean has(Registration server) {
        Registration known = servers.get(server.address());
        return known != null && (server.id() == MixAll.MASTER_ID ? known.equals(server) : known.id() == server.id());
    }

    void add(Registration server) {
        if (servers.values().stream().anyMatch(other -> other.competesWith(server) && other.epoch() > server.epoch())) {
            return;
        }
        answers.clear();
        servers.values().removeIf(server::competesWith);
        servers.put(server.address(), server);
        if (server.id() == MixAll.MASTER_ID) {
            server.topics().forEach((topic, count) -> {
                QueueData queues = new QueueData();
                queues.setBrokerName(server.broker());
                queues.setReadQueueNums(count);
                queues.setWriteQueueNums(count);
                queues.setPerm(server.permission());
                topics.computeIfAbsent(topic, first -> new TreeMap<>()).put(server.broker(), queues);
            });
        }
    }

    void remove(String address) {
        answers.clear();
        Registration removed = servers.remove(address);
        if (removed != null && broker(removed.broker()).getBrokerAddrs().isEmpty()) {
            topics.values().forEach(brokers -> brokers.remove(removed.broker()));
            topics.values().removeIf(Map::isEmpty);
        }
    }

    void handle(Request request) {
        switch (request.code()) {
            case RequestCode.GET_BROKER_CLUSTER_INFO -> answer(request, "cluster", this::cluster);
            case RequestCode.GET_TOPICS_BY_CLUSTER, RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER ->
                answer(request, "topics", this::topicList);
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> {
                String topic = request.text("topic");
                Map<String, QueueData> queues = topics.get(topic);
                if (queues == null) {
                    request.refuseTopic(topic);
                } else {
                    answer(request, "route " + topic, () -> route(queues));
                }
            }
            case RequestCode.DELETE_TOPIC_IN_NAMESRV -> {
                answers.clear();
                topics.remove(request.text("topic"));
                request.succeed();
            }
            default -> request.refuseAsUnknown();
        }
    }

    private void answer(Request request, String key, Supplier<RemotingSerializable> body) {
        request.succeed(answers.computeIfAbsent(key, missing -> body.get().encode()));
    }

    private ClusterInfo cluster() {
        Map<String, BrokerData> brokers = new TreeMap<>();
        servers.values().forEach(server -> brokers.computeIfAbsent(server.broker(), this::broker));
        ClusterInfo info = new ClusterInfo();
        info.setBrokerAddrTable(brokers);
        info.setClusterAddrTable(brokers.isEmpty() ? Map.of() : Map.of(RocketMq.CLUSTER, brokers.keySet()));
        return info;
    }

    private TopicList topicList() {
        TopicList list = new TopicList();
        list.setTopicList(topics.keySet());
        return list;
    }

    private TopicRouteData route(Map<String, QueueData> queues) {
        TopicRouteData route = new TopicRouteData();
        route.setQueueDatas(List.copyOf(queues.values()));
        route.setBrokerDatas(queues.keySet().stream().map(this::broker).toList());
        return route;
    }

    private BrokerData broker(String name) {
        BrokerData broker = new BrokerData(RocketMq.CLUSTER, name, new HashMap<>());
        servers.values().stream()
                .filter(server -> server.broker().equals(name))
                .forEach(server -> broker.getBrokerAddrs().put(server.id(), server.address()));
        return broker;
    }
}
