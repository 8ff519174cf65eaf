// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.LeaderCall.Request;
import org.apache.rocketmq.mqtt.meta.client.MemberLink.Kind;
import org.apache.rocketmq.mqtt.meta.client.lease.MemberFormats;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.member.MemberFeatures;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.apache.rocketmq.mqtt.meta.member.Replica;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to members in other processes. All requests go to the leader. An entry
 * may be sent twice, but the state applies it once. Owns the network and its links.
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

    private final Host host;
    private final MemberNetwork network;
    private final Scheduler scheduler;
    private final List<String> configured;
    private final Map<String, MemberLink> connections = new ConcurrentSkipListMap<>();

    private final LeaderTracker leaderTracker;
    private final Scheduler.RepeatingTask refresh;

    private volatile List<Answer.Member> lastMembers = List.of();

    /** @param members addresses of some members, which name the others */
    RemoteTransport(MemberNetwork network, List<String> members, String node, Scheduler scheduler, Host host) {
        this.host = host;
        this.network = network;
        this.scheduler = scheduler;
        this.configured = List.copyOf(members);
        this.leaderTracker = new LeaderTracker(() -> List.copyOf(connections.values()), scheduler);
        members.forEach(address -> connections.put(address, network.connect(address)));
        network.onMembers(this::addMembers);
        network.probeAs(node);
        this.refresh = scheduler.every(MembershipAdmin.GATEWAY_REFRESH_MILLIS, this::askForMembers);
    }

    private void askForMembers() {
        CompletionStage<List<String>> _ = ask(Replica.MEMBERS)
                .thenApply(this::learnMembers)
                .whenComplete((addresses, fault) -> {
                    if (fault != null) {
                        lastMembers = List.of();
                        LOG.debug("no answer about the members", fault);
                    }
                });
    }

    /** Returns the addresses in an answer to {@link Replica#MEMBERS}, each of which then has a connection. */
    private List<String> learnMembers(Answer answer) {
        List<Answer.Member> members = ((Answer.ClusterView) answer).members();
        List<String> addresses = members.stream()
                .map(Answer.Member::address)
                .filter(address -> address.contains(":"))
                .toList();
        lastMembers = members;
        addMembers(addresses);
        return addresses;
    }

    /**
     * A member that has just lost the lead still answers queries, but lists only itself and the leader. An old third
     * member would then be missed. So the list counts only if its member has led in one term before and after it.
     */
    private CompletionStage<List<String>> findAllMembers(@Nullable MemberLink doubted) {
        return leaderTracker
                .leaderExcept(doubted)
                .thenCompose(leader -> termOf(leader)
                        .thenCompose(before -> askAlone(leader, Replica.MEMBERS)
                                .thenCompose(list -> termOf(leader)
                                        .thenApply(after ->
                                                after.equals(before) ? Optional.of(list) : Optional.<Answer>empty())))
                        .exceptionally(fault -> {
                            LOG.debug("member={} does not list the members as their leader", leader, fault);
                            return Optional.empty();
                        })
                        .thenCompose(list -> list.isPresent()
                                ? CompletableFuture.completedStage(learnMembers(list.get()))
                                : findAllMembers(leader)));
    }

    /** Fails unless the member leads. */
    private static CompletionStage<Long> termOf(MemberLink member) {
        return member.send(Kind.LEADER_CHECK, MemberRequest.CODEC.encode(new MemberRequest.ConfirmLeader()))
                .thenApply(Codec.I64::decode);
    }

    private static CompletionStage<Answer> askAlone(MemberLink member, Query query) {
        return member.send(Kind.LEADER_CHECK, MemberRequest.CODEC.encode(new MemberRequest.RunQuery(query)))
                .thenApply(MetaCodec.ANSWER::decode);
    }

    @Override
    public CompletionStage<MemberFormats> formats() {
        return findAllMembers(null).thenCompose(addresses -> {
            Map<String, Integer> formats = new ConcurrentHashMap<>();
            return Stages.all(addresses.stream()
                            .map(address -> formatOf(address)
                                    .thenAccept(known -> known.ifPresent(format -> formats.put(address, format))))
                            .toList())
                    .thenApply(all -> new MemberFormats(
                            formats,
                            addresses.stream()
                                    .filter(address -> !formats.containsKey(address))
                                    .toList()));
        });
    }

    @Override
    public Optional<ClockComparison.Members> clocks() {
        return Optional.of(new ClockComparison.Members() {
            @Override
            public List<String> addresses() {
                return List.copyOf(connections.keySet());
            }

            @Override
            public CompletionStage<Answer> ask(String address, Query query) {
                return askAlone(Objects.requireNonNull(connections.get(address)), query);
            }
        });
    }

    /** Empty if the member does not answer in time. */
    private CompletionStage<OptionalInt> formatOf(String address) {
        CompletableFuture<OptionalInt> format = new CompletableFuture<>();
        scheduler.after(QUERY_MILLIS, () -> format.complete(OptionalInt.empty()));
        CompletionStage<?> _ = askAlone(Objects.requireNonNull(connections.get(address)), MemberFeatures.QUERY)
                .thenApply(MemberFeatures::formatIn)
                .whenComplete((known, fault) -> {
                    LOG.debug("member={} format={}", address, known, fault);
                    format.complete(fault == null ? OptionalInt.of(known) : OptionalInt.empty());
                });
        return format;
    }

    /** Adds new members. Removed ones are kept, because they are few and may return. */
    private synchronized void addMembers(List<String> members) {
        for (String address : members) {
            if (!connections.containsKey(address)) {
                LOG.info("new metadata member={}", address);
                MemberLink connection = network.connect(address);
                connections.put(address, connection);
                leaderTracker.added(connection);
            }
        }
    }

    @Override
    public String status() {
        return "members=" + connections.keySet() + (network.usesTls() ? " over TLS" : "");
    }

    @Override
    public List<Answer.Member> members() {
        return lastMembers;
    }

    @Override
    public void check() {
        network.check(configured);
    }

    @Override
    public CompletionStage<Reply> write(byte[] entry) {
        return call(new Request(Kind.ENTRY, entry, SLOW_MILLIS, WRITE_MILLIS), MetaCodec.REPLY::decode);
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
        Kind kind = request instanceof MemberRequest.RunQuery ? Kind.QUERY : Kind.ROUTES;
        return new Request(kind, MemberRequest.CODEC.encode(request), slowMillis, patienceMillis);
    }

    private <T> CompletionStage<T> call(Request request, Function<ByteBuffer, T> decoder) {
        return new LeaderCall<>(leaderTracker, scheduler, request, decoder, host).begin();
    }

    @Override
    public void close() {
        refresh.stop();
        leaderTracker.close();
        connections.values().forEach(MemberLink::close);
        network.close();
    }
}
