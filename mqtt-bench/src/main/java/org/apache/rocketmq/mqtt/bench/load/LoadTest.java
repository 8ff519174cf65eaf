// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * Clients at a fixed rate, or at the rate that a fixed number of messages in flight reaches.
 *
 * @param name latency, fanout, fanin, throughput, or raw, which is latency or throughput with the RocketMQ SDK
 */
public record LoadTest(String name) implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        if (name.equals("raw")) {
            try (RocketMqClients rocketMq = new RocketMqClients(options, options.number("subs") > 0);
                    LoadClients clients = rocketMq.open()) {
                run(options, clients, figures, report);
            }
        } else {
            int window = name.equals("throughput") ? options.number("inflight") : LoadClients.UNLIMITED;
            boolean persistent = options.has("persistent") && options.on("persistent");
            boolean isFleet =
                    persistent || (options.has("name") && !options.get("name").isEmpty());
            String fleet = isFleet ? options.fleetName() : "";
            Topology topology =
                    topology(options, isFleet ? options.get("first") + "/" + fleet : options.topicPrefix(name));
            try (MqttServers servers = options.servers();
                    LoadClients clients = new LoadClients(
                                    persistent ? topology.persistent() : topology,
                                    new LoadClients.Settings(options.number("size"), !persistent, false, fleet),
                                    LoadClients.factory(servers, window))
                            .open()) {
                if (isFleet) {
                    clients.createQueues(options.number("new-queues"));
                }
                run(options, clients, figures, report);
            }
        }
    }

    private Topology topology(Options options, String prefix) {
        int qos = options.number("qos");
        if (name.equals("fanout")) {
            int subscribers = options.number("subs");
            return Topology.fanOut(
                    prefix, options.number("pubs"), subscribers, options.on("wildcard"), qos, options.subscribeQos());
        }
        if (name.equals("throughput")) {
            int pairs = options.number("pairs");
            if (options.number("topics") > 1) {
                return Topology.ofSeveralTopics(
                        prefix,
                        pairs,
                        options.number("topics"),
                        options.number("subs"),
                        options.on("wildcard"),
                        qos,
                        options.subscribeQos());
            }
            int subscribers = pairs * options.number("subs");
            return Topology.of(prefix, pairs, pairs, subscribers, false, qos, options.subscribeQos());
        }
        if (name.equals("fanin")) {
            int publishers = options.number("pubs");
            int subscribers = options.number("subs");
            return Topology.of(prefix, publishers, publishers, subscribers, true, qos, options.subscribeQos());
        }
        return Topology.pairs(prefix, options.number("pairs"), qos, options.subscribeQos());
    }

    private boolean isClosedLoop(Options options) {
        return name.equals("throughput") || (name.equals("raw") && options.number("inflight") > 0);
    }

    private void run(Options options, LoadClients clients, ServerFigures figures, Report report) throws Exception {
        TimedLoad load = new TimedLoad(options, clients, figures, report);
        if (isClosedLoop(options)) {
            load.within(DeliveryWindow.of(options, clients, name.equals("throughput") ? options.number("topics") : 1));
        } else {
            load.atRate(1);
        }
        clients.describe(report);
    }
}
