// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.member.MemberWatch;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient;
import org.apache.rocketmq.mqtt.meta.member.RaftSetup;
import org.jspecify.annotations.Nullable;

/**
 * Reaches members with the Raft library. Owns the thread {@code mqtt-meta-closer}, which closes failed connections, and
 * {@code mqtt-meta-names}, which follows the addresses of the members. Probes run on the given scheduler.
 */
public final class RatisNetwork implements MemberNetwork {

    /** The time for a member to answer about its partition. */
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);

    private final GrpcFactory factory;
    private final PartitionResolver partition;
    private final ExecutorService closer;
    private final ThreadScheduler names;
    private final Scheduler scheduler;
    private final Links links = new Links();
    private final Scheduler.@Nullable RepeatingTask tlsRefresh;

    private volatile Consumer<List<String>> members = addresses -> {};
    private volatile Scheduler.@Nullable RepeatingTask probing;

    /** An idle connection to a host that has moved would stall its next request until the time-out. */
    private static final class Links implements MemberWatch.Connections {
        final Map<String, MemberConnection> byAddress = new ConcurrentHashMap<>();

        @Override
        public Collection<String> members() {
            return Set.copyOf(byAddress.keySet());
        }

        @Override
        public void replace(String member) {
            Objects.requireNonNull(byAddress.get(member)).disconnect();
        }
    }

    /** @param tls null for connections without TLS */
    public RatisNetwork(@Nullable TlsFiles tls, Scheduler scheduler, Host host) {
        TlsIdentity identity = tls == null ? null : TlsIdentity.of(tls);
        Parameters parameters = RaftSetup.tls(identity);
        this.closer = host.newPool("mqtt-meta-closer", 1, Integer.MAX_VALUE);
        this.partition = new PartitionResolver(
                new PartitionAdminClient(parameters, ANSWER_PATIENCE, host),
                addresses -> members.accept(addresses),
                host);
        this.factory = new GrpcFactory(parameters);
        this.tlsRefresh = identity == null ? null : scheduler.every(identity.refreshMillis(), identity::refresh);
        this.scheduler = scheduler;
        this.names = host.newScheduler("mqtt-meta-names");
        new MemberWatch(links, HostName.Resolver.SYSTEM).start(names);
    }

    @Override
    public MemberLink connect(String address) {
        MemberConnection connection = new MemberConnection(address, partition, factory, closer);
        links.byAddress.put(address, connection);
        return connection;
    }

    @Override
    public void onMembers(Consumer<List<String>> listener) {
        members = listener;
    }

    @Override
    public void probeAs(String node) {
        MemberProbes probes = new MemberProbes(node, links.byAddress);
        probing = scheduler.every(MemberProbes.CHECK_MILLIS, () -> {
            if (partition.isKnown()) {
                probes.check();
            }
        });
    }

    @Override
    public void check(List<String> addresses) {
        partition.check(addresses);
    }

    @Override
    public boolean usesTls() {
        return tlsRefresh != null;
    }

    @Override
    public void close() {
        if (tlsRefresh != null) {
            tlsRefresh.stop();
        }
        Scheduler.RepeatingTask probes = probing;
        if (probes != null) {
            probes.stop();
        }
        names.close();
        partition.close();
        closer.shutdown();
    }
}
