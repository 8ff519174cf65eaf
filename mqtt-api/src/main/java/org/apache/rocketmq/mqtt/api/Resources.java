// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.chart.ChartRecorder;
import org.apache.rocketmq.mqtt.api.cluster.AccessBarrier;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.diagnosis.Diagnosis;
import org.apache.rocketmq.mqtt.api.diagnosis.EvidenceFinder;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.TypedLogins;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.access.AccessResource;
import org.apache.rocketmq.mqtt.api.resource.access.AuditResource;
import org.apache.rocketmq.mqtt.api.resource.access.BanResource;
import org.apache.rocketmq.mqtt.api.resource.access.KnownPersons;
import org.apache.rocketmq.mqtt.api.resource.access.OperatorResource;
import org.apache.rocketmq.mqtt.api.resource.access.QuotaResource;
import org.apache.rocketmq.mqtt.api.resource.access.RulePreviews;
import org.apache.rocketmq.mqtt.api.resource.access.RuleResource;
import org.apache.rocketmq.mqtt.api.resource.access.SetupResource;
import org.apache.rocketmq.mqtt.api.resource.access.SignInResource;
import org.apache.rocketmq.mqtt.api.resource.access.StoredRuleResource;
import org.apache.rocketmq.mqtt.api.resource.access.TenantResource;
import org.apache.rocketmq.mqtt.api.resource.access.UserResource;
import org.apache.rocketmq.mqtt.api.resource.clients.AbsentBacklogResource;
import org.apache.rocketmq.mqtt.api.resource.clients.Backlog;
import org.apache.rocketmq.mqtt.api.resource.clients.BacklogRanking;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientList;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientSubscriptionResource;
import org.apache.rocketmq.mqtt.api.resource.clients.DiagnosisResource;
import org.apache.rocketmq.mqtt.api.resource.clients.GroupResource;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups;
import org.apache.rocketmq.mqtt.api.resource.clients.HistoryResource;
import org.apache.rocketmq.mqtt.api.resource.clients.InflightReader;
import org.apache.rocketmq.mqtt.api.resource.clients.PositionResource;
import org.apache.rocketmq.mqtt.api.resource.clients.PublishRateResource;
import org.apache.rocketmq.mqtt.api.resource.clients.QueueResource;
import org.apache.rocketmq.mqtt.api.resource.clients.Queues;
import org.apache.rocketmq.mqtt.api.resource.clients.RefusalResource;
import org.apache.rocketmq.mqtt.api.resource.clients.SessionChanges;
import org.apache.rocketmq.mqtt.api.resource.clients.SessionResource;
import org.apache.rocketmq.mqtt.api.resource.clients.SubscriptionResource;
import org.apache.rocketmq.mqtt.api.resource.clients.SubscriptionSearch;
import org.apache.rocketmq.mqtt.api.resource.clients.Texts;
import org.apache.rocketmq.mqtt.api.resource.clients.TraceResource;
import org.apache.rocketmq.mqtt.api.resource.forwards.ForwardResource;
import org.apache.rocketmq.mqtt.api.resource.messages.AnswerTopics;
import org.apache.rocketmq.mqtt.api.resource.messages.BoundedSearch;
import org.apache.rocketmq.mqtt.api.resource.messages.DeadLetterResource;
import org.apache.rocketmq.mqtt.api.resource.messages.DelayedResource;
import org.apache.rocketmq.mqtt.api.resource.messages.DeliveryResource;
import org.apache.rocketmq.mqtt.api.resource.messages.FlowResource;
import org.apache.rocketmq.mqtt.api.resource.messages.MessageList;
import org.apache.rocketmq.mqtt.api.resource.messages.MessageResource;
import org.apache.rocketmq.mqtt.api.resource.messages.OpenTopicResource;
import org.apache.rocketmq.mqtt.api.resource.messages.PublishResource;
import org.apache.rocketmq.mqtt.api.resource.messages.PublishWaits;
import org.apache.rocketmq.mqtt.api.resource.messages.Publisher;
import org.apache.rocketmq.mqtt.api.resource.messages.ReadChecks;
import org.apache.rocketmq.mqtt.api.resource.messages.ReceiptResource;
import org.apache.rocketmq.mqtt.api.resource.messages.ReplayResource;
import org.apache.rocketmq.mqtt.api.resource.messages.RetainedResource;
import org.apache.rocketmq.mqtt.api.resource.messages.TopicResource;
import org.apache.rocketmq.mqtt.api.resource.system.BrokerResource;
import org.apache.rocketmq.mqtt.api.resource.system.ChartResource;
import org.apache.rocketmq.mqtt.api.resource.system.FrontResource;
import org.apache.rocketmq.mqtt.api.resource.system.SystemResource;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.api.subscription.Waits;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;

