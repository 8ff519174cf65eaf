// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.diagnosis.Diagnosis;
import org.apache.rocketmq.mqtt.api.diagnosis.EvidenceFinder;
import org.apache.rocketmq.mqtt.api.diagnosis.FormerStarts;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.AccessResource;
import org.apache.rocketmq.mqtt.api.resource.Backlog;
import org.apache.rocketmq.mqtt.api.resource.BanResource;
import org.apache.rocketmq.mqtt.api.resource.BrokerResource;
import org.apache.rocketmq.mqtt.api.resource.ClientList;
import org.apache.rocketmq.mqtt.api.resource.ClientOperations;
import org.apache.rocketmq.mqtt.api.resource.ClientResource;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.apache.rocketmq.mqtt.api.resource.DeadLetterResource;
import org.apache.rocketmq.mqtt.api.resource.DeliveryResource;
import org.apache.rocketmq.mqtt.api.resource.HistoryResource;
import org.apache.rocketmq.mqtt.api.resource.InflightReader;
import org.apache.rocketmq.mqtt.api.resource.MessageResource;
import org.apache.rocketmq.mqtt.api.resource.PositionResource;
import org.apache.rocketmq.mqtt.api.resource.PublishRateResource;
import org.apache.rocketmq.mqtt.api.resource.PublishResource;
import org.apache.rocketmq.mqtt.api.resource.Publisher;
import org.apache.rocketmq.mqtt.api.resource.RetainedResource;
import org.apache.rocketmq.mqtt.api.resource.SessionChanges;
import org.apache.rocketmq.mqtt.api.resource.SessionResource;
import org.apache.rocketmq.mqtt.api.resource.SubscriptionResource;
import org.apache.rocketmq.mqtt.api.resource.TraceResource;
import org.apache.rocketmq.mqtt.common.internal.PublishStore;

/** Creates all resources, some of which share their questions to other gateways. */
final class Resources {

    private Resources() {}

    static List<Route> routes(ApiPorts ports, Access access, GatewayCalls calls) {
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
