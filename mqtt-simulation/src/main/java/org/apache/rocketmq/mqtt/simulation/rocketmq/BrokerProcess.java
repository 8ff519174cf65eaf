// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;

/** One run of a master or slave. It passes requests to its parts, which all work on the loop of the process. */
final class BrokerProcess {
    final BrokerGroup group;
    final BrokerSetup setup;
    final Server server;
    final SimProcess process;
    final RandomGenerator random;
    final Index index;
    final Pulls pulls;
    final SendQueue sends;
    final Status status;

    private final Queries queries;
    private @Nullable MasterRole master;
    private @Nullable SlaveRole slave;
    private int epoch;
    private int seconds;

    BrokerProcess(BrokerGroup group, Server server) {
        this.group = group;
        this.setup = group.setup();
        this.server = server;
        this.process = server.machine.newProcess(server.machine.name());
        this.random = process.world().random("rocketmq " + server.address);
        this.index = new Index(this);
        this.pulls = new Pulls(this);
        this.sends = new SendQueue(this);
        this.status = new Status(this);
        this.queries = new Queries(this);
    }

    void start() {
        RemotingHandler.listen(group.cluster.network, process, Server.PORT, this::handle);
        after(upToMicros(100_000), this::everySecond);
    }

    /** Takes the role of an election, unless it knows a later one. */
    void assume(int newEpoch, boolean asMaster) {
        if (newEpoch <= epoch) {
            return;
        }
        epoch = newEpoch;
        slave = null;
        master = asMaster ? new MasterRole(this) : null;
        if (asMaster) {
            server.log.beginEpoch(epoch);
            group.reportDestroyed(this);
        }
        process.world()
                .note(server.machine.name() + (asMaster ? " is master" : " is slave") + " in epoch " + epoch + " at "
                        + server.log.end());
    }

    void handle(Request request) {
        switch (request.code()) {
            case RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE -> sends.add(request);
            case RequestCode.SEND_REPLY_MESSAGE_V2 -> new Sends(this).reply(request);
            case RequestCode.PULL_MESSAGE -> pulls.pull(request);
            case RequestCode.GET_MAX_OFFSET -> queries.maxOffset(request);
            case RequestCode.QUERY_CONSUME_QUEUE -> queries.entries(request);
            case RequestCode.SEARCH_OFFSET_BY_TIMESTAMP -> queries.offsetByTime(request);
            case RequestCode.VIEW_MESSAGE_BY_ID -> queries.messageAt(request);
            case RequestCode.QUERY_MESSAGE -> queries.withKey(request);
            case RequestCode.GET_TOPIC_STATS_INFO -> queries.topicStats(request);
            case RequestCode.GET_CONSUME_STATS -> queries.consumeStats(request);
            case RequestCode.GET_BROKER_CONFIG -> request.succeed(status.configuration());
            case RequestCode.GET_BROKER_RUNTIME_INFO -> request.succeed(status.runtimeInfo());
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> {
                group.topics.put(request.text("topic"), (int) request.number("writeQueueNums"));
                request.succeed();
                register();
            }
            case RequestCode.DELETE_TOPIC_IN_BROKER -> {
                group.topics.remove(request.text("topic"));
                request.succeed();
            }
            default -> handleSinceV5(request);
        }
    }

    private void handleSinceV5(Request request) {
        if (!setup.isV5()) {
            request.refuseAsUnknown();
            return;
        }
        switch (request.code()) {
            case RequestCode.RECALL_MESSAGE -> sends.add(request);
            case RequestCode.GET_TOPIC_CONFIG -> queries.topicConfig(request);
            case RequestCode.GET_BROKER_HA_STATUS -> request.succeed(status.replication());
            case RequestCode.GET_BROKER_EPOCH_CACHE -> status.epochs(request);
            case RequestCode.GET_BROKER_LITE_INFO -> request.succeed(status.lightQueues());
            default -> request.refuseAsUnknown();
        }
    }

    private void everySecond() {
        seconds++;
        if (master != null) {
            master.everySecond();
        } else {
            findMaster();
        }
        if (seconds % 5 == 0) {
            pulls.checkHeld();
        }
        flush(seconds % 5 == 0);
        group.cluster.after(Duration.ofMillis(500), () -> flush(false));
        if (seconds % 30 == 10) {
            register();
        }
        after(TimeUnit.SECONDS.toNanos(1), this::everySecond);
    }

    /** RocketMQ leaves less than four pages for up to ten seconds. */
    private void flush(boolean isThorough) {
        if (isThorough || server.log.unflushedBytes() >= 4 * 4_096) {
            server.log.flush();
        }
    }

    private void findMaster() {
        BrokerProcess other = group.roles.master().running();
        MasterRole term = other == null ? null : other.master;
        if (other != null && term != null && (slave == null || !slave.master.equals(term))) {
            slave = new SlaveRole(this, other, term);
            slave.connect();
        }
    }

    void register() {
        after(group.remaining(BrokerFault.LATE_REGISTRATION), () -> group.cluster.nameServer.register(this));
    }

    Routes.Registration registration() {
        return new Routes.Registration(
                group.name(), id(), server.address, epoch, group.permission(), new TreeMap<>(group.topics));
    }

    /** How many messages the index may have. */
    int confirmed() {
        return master != null ? master.confirmed() : slave != null ? slave.confirmed() : 0;
    }

    @Nullable
    MasterRole asMaster() {
        return master;
    }

    @Nullable
    SlaveRole asSlave() {
        return slave;
    }

    boolean isMaster() {
        return master != null;
    }

    long id() {
        return isMaster() ? MixAll.MASTER_ID : server.slaveId;
    }

    int epoch() {
        return epoch;
    }

    int invalidParameter() {
        return setup.isV5() ? ResponseCode.INVALID_PARAMETER : ResponseCode.SYSTEM_ERROR;
    }

    long nanos() {
        return process.world().nanos();
    }

    /** A random time in nanoseconds. */
    long upToMicros(long micros) {
        return random.nextLong(TimeUnit.MICROSECONDS.toNanos(micros));
    }

    void after(long nanos, Runnable task) {
        var _ = process.loop().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    void send(SimProcess to, Runnable onArrival) {
        group.cluster.network.send(process, to, onArrival);
    }
}
