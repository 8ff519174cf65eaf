// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.health.Streak;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.mqtt.ds.internal.UniqueKeys;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to brokers and updates the state of a {@link Broker} from the result. After an outage, responses are
 * only used once the broker reported the end of its log, since log positions depend on that. Thread-safe.
 */
final class BrokerConnections {
    private static final long PING_MILLIS = 2_000;

    /** For sends, and for requests that must not overtake them. */
    final AsyncRemotingClient sends;

    final AsyncRemotingClient pulls;

    /** The thread that owns the checks of logs and indexes. Their answers arrive on it. */
    final Executor owner;

    final Host host;
    final UniqueKeys keys;
    private final Function<Broker, CompletionStage<?>> askForLogEnd;
    final UnavailableBrokers unavailable;
    private final Meters.Counter slaveReads;

    /** @param askForLogEnd asks a broker for the end of its commit log; never fails */
    BrokerConnections(
            AsyncRemotingClient sends,
            AsyncRemotingClient pulls,
            Function<Broker, CompletionStage<?>> askForLogEnd,
            UnavailableBrokers unavailable,
            Meters meters) {
        this.sends = sends;
        this.pulls = pulls;
        this.owner = pulls::execute;
        this.host = sends.host();
        this.keys = new UniqueKeys(host);
        this.askForLogEnd = askForLogEnd;
        this.unavailable = unavailable;
        this.slaveReads = meters.counter("mqtt_slave_reads");
    }

    /** Calls the master. Leaves the broker out if there is no connection, or it answers nothing for some seconds. */
    CompletionStage<RemotingCommand> callMaster(
            AsyncRemotingClient client, Broker broker, int code, @Nullable CommandCustomHeader header) {
        return callMaster(client, broker, code, header, AsyncRemotingClient.TIMEOUT_MILLIS);
    }

    private CompletionStage<RemotingCommand> callMaster(
            AsyncRemotingClient client,
            Broker broker,
            int code,
            @Nullable CommandCustomHeader header,
            long timeoutMillis) {
        String master = broker.address();
        return client.call(master, code, header, null, timeoutMillis).whenComplete((response, fault) -> {
            if (!master.equals(broker.address())) {
                return; // says nothing about the new master
            }
            Streak timeouts = broker.symptoms.timeouts();
            if (fault == null) {
                timeouts.end();
                broker.refusals.answered(code, RequestHeaders.topicOf(header), response);
            } else if (AsyncRemotingClient.isDisconnected(fault)) {
                unavailable.failed(broker, fault);
            } else if (timeoutMillis <= AsyncRemotingClient.TIMEOUT_MILLIS) { // healthy brokers can lose a held pull
                long now = broker.host().nanos();
                timeouts.add(now);
                if (timeouts.isLong(now)) {
                    unavailable.failed(broker, fault);
                }
            }
        });
    }

    /** Sends to the master. A new broker first reports the end of its log, which separates old messages from new. */
    CompletionStage<RemotingCommand> send(
            Broker broker, int code, CommandCustomHeader header, byte[] body, long timeoutMillis) {
        if (broker.hasFirstMark()) {
            return sends.call(broker.address(), code, header, body, timeoutMillis);
        }
        return askForLogEnd.apply(broker).thenCompose(asked -> {
            if (!broker.hasFirstMark()) {
                throw AsyncRemotingClient.notSent(
                        broker + " does not say where its commit log ends, nothing is stored there");
            }
            return sends.call(broker.address(), code, header, body, timeoutMillis);
        });
    }

    /** Fails as not sent after a check of the log. The sender tries again, since its permit may have ended by then. */
    <T> CompletionStage<T> hold(Broker broker, String reason) {
        return askForLogEnd.apply(broker).thenApply(asked -> {
            throw AsyncRemotingClient.notSent(broker + " " + reason);
        });
    }

    /**
     * Completes with a response of the master once its log is checked. Fails with RETRY if that is not possible, or if
     * a log generation has begun since the request: the offsets in the response may then be those of either log.
     */
    <T> CompletionStage<T> requireCheckedLog(Broker broker, Supplier<CompletionStage<T>> request) {
        // Before the request: another thread can change both at any time.
        String master = broker.address();
        long generation = broker.logGeneration();
        return checkLog(broker, master, request.get(), false).thenApply(value -> {
            requireGeneration(broker, generation);
            if (broker.isSuspect()) {
                throw new GatewayException(Category.RETRY, broker + " does not say where its commit log ends");
            }
            return value;
        });
    }

