// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.trial;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.Connector;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.topology.FirstTopicsKey;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RequestCode;

/** Asks the servers of a cluster for their {@link BrokerFacts}, over its own connections. Thread-safe. */
public final class ClusterInspection implements AutoCloseable {

    private final AsyncRemotingClient client;
    private final FirstTopicsKey firstTopics;

    public ClusterInspection(Host host, Network network, List<String> nameServers, ClusterAccess access) {
        client = new AsyncRemotingClient(host, network, nameServers, access.credentials(), address -> {});
        firstTopics = new FirstTopicsKey(new NameServerCalls(client), nameServers);
    }

    /** Throws a FATAL exception if a file for TLS cannot be used. Opens no connection. */
    public static void checkFiles(ClusterAccess access) {
        var _ = new Connector(access.credentials());
    }

    /** All masters and slaves that the name server lists, of all clusters. Fails if no name server answers. */
    public CompletionStage<List<BrokerFacts.Server>> servers() {
        return new NameServerCalls(client).members().thenApply(NameServerCalls.Members::all);
    }

    /** Fails with category RETRY if the server does not answer. */
    public CompletionStage<BrokerFacts> facts(BrokerFacts.Server server) {
        return new BrokerFactsCalls(client).ask(server);
    }

    /** The number of a server's light queues; empty if it does not tell. */
    public CompletionStage<Optional<Long>> lightQueueCount(BrokerFacts.Server server) {
        return new BrokerFactsCalls(client)
                .lightQueueCount(server.address())
                .thenApply(count -> count.map(BrokerFactsCalls.LightQueueCount::queues));
    }

    /** Whether a light queue of a server has ever had a message. */
    public CompletionStage<Boolean> hasEntries(BrokerFacts.Server server, String lightQueue) {
        return client.call(server.address(), RequestCode.GET_MAX_OFFSET, RequestHeaders.maxOffset(lightQueue, 0))
                .thenApply(response -> AsyncRemotingClient.isSuccess(response)
                        && Long.parseLong(response.getExtFields().getOrDefault("offset", "0")) > 0);
    }

    /** The topics of a cluster, except those that brokers create for themselves. Also asks for the route of one. */
    public CompletionStage<Set<String>> topics(String cluster, String routed) {
        NameServerCalls calls = new NameServerCalls(client);
        return calls.route(routed)
                .thenCompose(route -> calls.members())
                .thenCompose(members -> calls.topics(members, cluster)
                        .thenApply(all -> all.stream()
                                .filter(topic -> !members.ownTopics().contains(topic))
                                .collect(Collectors.toSet())));
    }

    /** See {@link FirstTopicsKey}. */
    public CompletionStage<Set<String>> firstTopics() {
        return firstTopics.read().thenApply(read -> firstTopics.topics());
    }

    public TrialCalls trials() {
        return new TrialCalls(client);
    }

    @Override
    public void close() {
        client.close();
    }
}
