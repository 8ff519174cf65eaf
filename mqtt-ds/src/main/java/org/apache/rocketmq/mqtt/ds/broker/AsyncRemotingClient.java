// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import com.google.common.util.concurrent.MoreExecutors;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.remoting.ChannelEventListener;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.exception.RemotingSendRequestException;
import org.apache.rocketmq.remoting.exception.RemotingTimeoutException;
import org.apache.rocketmq.remoting.exception.RemotingTooMuchRequestException;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to name servers and brokers, over one connection to each, in the order of the calls. Responses
 * complete on the connection's thread, which callers must not block. Sends and pulls use two clients, so that a backlog
 * of one does not delay the other.
 */
final class AsyncRemotingClient implements AutoCloseable {

    static {
        // Without the version, a name server treats the requests as those of a client of version 3.0.
        System.setProperty(RemotingCommand.REMOTING_VERSION_KEY, Integer.toString(MQVersion.CURRENT_VERSION));
    }

    /** Limit of concurrent requests, including held pulls. Higher than the number of queues that a node reads. */
    private static final int MAX_CONCURRENT = 2_000_000;

    /** Requests that follow each other without a pause are written with one system call. */
    private static final int MOST_WRITTEN_TOGETHER = 64;

    /** Time-out of requests that a server answers at once. */
    static final long TIMEOUT_MILLIS = 3_000;

    /** Time-out of {@link #callPatiently}. */
    private static final long PATIENCE_MILLIS = 120_000;

    /** An open request of {@link #callPatiently} counts as a time-out for the {@link DeadConnectionDetector} so often. */
    private static final long OVERDUE_MILLIS = 5_000;

