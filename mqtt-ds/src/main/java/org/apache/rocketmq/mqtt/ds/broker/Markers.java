// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/**
 * Finds out how far a master has indexed its log where no request tells that. It stores one byte, a marker, in a light
 * queue of its own, and reads it. Any thread; the owner of the log checks has the state, one entry for each broker.
 */
public final class Markers {

    /** Also the topic of the markers: during a {@linkplain QueueRebuildCheck rebuild} they would harm any other. */
    static final String QUEUE = "%LMQ%mqtt-gateway-rebuild";

    private static final byte[] BODY = {0};
    private static final String REFUSAL = " refuses a marker: ";

    /** The pull is not held, because a broker can miss the message that it indexes while it begins to hold one. */
    private static final Backoff PAUSES = new Backoff(2, 100);

    private final BrokerConnections connections;
    private final String queue;
    private final Map<Broker, OfBroker> brokers = new HashMap<>();

    Markers(BrokerConnections connections, String queue) {
        this.queue = queue;
        this.connections = connections;
    }

    /**
     * The commit-log offset of a marker that was stored after this call, and can be read. Callers share markers. Fails with
     * RETRY if the master refuses it, or does not show it in time.
     */
    public CompletionStage<Long> storeAndRead(Broker broker) {
        return Stages.start(() -> brokers.computeIfAbsent(broker, OfBroker::new).next(), connections.owner);
    }

    /**
     * A log position before which all queues of a broker have their messages. A broker that refuses a marker, for example
     * because it is read-only, gets no other messages either.
     */
    public CompletionStage<Long> indexedEnd(Broker broker) {
        return storeAndRead(broker)
                .thenApply(broker::positionOf)
                .exceptionallyCompose(fault -> isRefusal(fault)
                        ? CompletableFuture.completedStage(Long.MAX_VALUE)
                        : CompletableFuture.failedStage(fault));
    }

    /** Whether the master has refused to store a marker, for example with a full disk. */
    public static boolean isRefusal(Throwable fault) {
        return GatewayException.plainText(fault).contains(REFUSAL);
    }

    /** Stores a marker with content for its readers. Fails with RETRY. */
    public CompletionStage<Void> store(Broker broker, byte[] body) {
        return store(broker.address(), body).thenAccept(stored -> {
            if (!isStored(stored)) {
                throw new GatewayException(Category.RETRY, broker + REFUSAL + stored.getRemark());
            }
        });
    }

    CompletionStage<RemotingCommand> store(String master) {
        return store(master, BODY);
    }

    private CompletionStage<RemotingCommand> store(String master, byte[] body) {
        Map<String, String> properties = RequestHeaders.trialProperties(connections.keys.next());
        return connections.sends.call(
                master,
                RequestCode.SEND_MESSAGE_V2,
                RequestHeaders.send(queue, 0, 1, properties, connections.host.millis()),
                body,
                BrokerCalls.HELD_PULL_GRACE_MILLIS); // a master may wait five seconds for its slaves
    }

    static boolean isStored(RemotingCommand response) {
        return SendResult.of(response.getCode(), response.getRemark()).stored() == IsStored.YES;
    }

    static long queueOffsetOf(RemotingCommand stored) {
        return Long.parseLong(stored.getExtFields().get("queueOffset"));
    }

    static long commitLogOffsetOf(RemotingCommand stored) {
        return SendCalls.commitLogOffsetOf(
                Objects.requireNonNull(stored.getExtFields().get("msgId")));
    }

    private CompletionStage<Long> storeAndReadAt(String master) {
        return store(master).thenCompose(stored -> {
            if (!isStored(stored)) {
                throw new GatewayException(
                        Category.RETRY,
                        master
                                + (stored.getCode() == ResponseCode.SYSTEM_BUSY
                                        ? " is too busy for a marker: "
                                        : REFUSAL)
                                + stored.getRemark());
            }
            long deadline =
                    connections.host.nanos() + TimeUnit.MILLISECONDS.toNanos(AsyncRemotingClient.TIMEOUT_MILLIS);
            return Retry.on(connections.pulls.loop(), PAUSES)
                    .until(deadline, connections.host::nanos)
                    .run(failures -> read(master, queueOffsetOf(stored), commitLogOffsetOf(stored)));
        });
    }

    /** A broker can forget a pull that it holds, so it is asked again at the end of the time. */
    CompletionStage<RemotingCommand> await(String master, long queueOffset, int most, long holdMillis) {
        return connections
                .host
                .within(Duration.ofMillis(holdMillis), pull(master, queueOffset, most, holdMillis))
                .exceptionallyCompose(fault -> Stages.causeOf(fault) instanceof TimeoutException
                        ? pull(master, queueOffset, most, 0)
                        : CompletableFuture.failedStage(fault));
    }

    private CompletionStage<RemotingCommand> pull(String master, long queueOffset, int most, long holdMillis) {
        return connections.pulls.call(
                master,
                RequestCode.PULL_MESSAGE,
                RequestHeaders.pull(queue, 0, queueOffset, most, holdMillis),
                null,
                holdMillis == 0 ? AsyncRemotingClient.TIMEOUT_MILLIS : holdMillis + BrokerCalls.HELD_PULL_GRACE_MILLIS);
    }

    private CompletionStage<Long> read(String master, long queueOffset, long commitLogOffset) {
        return pull(master, queueOffset, 1, 0).thenApply(response -> {
            if (!AsyncRemotingClient.isSuccess(response)
                    || EncodedMessages.in(response.getBody()).stream()
                            .noneMatch(marker -> marker.getCommitLogOffset() == commitLogOffset)) {
                throw new GatewayException(Category.RETRY, master + " has not indexed a marker");
            }
            return commitLogOffset;
        });
    }

    private final class OfBroker {

        private final Broker broker;
        private final SharedRequest<Long> request = new SharedRequest<>(this::run);

        OfBroker(Broker broker) {
            this.broker = broker;
        }

        CompletionStage<Long> next() {
            return request.send();
        }

        private CompletionStage<Long> run() {
            return Stages.invoke(() -> storeAndReadAt(broker.address()))
                    .whenCompleteAsync((offset, fault) -> {}, connections.owner);
        }
    }
}
