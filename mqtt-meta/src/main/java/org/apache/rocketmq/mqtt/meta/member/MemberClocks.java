// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.jspecify.annotations.Nullable;

/** The way from a member to the clocks of the other voters. Owns the threads {@code mqtt-meta-clocks}. Any thread. */
final class MemberClocks implements ClockComparison.Members, AutoCloseable {

    private static final int THREADS = 8;

    private final PartitionAdminClient admin;
    private final ExecutorService askers;

    private volatile RaftServer.@Nullable Division division;

    MemberClocks(PartitionAdminClient admin, Host host) {
        this.admin = admin;
        this.askers = host.newPool("mqtt-meta-clocks", THREADS, THREADS);
    }

    void begin(RaftServer.Division own) {
        division = own;
    }

    /** Before it runs, the library lists the members with which the partition once began. */
    @Override
    public List<String> addresses() {
        RaftServer.Division own = division;
        return own == null || own.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING
                ? List.of()
                : RaftMembers.names(own.getRaftConf().getCurrentPeers());
    }

    @Override
    public CompletionStage<Answer> ask(String address, Query query) {
        RaftServer.Division own = Objects.requireNonNull(division);
        return Stages.start(
                () -> {
                    try {
                        return CompletableFuture.completedStage(
                                admin.query(address, own.getGroup().getGroupId(), query));
                    } catch (IOException e) {
                        return CompletableFuture.failedStage(e);
                    }
                },
                askers);
    }

    @Override
    public void close() {
        askers.shutdownNow();
    }
}