    private static final Executor WHEN_OVERDUE =
            CompletableFuture.delayedExecutor(OVERDUE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    /** Grace period after the time-out of a request; then it fails even if RocketMQ's client never completes it. */
    private static final long LOST_CALL_MILLIS = 5_000;

    /** The name server, in messages and as key: RocketMQ's client selects one of them. */
    private static final String NAME_SERVER = "the name server";

    private static final Logger LOG = LoggerFactory.getLogger(AsyncRemotingClient.class);

    private final NettyRemotingClient client;
    private final List<String> nameServers;
    private final Consumer<String> closed;
    private final LostRequests lost = new LostRequests();
    private final DeadConnectionDetector deadConnections = new DeadConnectionDetector();
    private final AccessDenial accessDenial = new AccessDenial(new LogThrottle(System::nanoTime));
    private volatile boolean isClosed;

    /** @param closed gets a server's address when its connection was closed or is given up, perhaps more than once */
    AsyncRemotingClient(List<String> nameServers, ClusterAccess access, Consumer<String> closed) {
        this.nameServers = List.copyOf(nameServers);
        this.closed = closed;
        NettyClientConfig config = new NettyClientConfig();
        config.setClientAsyncSemaphoreValue(MAX_CONCURRENT);
        config.setDisableNettyWorkerGroup(true);
        config.setClientWorkerThreads(1);
        config.setClientCallbackExecutorThreads(1);
        config.setScanAvailableNameSrv(false);
        config.setUseTLS(access.tls().isOn());
        ConnectionListener listener = new ConnectionListener(closed, deadConnections);
        if (access.tls().isOn()) {
            access.tls().configureClient();
            this.client = new TlsRemotingClient(config, listener, access.tls());
        } else {
            this.client = new QuickClosingClient(config, listener);
        }
        client.setCallbackExecutor(MoreExecutors.newDirectExecutorService());
        client.updateNameServerAddressList(new ArrayList<>(nameServers)); // the client shuffles the list
        if (!access.accessKey().isEmpty()) {
            client.registerRPCHook(
                    new AclClientRPCHook(new SessionCredentials(access.accessKey(), access.secretKey())));
        }
    }

    void start() {
        client.start();
    }

    /** Calls a name server. If there is no connection to it, tries the next one. */
    CompletionStage<RemotingCommand> callNameServer(
            int code, @Nullable CommandCustomHeader header, long timeoutMillis) {
        return callNameServer(code, header, timeoutMillis, nameServers.size() - 1);
    }

    private CompletionStage<RemotingCommand> callNameServer(
            int code, @Nullable CommandCustomHeader header, long timeoutMillis, int retries) {
        CompletionStage<RemotingCommand> answer = call(null, code, header, null, timeoutMillis);
        // RocketMQ's client selects the next name server each time it connects.
        return retries == 0
                ? answer
                : answer.exceptionallyCompose(fault -> isDisconnected(fault)
                        ? callNameServer(code, header, timeoutMillis, retries - 1)
                        : CompletableFuture.failedStage(fault));
    }

    /** Calls a server with a request that has no body and is answered at once. */
    CompletionStage<RemotingCommand> call(String address, int code, @Nullable CommandCustomHeader header) {
        return call(address, code, header, null, TIMEOUT_MILLIS);
    }

    /**
     * Waits for the answer as long as the connection lives, for up to two minutes. A slow broker works on a request also
     * after its time-out, so that repeating it would only add to the load.
     */
    CompletionStage<RemotingCommand> callPatiently(String address, int code, @Nullable CommandCustomHeader header) {
        AtomicBoolean isOpen = new AtomicBoolean(true); // so that the timer does not keep the response in memory
        watch(address, isOpen);
        return call(address, code, header, null, PATIENCE_MILLIS).whenComplete((response, fault) -> isOpen.set(false));
    }

    private void watch(String address, AtomicBoolean isOpen) {
        long sinceNanos = System.nanoTime();
        WHEN_OVERDUE.execute(() -> {
            if (isOpen.get() && !isClosed) {
                reconnectIfDead(address, sinceNanos);
                watch(address, isOpen);
            }
        });
    }

    /** Fails with RETRY if there is no response. The address is null for a name server, and empty if not known. */
    CompletionStage<RemotingCommand> call(
            @Nullable String address,
            int code,
            @Nullable CommandCustomHeader header,
            byte @Nullable [] body,
            long timeoutMillis) {
        if (address != null && address.isEmpty()) { // RocketMQ's client would call a name server
            return CompletableFuture.failedStage(notSent("the address of the broker is not known"));
        }
        if (isClosed) { // RocketMQ's client would open a connection for each request
            return CompletableFuture.failedStage(notSent("this gateway stops"));
        }
        String server = address == null ? NAME_SERVER : address;
        RemotingCommand request = RemotingCommand.createRequestCommand(code, header);
        // The binary header has only 16 bits for the code.
        request.setSerializeTypeCurrentRPC(code > Short.MAX_VALUE ? SerializeType.JSON : SerializeType.ROCKETMQ);
        request.setBody(body);
        long sentNanos = System.nanoTime();
        long lostNanos = sentNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis + LOST_CALL_MILLIS);
        return lost.watch(client.invoke(address, request, timeoutMillis), lostNanos)
                .handle((response, fault) -> {
                    if (fault == null) {
                        deadConnections.answered(server);
                    } else if (isTimeout(fault)) {
                        reconnectIfDead(server, sentNanos);
                    }
                    if (fault != null || response == null) {
                        Throwable cause = fault == null ? new IllegalStateException("no answer") : fault;
                        throw new GatewayException(Category.RETRY, describe(server, code, cause), cause);
                    }
                    boolean unused = accessDenial.check(server, code, header, response);
                    return response;
                });
    }

    private static String describe(String server, int code, Throwable cause) {
        return server.equals(NAME_SERVER) && isUnconnected(cause)
                ? "cannot connect to " + server // the client's own exception would name "null"
                : "no answer from " + server + " to request " + code + ": " + GatewayException.plainText(cause);
    }

    private void reconnectIfDead(String server, long sentNanos) {
        if (deadConnections.timedOut(server, sentNanos, System.nanoTime())) {
            LOG.warn("{} does not answer, reconnecting", server);
            List<String> addresses = server.equals(NAME_SERVER) ? nameServers : List.of(server);
            addresses.forEach(closed);
            client.closeChannels(addresses);
        }
    }

