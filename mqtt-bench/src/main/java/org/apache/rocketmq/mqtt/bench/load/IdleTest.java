// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Topology.Filter;
import org.apache.rocketmq.mqtt.bench.load.Topology.Subscriber;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * The cost of connected devices that get no message, while one pair of other clients exchanges a few. The figures of
 * the server leave out the time in which the devices connect.
 */
public record IdleTest() implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        try (MqttServers servers = options.servers();
                LoadClients clients = LoadClients.open(
                        options, topology(options), LoadClients.factory(servers, LoadClients.UNLIMITED))) {
            send(clients, options, "warmup");
            long before = clients.published();
            Timings.Phase measured = clients.timings().begin(System.nanoTime());
            figures.begin();
            send(clients, options, "seconds");
            figures.end(report, clients.published() - before);
            clients.awaitDelivered(options.number("drain"), report);
            measured.describe(report);
            clients.describe(report);
        }
    }

    private static Topology topology(Options options) {
        String prefix = options.topicPrefix("idle");
        Topology pair = Topology.pairs(prefix, 1, options.number("qos"), options.subscribeQos());
        List<Subscriber> subscribers = new ArrayList<>(pair.subscribers());
        boolean clean = options.get("session").equals("clean");
        for (int i = 0; i < options.number("n"); i++) {
            Filter own = new Filter(prefix + "/" + i + "/cmd", options.subscribeQos(), List.of());
            subscribers.add(new Subscriber(clean, List.of(own)));
        }
        return new Topology(pair.topics(), subscribers);
    }

    private static void send(LoadClients clients, Options options, String time) {
        long start = System.nanoTime();
        long end = start + options.nanos(time);
        Pacer.run(options.number("rate"), start, end, clients::send);
        Pacer.parkUntil(end);
    }
}
