// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.runtime.DaemonThreads;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.client.LeaderCall.Request;
import org.apache.rocketmq.mqtt.meta.client.MemberConnection.Lane;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.member.GroupAdminClient;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.apache.rocketmq.mqtt.meta.member.RaftMembers;
import org.apache.rocketmq.mqtt.meta.member.RaftSetup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to members in other processes. All requests go to the leader. An entry
 * may be sent twice, but the state applies it once. Owns the connections and the thread {@code mqtt-meta-closer}, which
 * closes failed ones.
 */
final class RemoteTransport implements Transport {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteTransport.class);

    /** The time for an answer that is not delayed on purpose. After that, the leader is checked again. */
    private static final long SLOW_MILLIS = 800;

    private static final long WRITE_MILLIS = 10_000;
    private static final long QUERY_MILLIS = 5_000;
    private static final long POLL_MILLIS = 4_000;

    /** Additional time for an answer to a barrier, beyond its own waiting time. */
    private static final long BARRIER_MILLIS = 250;

    /** The time for a member to answer about its group. */
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);

    private final @Nullable TlsIdentity identity;
    private final Scheduler scheduler;
    private final List<String> configured;
    private final Map<String, MemberConnection> connections = new ConcurrentSkipListMap<>();
    private final GrpcFactory factory;
    private final GroupResolver group;
    private final LeaderTracker leaderTracker;
    private final ExecutorService closer;
    private final List<Scheduler.RepeatingTask> repetitions = new ArrayList<>();

    private volatile List<Answer.Member> lastMembers = List.of();

    /** @param members addresses of some members, which name the others */
    RemoteTransport(List<String> members, @Nullable TlsFiles tls, Scheduler scheduler) {
        this.identity = tls == null ? null : TlsIdentity.of(tls);
        Parameters parameters = RaftSetup.tls(identity);
        this.scheduler = scheduler;
        this.configured = List.copyOf(members);
        this.closer = DaemonThreads.pool("mqtt-meta-closer", 1, Integer.MAX_VALUE);
        this.group = new GroupResolver(new GroupAdminClient(parameters, ANSWER_PATIENCE), this::addMembers);
        this.factory = new GrpcFactory(parameters);
        this.leaderTracker = new LeaderTracker(() -> List.copyOf(connections.values()), scheduler);
        members.forEach(address -> connections.put(address, connect(address)));
        repetitions.add(scheduler.every(MembershipAdmin.GATEWAY_REFRESH_MILLIS, this::askForMembers));
        if (identity != null) {
            repetitions.add(scheduler.every(identity.refreshMillis(), identity::refresh));
        }
    }

    private MemberConnection connect(String address) {
        return new MemberConnection(address, group, factory, closer);
    }

    private void askForMembers() {
        CompletionStage<Answer> unused = ask(new Query.Cluster()).whenComplete((answer, fault) -> {
            if (answer instanceof Answer.ClusterView view) {
                lastMembers = view.members();
                addMembers(view.members().stream()
                        .map(Answer.Member::address)
                        .filter(address -> address.contains(":"))
                        .toList());
            } else {
                lastMembers = List.of();
                LOG.debug("no answer about the members", fault);
            }
        });
    }

    /** Adds new members. Removed ones are kept, because they are few and may return. */
    private synchronized void addMembers(List<String> members) {
        for (String address : members) {
            if (!connections.containsKey(address)) {
                LOG.info("new metadata member={}", address);
                MemberConnection connection = connect(address);
                connections.put(address, connection);
                leaderTracker.added(connection);
            }
        }
    }

    @Override
    public String status() {
        return "members=" + connections.keySet() + (identity == null ? "" : " over TLS");
    }

    @Override
    public List<Answer.Member> members() {
        return lastMembers;
    }

    @Override
    public void check() {
        group.check(configured);
    }

    @Override
    public CompletionStage<Reply> write(byte[] entry) {
        return call(
                new Request(
                        Lane.STATE,
                        RaftClientRequest.writeRequestType(),
                        RaftMembers.message(entry),
                        SLOW_MILLIS,
                        WRITE_MILLIS),
                MetaCodec.REPLY::decode);
    }

    @Override
    public CompletionStage<Answer> ask(Query query) {
        return call(read(new MemberRequest.RunQuery(query), SLOW_MILLIS, QUERY_MILLIS), MetaCodec.ANSWER::decode);
    }

    @Override
    public CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
        MemberRequest request = new MemberRequest.PollRoutes(waitMillis, query);
        return call(read(request, waitMillis + SLOW_MILLIS, waitMillis + POLL_MILLIS), bytes ->
                (RouteDelta) MetaCodec.ANSWER.decode(bytes));
    }

    @Override
    public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
        long patience = waitMillis + BARRIER_MILLIS;
        return call(read(new MemberRequest.AwaitRoutes(waitMillis, revision), patience, patience), Codec.FLAG::decode);
    }

    private static Request read(MemberRequest request, long slowMillis, long patienceMillis) {
        Message message = RaftMembers.message(MemberRequest.CODEC.encode(request));
        Lane lane = request instanceof MemberRequest.RunQuery ? Lane.QUERIES : Lane.STATE;
        return new Request(lane, RaftClientRequest.readRequestType(), message, slowMillis, patienceMillis);
    }

    private <T> CompletionStage<T> call(Request request, Function<ByteBuffer, T> decoder) {
        return new LeaderCall<>(leaderTracker, scheduler, request, decoder).begin();
    }

    @Override
    public void close() {
        repetitions.forEach(Scheduler.RepeatingTask::stop);
        group.close();
        leaderTracker.close();
        connections.values().forEach(MemberConnection::close);
        closer.shutdown();
    }
}
