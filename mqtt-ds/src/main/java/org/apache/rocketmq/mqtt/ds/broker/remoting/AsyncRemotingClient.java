// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.remoting.OpenRequests.Pending;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.exception.RemotingSendRequestException;
import org.apache.rocketmq.remoting.exception.RemotingTimeoutException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to name servers and brokers, over one {@link ServerLink} to each. Responses complete on an event loop,
 * which callers must not block. Sends and pulls use two clients, so that a backlog of one does not delay the other.
 */
public final class AsyncRemotingClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncRemotingClient.class);

    /** Time-out of requests that a server answers at once. */
    public static final long TIMEOUT_MILLIS = 3_000;

    /** Twice this time is less than the two minutes after which a server closes an idle connection. */
    public static final long IDLE_MILLIS = 40_000;

    /** Time-out of {@link #callPatiently}. */
    private static final long PATIENCE_MILLIS = 120_000;

    /** Is added to each time-out, as RocketMQ's own client does: brokers count their waits with the same figures. */
    private static final long GRACE_MILLIS = 1_000;

    /** In messages, for whichever name server is asked. */
    private static final String NAME_SERVER = "the name server";

    private final Host host;
    private final List<String> nameServers;
    private final AtomicInteger nameServer; // index of the one that is asked
    private final Consumer<String> closed;
    private final IntConsumer requested;
    private final @Nullable RPCHook signer;
    private final EventLoopGroup thread;
    private final ServerLink.Shared shared;
    private final Map<String, ServerLink> links = new ConcurrentHashMap<>();
    private final AccessDenial accessDenial;
    private volatile boolean isClosed;

    /** A client that has only its own thread. */
    public AsyncRemotingClient(
            Host host, Network network, List<String> nameServers, Credentials access, Consumer<String> closed) {
        this(host, network, nameServers, access, new EventLoops(), IDLE_MILLIS, closed, code -> {});
    }

    /**
     * @param closed gets a server's address when its connections have ended, before others are opened
     * @param requested gets the code of each request
     * @throws GatewayException FATAL, if a file for TLS cannot be read
     */
    public AsyncRemotingClient(
            Host host,
            Network network,
            List<String> nameServers,
            Credentials access,
            EventLoops loops,
            long idleMillis,
            Consumer<String> closed,
            IntConsumer requested) {
        this.nameServers = List.copyOf(nameServers);
        this.nameServer = new AtomicInteger(host.random().nextInt(Math.max(1, nameServers.size())));
        this.closed = closed;
        this.requested = requested;
        this.host = host;
        this.accessDenial = new AccessDenial(new LogThrottle(host::nanos));
        this.signer = access.accessKey().isEmpty()
                ? null
                : new AclClientRPCHook(new SessionCredentials(access.accessKey(), access.secretKey()));
        Connector connector = new Connector(access);
        this.thread = network.newLoops(1, "mqtt-rocketmq");
        this.shared = new ServerLink.Shared(
                host,
                network,
                connector,
                new ServerNames(host, HostName.Resolver.SYSTEM),
                thread.next(),
                loops,
                new DeadConnectionDetector(),
                idleMillis,
                this::ping,
                this::onEnd);
    }

    public Host host() {
        return host;
    }

    /** Runs a task on the thread of the main connections; at once if that is the caller. Drops it after the end. */
    public void execute(Runnable task) {
        if (shared.thread().inEventLoop()) {
            task.run();
        } else {
            post(shared.thread(), task);
        }
    }

    /** Runs tasks in the order of the calls, on the event loop that asks for it, or else on the main thread. */
    public Executor loopOfCaller() {
        EventLoop loop = Objects.requireNonNullElse(shared.loops().current(), shared.thread());
        return task -> post(loop, task);
    }

    private static void post(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the client is closed, a task is not run", e);
        }
    }

    /** The address that the name of a server stands for; null without a connection. */
    public @Nullable SocketAddress resolved(String address) {
        ServerLink link = links.get(address);
        return link == null ? null : link.resolved();
    }

    /** Ends the link to a server if its host does not know the connection, as after a power loss. Opens no link. */
    public void testLink(String address) {
        ServerLink link = links.get(address);
        if (link != null) {
            link.ping();
        }
    }

    /** Closes the open connections to a server, and fails their requests. An attempt to connect goes on. */
    public void disconnect(String address) {
        ServerLink link = links.get(address);
        if (link != null && link.wasConnected()) {
            link.end();
        }
    }

    private void onEnd(ServerLink link) {
        if (link.wasConnected() && !isClosed) {
            closed.accept(link.address());
        }
        avoid(link.address());
        links.remove(link.address(), link);
    }

    /** If this is the name server that is asked, the next one takes its place. */
    private void avoid(String address) {
        int asked = nameServers.indexOf(address);
        if (asked >= 0) {
            nameServer.compareAndSet(asked, (asked + 1) % nameServers.size());
        }
    }

    /** Calls a name server. If there is no connection to it, tries the next one. */
    public CompletionStage<RemotingCommand> callNameServer(
            int code, @Nullable CommandCustomHeader header, long timeoutMillis) {
        return callNameServer(code, header, timeoutMillis, nameServers.size() - 1);
    }

    private CompletionStage<RemotingCommand> callNameServer(
            int code, @Nullable CommandCustomHeader header, long timeoutMillis, int retries) {
        CompletionStage<RemotingCommand> answer = call(null, code, header, null, timeoutMillis);
        return retries <= 0
                ? answer
                : answer.exceptionallyCompose(fault -> isDisconnected(fault)
                        ? callNameServer(code, header, timeoutMillis, retries - 1)
                        : CompletableFuture.failedStage(fault));
    }

    /** Calls a server with a request that has no body and is answered at once. */
    public CompletionStage<RemotingCommand> call(String address, int code, @Nullable CommandCustomHeader header) {
        return call(address, code, header, null, TIMEOUT_MILLIS);
    }

    /**
     * Waits for the answer as long as the connection lives, for up to two minutes. A slow broker works on a request also
     * after its time-out, so that repeating it would only add to the load.
     */
    public CompletionStage<RemotingCommand> callPatiently(
            String address, int code, @Nullable CommandCustomHeader header) {
        return call(address, code, header, null, PATIENCE_MILLIS, true);
    }

    /** Fails with RETRY if there is no response. The address is null for a name server, and empty if not known. */
    public CompletionStage<RemotingCommand> call(
            @Nullable String address,
            int code,
            @Nullable CommandCustomHeader header,
            byte @Nullable [] body,
            long timeoutMillis) {
        return call(address, code, header, body, timeoutMillis, false);
    }

    private CompletionStage<RemotingCommand> call(
            @Nullable String address,
            int code,
            @Nullable CommandCustomHeader header,
            byte @Nullable [] body,
            long timeoutMillis,
            boolean isPatient) {
        if (address == null ? nameServers.isEmpty() : address.isEmpty()) {
            return CompletableFuture.failedStage(notSent("the address of the broker is not known"));
        }
        if (isClosed) {
            return CompletableFuture.failedStage(notSent("this gateway stops"));
        }
        String target = address == null ? nameServers.get(nameServer.get()) : address;
        RemotingCommand request = request(target, code, header, body);
        long now = host.nanos();
        Pending pending =
                new Pending(now, now + TimeUnit.MILLISECONDS.toNanos(timeoutMillis + GRACE_MILLIS), isPatient);
        send(linkTo(target), request, pending);
        String server = address == null ? NAME_SERVER : address;
        return pending.answer.handle((response, fault) -> {
            if (fault == null && response.getCode() == ResponseCode.GO_AWAY) { // a server that stops has done nothing
                avoid(target);
                throw unanswered(server, code, new RemotingConnectException(target));
            }
            if (fault != null) {
                throw unanswered(server, code, Stages.causeOf(fault));
            }
            var _ = accessDenial.check(server, code, header, response);
            return response;
        });
    }

    private ServerLink linkTo(String address) {
        ServerLink link = links.get(address); // takes no lock
        return link == null ? links.computeIfAbsent(address, first -> new ServerLink(first, shared)) : link;
    }

    private RemotingCommand request(
            String address, int code, @Nullable CommandCustomHeader header, byte @Nullable [] body) {
        requested.accept(code);
        RemotingCommand request = RemotingCommand.createRequestCommand(code, header);
        // Without the version, a name server treats the requests as those of a client of version 3.0.
        request.setVersion(MQVersion.CURRENT_VERSION);
        // The binary header has only 16 bits for the code.
        request.setSerializeTypeCurrentRPC(code > Short.MAX_VALUE ? SerializeType.JSON : SerializeType.ROCKETMQ);
        request.setBody(body);
        if (signer != null) {
            signer.doBeforeRequest(address, request);
        }
        return request;
    }

    /** Brokers have no request that does nothing. This one is cheap, and any answer will do. */
    private RemotingCommand ping(String address, String topic) {
        return request(address, RequestCode.GET_MAX_OFFSET, RequestHeaders.maxOffset(topic, 0), null);
    }

    /** Messages travel on the caller's event loop. Other requests must not overtake them: they ask what was stored. */
    private void send(ServerLink link, RemotingCommand request, Pending pending) {
        switch (request.getCode()) {
            case RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.PULL_MESSAGE,
                    RequestCode.QUERY_CONSUME_QUEUE,
                    RequestCode.VIEW_MESSAGE_BY_ID,
                    RequestCode.GET_MAX_OFFSET -> link.send(request, pending);
            default -> link.sendBehind(request, pending);
        }
    }

    /** The thread of the main connections. */
    public EventLoop loop() {
        return thread.next();
    }

    /** Whether event loops have connections of their own to a server. */
    boolean isUsedByLoops(String address) {
        ServerLink link = links.get(address);
        return link != null && link.hasConnectionsOfLoops();
    }

    private static GatewayException unanswered(String server, int code, Throwable cause) {
        return new GatewayException(Category.RETRY, describe(server, code, cause), cause);
    }

    private static String describe(String server, int code, Throwable cause) {
        return server.equals(NAME_SERVER) && isUnconnected(cause) && !(cause.getCause() instanceof SSLException)
                ? "cannot connect to " + server
                : "no answer from " + server + " to request " + code + ": " + GatewayException.plainText(cause);
    }

    private static boolean isTimeout(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        return cause instanceof RemotingTimeoutException || cause instanceof TimeoutException;
    }

    private static boolean isUnconnected(Throwable fault) {
        return Stages.causeOf(fault) instanceof RemotingConnectException;
    }

    public static GatewayException notSent(String why) {
        return new GatewayException(Category.RETRY, why, new RemotingConnectException("none"));
    }

    /** Whether a failed request certainly did not reach the server. */
    public static boolean wasNotSent(Throwable fault) {
        return causeOf(fault) instanceof RemotingConnectException;
    }

    /** Whether a request failed because there is no connection, or it was closed. */
    public static boolean isDisconnected(Throwable fault) {
        Throwable cause = causeOf(fault);
        return cause instanceof RemotingConnectException || cause instanceof RemotingSendRequestException;
    }

    /** Whether a request failed because its answer did not come in time. */
    public static boolean timedOut(Throwable fault) {
        Throwable cause = causeOf(fault);
        return cause != null && isTimeout(cause);
    }

    private static @Nullable Throwable causeOf(Throwable fault) {
        Throwable cause = GatewayException.of(fault).getCause();
        return cause == null ? null : Stages.causeOf(cause);
    }

    /** The exception for an error response; its category says if a retry can help. For sends see {@code SendResult}. */
    public static GatewayException refusal(String what, RemotingCommand response) {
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

    public static boolean isSuccess(RemotingCommand response) {
        return response.getCode() == ResponseCode.SUCCESS;
    }

    /** @throws GatewayException if the response is an error: see {@link #refusal} */
    public static void requireSuccess(String what, RemotingCommand response) {
        if (!isSuccess(response)) {
            throw refusal(what, response);
        }
    }

    public static <T extends RemotingSerializable> T body(String what, RemotingCommand response, Class<T> type) {
        if (!isSuccess(response) || response.getBody() == null) {
            throw refusal(what, response);
        }
        return RemotingSerializable.decode(response.getBody(), type);
    }

    public static <T extends CommandCustomHeader> T header(RemotingCommand response, Class<T> type) {
        try {
            return type.cast(response.decodeCommandCustomHeader(type));
        } catch (RemotingCommandException e) {
            throw new GatewayException(Category.RETRY, "unreadable answer: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        links.values().forEach(ServerLink::end);
        shared.names().close();
        var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