/** Creates all resources, some of which share their questions to other gateways. */
final class Resources {

    private final ApiPorts ports;
    private final GatewayCalls calls;
    private final Host host;
    private final Texts texts;
    private final List<Route> routes = new ArrayList<>(List.of(Contract.route()));
    private final ClientOperations operations;
    private final EvidenceFinder evidence;
    private final PublishChecks checks;
    private final Groups groups;
    private final ClientResource clients;

    Resources(ApiPorts ports, GatewayCalls calls) {
        this.ports = ports;
        this.calls = calls;
        host = calls.host();
        texts = new Texts(host);
        Backlog backlog = new Backlog(
                ports.queues(), ports.storedQueues(), ports.devices().ports().backlogs(), host);
        operations =
                new ClientOperations(calls, ports.clients(), ports.insight().subscriptions(), backlog);
        evidence = new EvidenceFinder(ports.history(), ports.traces().omissions(), calls);
        checks = new PublishChecks(
                ports.messages().authorizer(), ports.messages().topicLimits(), host);

        groups = new Groups(ports.directory(), backlog, ports.insight().subscriptions(), operations, calls);
        clients = new ClientResource(
                ports.directory(),
                operations,
                new SessionChanges(calls, ports.clients(), evidence::sessionDeleted),
                backlog,
                new InflightReader(ports.queues()),
                groups);
    }

    /** To be called once. */
    List<Route> routes(Access access, People people, ChartRecorder charts, FileDifferences files, FrontWatch fronts) {
        addCluster(charts, files, fronts);
        addClients();
        addMessages(ports.messages());
        addDevices(ports.devices());
        addAccess(access);
        addPeople(people, access.audit());
        if (ports.messages().checksReading()) {
            routes.replaceAll(new ReadChecks(ports.messages().authorizer())::around);
        }
        return Contract.withParameters(routes);
    }

    private void addCluster(ChartRecorder charts, FileDifferences files, FrontWatch fronts) {
        routes.addAll(new ClusterResource(ports, calls, files, fronts).routes());
        routes.addAll(new FrontResource(fronts).routes());
        routes.addAll(new SystemResource(ports.insight().system(), charts, calls).routes());
        routes.addAll(new ChartResource(charts, calls).routes());
        routes.addAll(new BrokerResource(ports.forgetBroker(), calls).routes());
        routes.addAll(new OpenTopicResource(ports.insight().system(), calls).routes());
    }

    private void addClients() {
        PositionResource positions =
                new PositionResource(clients, ports.history().moves(), host);
        RefusalResource refusals = new RefusalResource(ports.insight().refusals(), calls);
        HistoryResource history =
                new HistoryResource(ports.history(), ports.traces().omissions(), refusals, calls);
        BacklogRanking ranking = new BacklogRanking(ports.directory(), operations, clients.backlog());
        routes.addAll(new ClientList(ports.directory(), operations, ranking).routes());
        routes.addAll(new AbsentBacklogResource(ranking).routes());
        routes.addAll(new SubscriptionSearch(ports.directory(), ports.insight().subscriptions(), calls).routes());
        routes.addAll(clients.routes());
        routes.addAll(positions.routes());
        routes.addAll(refusals.routes());
        routes.addAll(history.routes());
        routes.addAll(
                new DiagnosisResource(clients, history, groups, ports.messages().search(), texts).routes());
        routes.addAll(new GroupResource(groups, clients, positions, texts).routes());
        routes.addAll(new PublishRateResource(ports.clients(), calls).routes());
        routes.addAll(new TraceResource(ports.traces(), calls).routes());
    }

