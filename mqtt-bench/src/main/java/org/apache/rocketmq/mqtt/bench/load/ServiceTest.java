// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** A backend service sends commands with the RocketMQ SDK: to devices with persistent sessions, or to a push consumer. */
public final class ServiceTest implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        try (MqttServers servers = options.servers();
                ServiceTopic topic = new ServiceTopic(options)) {
            topic.startProducer();
            LoadClients.Factory devices = options.get("to").equals("consumer")
                    ? topic.startConsumer()
                    : LoadClients.factory(servers, LoadClients.UNLIMITED);
            measure(options, devices, topic::send, figures, report);
        }
    }

    static void measure(
            Options options, LoadClients.Factory devices, ServiceSender.Send send, ServerFigures figures, Report report)
            throws IOException {
        String fleet = options.fleetName();
        Topology topology = topology(options, fleet);
        // The order is judged below, so that a run with --any-order has its figures.
        DeliveryChecker checker = new DeliveryChecker((qos, from, to) -> true, true);
        try (LoadClients clients = new LoadClients(
                        topology,
                        new LoadClients.Settings(options.number("size"), true, false, fleet),
                        devices,
                        (index, node, id, clean, events) -> new ServiceSender(send, events),
                        checker)
                .open()) {
            clients.createQueues(options.number("new-queues"));
            TimedLoad load = new TimedLoad(options, clients, figures, report);
            int inFlight = options.number("inflight");
            if (inFlight > 0) {
                int senders = topology.publishers();
                load.within(new DeliveryWindow(clients, senders, 1, inFlight, options.number("devices") / senders));
            } else {
                load.atRate(options.number("in-a-row"));
            }
            clients.describe(report);
            report.put("order", "sent", clients.published());
            report.put("order", "out_of_order", checker.reordered());
            if (!options.on("any-order") && !options.get("to").equals("consumer")) {
                report.faultIf(checker.reordered(), "commands delivered after a later one");
            }
        }
    }

    /** One thread sends all commands of a device. The device also has its subscription if they name its client id. */
    private static Topology topology(Options options, String fleet) {
        String first = options.get("first");
        int devices = options.number("devices");
        int senders = Math.min(devices, options.number("senders"));
        Topology own = Topology.of(first + "/" + fleet, devices, senders, devices, false, 1, 1)
                .persistent();
        return options.get("to").equals("p2p")
                ? own.renamed(device -> first + "/p2p/" + LoadClients.subscriberId(fleet, device))
                : own;
    }
}
