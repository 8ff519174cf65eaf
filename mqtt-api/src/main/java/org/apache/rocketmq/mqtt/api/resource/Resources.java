// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.ApiPorts;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.common.internal.PublishStore;

/** Creates all resources, some of which share their questions to other gateways. */
public final class Resources {

    private Resources() {}

    public static List<Route> routes(ApiPorts ports, Access access, GatewayCalls calls) {
        ClientOperations operations = new ClientOperations(calls, ports.clients(), ports.queues());
        Backlog backlog = new Backlog(ports.queues(), ports.storedQueues());
        List<Route> routes = new ArrayList<>(List.of(Contract.route()));
        routes.addAll(new ClusterResource(ports, calls).routes());
        routes.addAll(new BrokerResource(ports.forgetBroker(), calls).routes());
        routes.addAll(new ClientList(ports.directory(), operations).routes());
        ClientResource clients = new ClientResource(
                ports.directory(),
                operations,
                new SessionChanges(calls, ports.clients()),
                backlog,
                new InflightReader(ports.queues()));
        routes.addAll(clients.routes());
        routes.addAll(new PositionResource(clients, ports.history().moves()).routes());
        ApiPorts.Messages messages = ports.messages();
        routes.addAll(new DeadLetterResource(clients, ports.storedQueues(), messages.redelivery()).routes());
        Publisher publisher = new Publisher(
                PublishStore.forBackends(messages.store(), messages.retained()),
                messages.archive(),
                messages.authorizer());
        routes.addAll(new PublishResource(publisher, messages.directTopic()).routes());
        routes.addAll(new RetainedResource(messages.retained(), messages.archive()).routes());
        routes.addAll(new SubscriptionResource(calls, messages.routes(), ports.queues()).routes());
        MessageResource stored = new MessageResource(messages.archive(), messages.routes(), operations);
        routes.addAll(stored.routes());
        new FormerStarts(ports.history()).serve(calls);
        EvidenceFinder evidence =
                new EvidenceFinder(ports.history(), ports.traces().omissions(), calls);
        routes.addAll(
                new DeliveryResource(stored, clients, new Diagnosis(ports.queues(), ports.storedQueues(), evidence))
                        .routes());
        routes.addAll(new BanResource(access.bans(), ports.clients(), calls).routes());
        routes.addAll(new AccessResource(access.tokens(), access.audit(), calls).routes());
        routes.addAll(new PublishRateResource(ports.clients(), calls).routes());
        routes.addAll(new HistoryResource(ports.history(), calls).routes());
        routes.addAll(new TraceResource(ports.traces(), calls).routes());
        routes.addAll(SessionResource.routes());
        return Contract.withParameters(routes);
    }
}