    /**
     * Completes with a response of the master after trying to check its log, if that is necessary. Fails with RETRY if
     * another server has become the master since the request: the former one may still write a log of its own.
     *
     * @param master its address before the request was sent
     * @param confirmsRole whether a master with a controller is asked for its role even without a doubt
     */
    <T> CompletionStage<T> checkLog(Broker broker, String master, CompletionStage<T> answer, boolean confirmsRole) {
        return answer.whenComplete((value, fault) -> {
                    if (!master.equals(broker.address())) {
                        return;
                    }
                    if (fault != null && AsyncRemotingClient.timedOut(fault)) {
                        broker.doubts.wasSilent();
                    } else if (fault != null && !GatewayException.of(fault).isRemoteRefusal()) {
                        broker.wasAway();
                    }
                })
                .thenCompose(value -> checkIfInDoubt(broker, confirmsRole).thenApply(checked -> {
                    if (!master.equals(broker.address())) {
                        throw new GatewayException(
                                Category.RETRY, broker + ": the answer is from its former master " + master);
                    }
                    return value;
                }));
    }

    private static void requireGeneration(Broker broker, long generation) {
        if (broker.logGeneration() != generation) {
            throw new GatewayException(Category.RETRY, broker + ": the answer may be from a former log");
        }
    }

    /**
     * A controller can replace a master that is silent. When that server continues, it confirms and shows messages for
     * a moment, and then deletes them. So its answers count only if it is still the master afterwards, until its slaves have shown that they follow it.
     */
    private CompletionStage<?> checkIfInDoubt(Broker broker, boolean confirmsRole) {
        if (!broker.hasController() || !(confirmsRole || broker.doubts.mayBeReplaced())) {
            // If a busy broker refuses this check, a send that it has stored must not be repeated.
            return broker.isSuspect() || broker.isEpochOverdue()
                    ? askForLogEnd.apply(broker)
                    : CompletableFuture.completedStage(null);
        }
        long answeredNanos = host.nanos();
        return askForLogEnd.apply(broker).thenRun(() -> {
            if (broker.mayHaveOtherLog() || broker.logEndSince(answeredNanos) == StartPoint.UNKNOWN) {
                throw new GatewayException(Category.RETRY, broker + ": the answer may be from a former master");
            }
        });
    }

    CompletionStage<RemotingCommand> read(Replica server, Broker broker, int code, CommandCustomHeader header) {
        return read(server, broker, code, header, AsyncRemotingClient.TIMEOUT_MILLIS);
    }

    /** Callers conclude nothing from messages that a slave lacks, and {@linkplain #requireKnownLog check} those it has. */
    CompletionStage<RemotingCommand> read(
            Replica server, Broker broker, int code, CommandCustomHeader header, long timeoutMillis) {
        if (server.isMaster()) {
            return requireCheckedLog(broker, () -> callMaster(pulls, broker, code, header, timeoutMillis));
        }
        slaveReads.increment();
        long generation = broker.logGeneration();
        return pulls.call(server.address(), code, header, null, timeoutMillis).whenComplete((response, fault) -> {
            if (fault != null) {
                broker.slaveFailed(server.id());
            } else {
                broker.refusalsOfSlaves.answered(code, RequestHeaders.topicOf(header), response);
                requireGeneration(broker, generation);
            }
        });
    }

    /** Whether the messages that a server shows need {@link #requireKnownLog}. */
    static boolean mayShowOtherLog(Broker broker, Replica server) {
        return !server.isMaster() || broker.hasController();
    }

