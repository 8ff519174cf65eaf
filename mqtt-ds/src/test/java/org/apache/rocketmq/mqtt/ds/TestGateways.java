// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.inspect.QueueInspector;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/**
 * Data servers of several gateway nodes on the broker of the test JVM. Connections, routes and metadata are in memory.
 */
final class TestGateways implements AutoCloseable {

    private final MemoryAccessStore access = new MemoryAccessStore();
    final Tenants tenants = Tenants.of(new AccessFeed(withoutNotices(access), Runnable::run, () -> 0));

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final Map<String, Gateway> gateways = new LinkedHashMap<>();
    private final UnaryOperator<TestSettings> changes;
    private Set<Feature> features = EnumSet.allOf(Feature.class);

    /** One gateway node. */
    final class Gateway implements AutoCloseable {
        final String name;
        final InMemoryRoutes routes = new InMemoryRoutes();
        final LaggingRoutes lag = new LaggingRoutes(routes);
        final CountingMeters meters = new CountingMeters();
        final InMemoryCluster.Member member;
        final DataServer server;
        private final Set<TopicFilter> subscribed = new HashSet<>();
        final ThreadScheduler scheduler;

        Gateway(String name, boolean canLag) {
            this.name = name;
            this.scheduler = new ThreadScheduler("scheduler-" + name);
            this.member = cluster.join(name, features);
            this.server = new DataServer(
                    changes.apply(new TestSettings(SharedRocketMq.get().namesrvAddr()))
                            .build(),
                    new DataServer.Metadata(
                            canLag ? lag : routes,
                            metadata,
                            new RetainedOrder(metadata, Host.system()),
                            new Gateways(member, member, member)),
                    scheduler,
                    new PauseDetector(),
                    Tracer.NONE,
                    meters);
        }

        /** Subscribes on this node after the other nodes have the route. */
        Subscriber subscribe(String filter) throws Exception {
            subscribed.add(new TopicFilter(filter));
            others().forEach(other -> other.routes.addElsewhere(new TopicFilter(filter), name));
            return Subscriber.to(filter, routes, server);
        }

        void unsubscribe(String filter) {
            subscribed.remove(new TopicFilter(filter));
            routes.remove(new TopicFilter(filter));
            others().forEach(other -> other.routes.removeElsewhere(new TopicFilter(filter), name));
        }

        /** Connects a client to this node. */
        Subscriber connect(String client) throws Exception {
            others().forEach(other -> other.routes.addPeerElsewhere(new ClientId(client), name));
            return Subscriber.ofDirectQueue(client, routes, server);
        }

        List<Gateway> others() {
            return gateways.values().stream().filter(other -> other != this).toList();
        }

        long events(String way) {
            return meters.count("mqtt_peer_events", "way", way);
        }

        long heardFromPeers() {
            return meters.count("mqtt_arrivals", "source", "peer");
        }

        @Override
        public void close() {
            gateways.remove(name);
            end();
        }

        private void end() {
            server.close();
            scheduler.close();
        }
    }

    TestGateways() {
        this(UnaryOperator.identity());
    }

    TestGateways(UnaryOperator<TestSettings> changes) {
        this.changes = changes;
    }

    /** The gateways that start from now on offer only these. */
    TestGateways with(Set<Feature> offered) {
        features = offered;
        return this;
    }

    /** The list of another gateway. These gateways learn of its changes only when they ask. */
    Tenants tenantsElsewhere() {
        return Tenants.of(access.newFeed());
    }

    private static AccessStore withoutNotices(AccessStore store) {
        return (AccessStore) Proxy.newProxyInstance(
                AccessStore.class.getClassLoader(),
                new Class<?>[] {AccessStore.class},
                (proxy, method, args) -> method.getName().equals("listen") ? null : method.invoke(store, args));
    }

    Gateway start(String name) {
        return start(new Gateway(name, false));
    }

    /** Starts a node that follows its {@link Gateway#lag}. */
    Gateway startWithLag(String name) {
        return start(new Gateway(name, true));
    }

    private Gateway start(Gateway gateway) {
        gateways.values()
                .forEach(other -> other.subscribed.forEach(filter -> gateway.routes.addElsewhere(filter, other.name)));
        gateways.put(gateway.name, gateway);
        gateway.server.serveTenants(tenants);
        gateway.server.start(Duration.ofSeconds(20));
        return gateway;
    }

    InMemoryCluster cluster() {
        return cluster;
    }

    InMemoryMetadata metadata() {
        return metadata;
    }

    /** The gateways of later tests would find the buckets at the shared broker, and read them. */
    private static void deleteBuckets(Gateway gateway) {
        Cluster brokers = ((QueueInspector) gateway.server.inspector()).cluster();
        Broker broker = brokers.brokers().iterator().next();
        List<String> names = IntStream.range(0, LmqNames.BUCKETS)
                .mapToObj(LmqNames::bucketAt)
                .toList();
        List<Long> ends = Host.system()
                .join(Stages.results(names.stream()
                        .map(name -> brokers.calls().endIfExists(QueueAddress.ofLightQueue(broker, name)))
                        .toList()));
        DefaultMQAdminExt admin = SdkClients.admin();
        assertThatNoException().isThrownBy(() -> {
            SdkClients.start(admin, SharedRocketMq.get().namesrvAddr());
            for (int i = 0; i < names.size(); i++) {
                if (ends.get(i) > 0) {
                    admin.deleteTopicInBroker(Set.of(broker.address()), names.get(i));
                }
            }
        });
        SdkClients.inBackground(admin::shutdown);
    }

    /** Closes all nodes at the same time, since each may wait for its brokers. */
    @Override
    public void close() {
        gateways.values().stream()
                .filter(each -> each.meters.count("mqtt_store_bucket_entries") > 0)
                .findFirst()
                .ifPresent(TestGateways::deleteBuckets);
        CompletableFuture<?>[] closing = gateways.values().stream()
                .map(each -> CompletableFuture.runAsync(each::end, Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(closing).join();
        gateways.clear();
    }
}