    private static boolean isTimeout(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        return cause instanceof RemotingTimeoutException || cause instanceof TimeoutException;
    }

    private static boolean isUnconnected(Throwable fault) {
        return Stages.causeOf(fault) instanceof RemotingConnectException;
    }

    static GatewayException notSent(String why) {
        return new GatewayException(Category.RETRY, why, new RemotingConnectException("none"));
    }

    /** Whether a failed request certainly did not reach the server. */
    static boolean wasNotSent(Throwable fault) {
        Throwable cause = causeOf(fault);
        return cause instanceof RemotingConnectException || cause instanceof RemotingTooMuchRequestException;
    }

    /** Whether a request failed because there is no connection, or it was closed. */
    static boolean isDisconnected(Throwable fault) {
        Throwable cause = causeOf(fault);
        return cause instanceof RemotingConnectException || cause instanceof RemotingSendRequestException;
    }

    /** Whether a request failed because its answer did not come in time. */
    static boolean timedOut(Throwable fault) {
        Throwable cause = causeOf(fault);
        return cause != null && isTimeout(cause);
    }

    private static @Nullable Throwable causeOf(Throwable fault) {
        Throwable cause = GatewayException.of(fault).getCause();
        return cause == null ? null : Stages.causeOf(cause);
    }

    /** The exception for an error response; its category says if a retry can help. For sends see {@link SendResult}. */
    static GatewayException refusal(String what, RemotingCommand response) {
        Category category = switch (response.getCode()) {
            case ResponseCode.SYSTEM_ERROR -> AccessDenial.isIn(response) ? Category.REFUSED : Category.RETRY;
            case ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.GO_AWAY,
                    ResponseCode.FLOW_CONTROL,
                    ResponseCode.TOPIC_NOT_EXIST -> Category.RETRY;
            default -> Category.REFUSED;
        };
        return new GatewayException(category, what + ": code " + response.getCode() + ", " + response.getRemark());
    }

    static boolean isSuccess(RemotingCommand response) {
        return response.getCode() == ResponseCode.SUCCESS;
    }

    /** @throws GatewayException if the response is an error: see {@link #refusal} */
    static void requireSuccess(String what, RemotingCommand response) {
        if (!isSuccess(response)) {
            throw refusal(what, response);
        }
    }

    static <T extends RemotingSerializable> T body(String what, RemotingCommand response, Class<T> type) {
        if (!isSuccess(response) || response.getBody() == null) {
            throw refusal(what, response);
        }
        return RemotingSerializable.decode(response.getBody(), type);
    }

    @Override
    public void close() {
        isClosed = true;
        client.shutdown();
    }

    /**
     * Reports closed connections and signs of life. Also makes a close discard unsent data: the operating system would keep sending it
     * for minutes, although the messages were sent again on another connection.
     */
    private record ConnectionListener(Consumer<String> closed, DeadConnectionDetector deadConnections)
            implements ChannelEventListener {

        @Override
        public void onChannelConnect(String address, Channel channel) {
            try {
                channel.config().setOption(ChannelOption.SO_LINGER, 0);
            } catch (ChannelException e) {
                LOG.debug("the connection to {} is closed already", address, e);
                return;
            }
            channel.pipeline().addFirst(new FlushConsolidationHandler(MOST_WRITTEN_TOGETHER, true));
            channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object data) {
                    deadConnections.answered(address); // RocketMQ's client drops late answers without a word
                    context.fireChannelRead(data);
                }
            });
        }

        @Override
        public void onChannelClose(String address, Channel channel) {
            closed.accept(address);
        }

        @Override
        public void onChannelException(String address, Channel channel) {
            closed.accept(address);
        }

        @Override
        public void onChannelIdle(String address, Channel channel) {}

        @Override
        public void onChannelActive(String address, Channel channel) {}
    }
}