    /**
     * Fails with RETRY unless a message that a server has just shown is from the known log. Servers change their roles
     * before the name server lists that, and the messages of another master have no log position until it is checked.
     */
    CompletionStage<Void> requireKnownLog(Broker broker, Replica server, MessageExt message) {
        long generation = broker.logGeneration();
        if (broker.positionOf(message.getCommitLogOffset()) < broker.startOfGeneration()) {
            return CompletableFuture.completedStage(null);
        }
        boolean isOwn =
                message.getStoreHost() != null && message.getStoreHost().equals(pulls.resolved(server.address()));
        CompletionStage<?> check = server.isMaster()
                ? checkIfCopied(broker, isOwn)
                : requireCopy(
                        broker,
                        server,
                        message,
                        isOwn || isOfNextMaster(broker, server, message) || mayBeLost(broker.logState(), message));
        return check.thenRun(() -> requireGeneration(broker, generation));
    }

    /** Until a slave follows a master that has restarted, it shows lost messages at the offsets of new ones. */
    private static boolean mayBeLost(CommitLogState log, MessageExt message) {
        return log.generation() > 0 && message.getStoreTimestamp() < log.term().bootMillis();
    }

    /** The new master writes at the offsets of lost messages. The former one shows these as its slave, and so do the others. */
    private static boolean isOfNextMaster(Broker broker, Replica slave, MessageExt message) {
        String known = broker.checkedAddress();
        String author =
                message.getStoreHost() instanceof InetSocketAddress host ? NetUtil.toSocketAddressString(host) : "";
        return slave.address().equals(known)
                || (known != null
                        && !author.equals(known)
                        && broker.slaves().stream()
                                .anyMatch(each -> each.address().equals(author)));
    }

    /** A master that a controller has replaced keeps its connections, and answers with copies from the new one. */
    private CompletionStage<?> checkIfCopied(Broker broker, boolean isOwn) {
        return isOwn ? CompletableFuture.completedStage(null) : checkIfInDoubt(broker, true);
    }

    /**
     * A slave may follow a master that has restarted, unless that is down or without doubt. Such a master writes beyond the
     * mark, or at the offsets of lost messages after the mark was set.
     */
    private CompletionStage<?> requireCopy(Broker broker, Replica slave, MessageExt message, boolean isOfOtherMaster) {
        boolean isRemoved = broker.isRemoved(); // then no other log is left
        CompletionStage<Boolean> isCopy;
        if (broker.positionOf(message.getCommitLogOffset()) < broker.mark()
                && (isRemoved
                        || message.getStoreTimestamp() <= broker.logState().markedMillis())) {
            isCopy = CompletableFuture.completedStage(!isOfOtherMaster || isRemoved);
        } else if (isOfOtherMaster || broker.hasController()) {
            isCopy = CompletableFuture.completedStage(false);
        } else if (broker.hasMaster()) {
            isCopy = CompletableFuture.completedStage(broker.answers() && !broker.isSuspect());
        } else {
            isCopy = ping(broker.address()).handle((answer, fault) -> fault != null);
        }
        return isCopy.thenAccept(is -> {
            if (!is) {
                throw new GatewayException(
                        Category.RETRY, broker + ": slave " + slave.id() + " may have messages of another master");
            }
        });
    }

    /** The exception for an error response that the caller cannot handle. It is shown to operators. */
    static GatewayException refusal(
            Broker broker, Replica server, int code, String topic, String what, RemotingCommand response) {
        return (server.isMaster() ? broker.refusals : broker.refusalsOfSlaves).add(code, topic, what, response);
    }

    /**
     * Leaves the broker out if there is no connection. Pings without an answer end one: see {@code DeadConnectionDetector}. An answer
     * changes nothing, because a broker that is stuck still answers pings.
     */
    void pingMaster(Broker broker) {
        String master = broker.address();
        CompletionStage<?> _ = ping(master).whenComplete((answer, fault) -> {
            if (fault != null && AsyncRemotingClient.isDisconnected(fault) && master.equals(broker.address())) {
                unavailable.failed(broker, fault);
            }
        });
    }

    /** Completes if a server answers a request that costs it next to nothing, with any code. */
    CompletionStage<?> ping(String address) {
        return ping(address, PING_MILLIS);
    }

    CompletionStage<?> ping(String address, long timeoutMillis) {
        CommandCustomHeader header = RequestHeaders.maxOffset(TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC, 0);
        return pulls.call(address, RequestCode.GET_MAX_OFFSET, header, null, timeoutMillis);
    }
}
