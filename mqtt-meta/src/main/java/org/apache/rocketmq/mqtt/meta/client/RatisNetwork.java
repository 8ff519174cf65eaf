// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.member.GroupAdminClient;
import org.apache.rocketmq.mqtt.meta.member.RaftSetup;
import org.jspecify.annotations.Nullable;

/** Reaches members with the Raft library. Owns the thread {@code mqtt-meta-closer}, which closes failed connections. */
public final class RatisNetwork implements MemberNetwork {

    /** The time for a member to answer about its group. */
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);

    private final GrpcFactory factory;
    private final GroupResolver group;
    private final ExecutorService closer;
    private final Scheduler.@Nullable RepeatingTask tlsRefresh;

    private volatile Consumer<List<String>> members = addresses -> {};

    /** @param tls null for connections without TLS */
    public RatisNetwork(@Nullable TlsFiles tls, Scheduler scheduler, Host host) {
        TlsIdentity identity = tls == null ? null : TlsIdentity.of(tls);
        Parameters parameters = RaftSetup.tls(identity);
        this.closer = host.newPool("mqtt-meta-closer", 1, Integer.MAX_VALUE);
        this.group = new GroupResolver(
                new GroupAdminClient(parameters, ANSWER_PATIENCE, host), addresses -> members.accept(addresses), host);
        this.factory = new GrpcFactory(parameters);
        this.tlsRefresh = identity == null ? null : scheduler.every(identity.refreshMillis(), identity::refresh);
    }

    @Override
    public MemberLink connect(String address) {
        return new MemberConnection(address, group, factory, closer);
    }

    @Override
    public void onMembers(Consumer<List<String>> listener) {
        members = listener;
    }

    @Override
    public void check(List<String> addresses) {
        group.check(addresses);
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
        group.close();
        closer.shutdown();
    }
}