    private void addMessages(ApiPorts.Messages messages) {
        ApiPorts.Insight insight = ports.insight();
        Publisher publisher = new Publisher(
                PublishStore.forBackends(
                        messages.store(), messages.retained(), ports.devices().ports(), host),
                messages.archive(),
                insight.topics(),
                ports.devices().delayed(),
                host);
        PublishWaits waits = new PublishWaits(
                publisher,
                checks,
                new Waits(messages.routes(), ports.queues(), host),
                new AnswerTopics(ports.devices().forwards().bookmarks(), host),
                ports.devices().publishedReceipts());
        TopicResource topics = new TopicResource(
                insight.topics(), insight.subscriptions(), messages.retained().store(), calls);
        MessageResource stored = new MessageResource(
                messages.archive(),
                messages.routes(),
                operations,
                groups,
                ports.devices().delayed(),
                host);
        routes.addAll(new PublishResource(
                        publisher,
                        checks,
                        waits,
                        messages.directTopic(),
                        ports.devices().takeRates(),
                        host)
                .routes());
        routes.addAll(new RetainedResource(messages.retained().store(), messages.archive(), checks, host).routes());
        routes.addAll(new SubscriptionResource(calls, messages.routes(), ports.queues()).routes());
        routes.addAll(new DeadLetterResource(clients, ports.storedQueues(), messages.redelivery(), host).routes());
        routes.addAll(topics.routes());
        routes.addAll(new FlowResource(insight.topics(), calls).routes());
        routes.addAll(stored.routes());
        routes.addAll(new MessageList(new BoundedSearch(messages.search()), clients, topics, ports.queues()).routes());
        routes.addAll(new DeliveryResource(
                        stored,
                        clients,
                        messages.search(),
                        new Diagnosis(
                                ports.queues(),
                                ports.storedQueues(),
                                evidence,
                                ports.devices().ports().backlogs(),
                                host))
                .routes());
    }

    private void addDevices(ApiPorts.Devices devices) {
        routes.addAll(new DelayedResource(devices.delayed(), checks).routes());
        routes.addAll(new ReceiptResource(devices.receipts(), devices.publishedReceipts()).routes());
        routes.addAll(new ReplayResource(devices.ports().replays(), calls).routes());
        routes.addAll(new ClientSubscriptionResource(clients, checks, devices.subscriptions(), calls).routes());
        routes.addAll(new QueueResource(
                        new Queues(ports.directory(), clients.backlog(), groups), devices.namedQueues(), checks)
                .routes());
        routes.addAll(new ForwardResource(
                        devices.forwards(),
                        devices.forwarding(),
                        clients,
                        checks,
                        devices.ports().tenants(),
                        calls,
                        devices.meters())
                .routes());
    }

    private void addAccess(Access access) {
        AccessSource source = ports.insight().access();
        AccessStore store = access.tokens().feed().store();
        AccessBarrier barrier = new AccessBarrier(access.tokens().feed(), calls);
        Tenants tenants = ports.devices().ports().tenants();
        TypedLogins logins = new TypedLogins(tenants);
        routes.addAll(new BanResource(access.bans(), ports.directory(), ports.clients(), logins, calls).routes());
        routes.addAll(new AccessResource(access.tokens(), barrier, calls).routes());
        routes.addAll(new AuditResource(access.audit(), tenants, calls).routes());
        routes.addAll(new UserResource(source, store, barrier, tenants, calls).routes());
        routes.addAll(
                new StoredRuleResource(source, store, barrier, new RulePreviews(ports.clients(), calls), logins, calls)
                        .routes());
        routes.addAll(new RuleResource(
                        source, checks, new KnownPersons(operations, ports.clients(), ports.history(), calls), calls)
                .routes());
        routes.addAll(new QuotaResource(ports.devices().ports().quotas(), logins).routes());
        routes.addAll(new SetupResource(source, calls).routes());
        routes.addAll(new TenantResource(
                        ports.devices().ports().tenants(),
                        ports.devices().ports().quotas(),
                        source,
                        access.tokens().feed(),
                        barrier,
                        calls)
                .routes());
    }

    private void addPeople(People people, AuditLog audit) {
        routes.addAll(SessionResource.routes(people.operators()));
        routes.addAll(new SignInResource(people, audit).routes());
        routes.addAll(new OperatorResource(people).routes());
    }
}
