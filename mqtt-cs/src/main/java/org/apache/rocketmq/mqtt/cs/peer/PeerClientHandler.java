// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.peer.PeerMeters.Failure;
import org.apache.rocketmq.mqtt.cs.peer.PeerMeters.Rejection;

/**
 * An outgoing connection to another gateway. Sends requests after the handshake, and pings when nothing arrives. Owns the
 * unanswered requests, and limits their total size. {@link #ask} is thread-safe; the other methods run on the event loop.
 */
final class PeerClientHandler extends PeerHandler {

    private static final int MAX_PENDING_BYTES = 8 << 20;
    /** Number of checks in the time after which a connection counts as silent. */
    private static final int CHECKS = 3;

    /**
     * These requests have no deadline. They decide which gateway has a session, or wait for a broker. If a gateway hung
     * for two seconds and they failed, its groups would lose their members, and messages would be delivered twice. They
     * fail when the connection or the lease ends.
     * See {@code PeerLinkTest#requestsWithoutADeadlineWaitForASilentGateway}.
     */
    private static final Set<Service> UNTIMED =
            EnumSet.of(Service.TAKEOVER, Service.GROUPS, Service.QUEUES, Service.LEASE, Service.ROUTED_SENDS);

    private final PeerLink link;
    private final AtomicInteger pendingBytes = new AtomicInteger();
    /** The unanswered requests by number, oldest first. */
    private final Map<Long, Call> calls = new LinkedHashMap<>();

    /** The same for requests without a deadline. */
    private final Map<Long, Call> untimedCalls = new LinkedHashMap<>();

    private final Payload nonce;
    private Phase phase = Phase.CHALLENGE;
    private Payload expectedProof = Payload.EMPTY;
    private boolean expiryScheduled;
    private volatile boolean isSilent;
    private long nextNumber;

    /** The frame that is expected next. */
    private enum Phase {
        CHALLENGE,
        WELCOME,
        ANSWER
    }

    /** A request. Counts as pending until it has a result and its bytes are written. */
    private static final class Call {
        final CompletableFuture<Payload> answer = new CompletableFuture<>();
        final int weight;
        final long deadline;
        boolean isWritten;
        boolean hasResult;

        Call(int weight, long deadline) {
            this.weight = weight;
            this.deadline = deadline;
        }
    }

    PeerClientHandler(LinkContext context, PeerLink link, Channel channel, PeerFrameDecoder decoder) {
        super(context, channel, decoder);
        this.link = link;
        this.nonce = PeerHandshake.nonce(context.random());
    }

    @Override
    String peer() {
        return link.name;
    }

    CompletionStage<Payload> ask(Service service, Payload request) {
        // The other gateway would close the connection at such a frame, and all pending requests would fail.
        // (PeerConnectionsTest#sendsTheLargestRequestAndRefusesLongerOnes)
        if (request.size() > PeerFrame.MAX_BYTES) {
            return CompletableFuture.failedStage(failure(
                    Failure.TOO_LONG,
                    Category.REFUSED,
                    "request of " + request.size() + " bytes (expected: at most " + PeerFrame.MAX_BYTES + ")"));
        }
        // The other gateway has answered no ping for some seconds. A request with a deadline would most likely wait in
        // vain, so it fails at once, and its caller can take another way. A takeover has no other way, and waits.
        // (PeerConnectionsTest#aTakeoverWaitsForASilentGatewayThatHasALease)
        if (isSilent && !UNTIMED.contains(service)) {
            return PeerLink.unreachable(link.name, context.meters());
        }
        int weight = PeerFrame.weightOf(request);
        if (pendingBytes.addAndGet(weight) > MAX_PENDING_BYTES) {
            pendingBytes.addAndGet(-weight);
            return CompletableFuture.failedStage(failure(Failure.FULL, Category.RETRY, "too many pending requests"));
        }
        Call call = new Call(weight, now() + context.settings().askTimeout().toNanos());
        try {
            // Also if this is the event loop. An earlier request of another thread may still wait among the loop's
            // tasks, and a direct send would overtake it. (PeerLinkTest#aRequestOfTheEventLoopWaitsBehindItsOtherTasks)
            context.loop().execute(() -> send(service, request, call));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(failure(Failure.BROKEN, Category.RETRY, "this gateway stops"));
        }
        return call.answer;
    }

    /**
     * Only an error in an answer has no cause: see {@link GatewayException#isRemoteRefusal}.
     * See {@code PeerConnectionsTest#onlyAnAnswerIsARemoteRefusal}.
     */
    private GatewayException failure(Failure reason, Category category, String detail) {
        context.meters().failed(reason);
        String text = "peer=" + link.name + " " + detail;
        return new GatewayException(category, text, reason == Failure.ANSWERED ? null : new IOException(text));
    }

    private void send(Service service, Payload request, Call call) {
        // A caller gets this handler, the connection ends and fails its requests, and then this task runs. Nothing
        // would fail the new request later, so a takeover, which has no deadline, would get no result.
        // (PeerLinkTest#aTakeoverFailsIfItsConnectionEndsBeforeItIsSent)
        if (!channel.isActive()) {
            call.isWritten = true;
            fail(call, Failure.BROKEN, "connection lost");
            return;
        }
        long number = nextNumber++;
        boolean isTimed = !UNTIMED.contains(service);
        (isTimed ? calls : untimedCalls).put(number, call);
        context.send(channel, new PeerFrame.Request(service.number(), number, request))
                .addListener(done -> {
                    call.isWritten = true;
                    release(call);
                });
        // All requests have the same time-out, so one timer for the oldest request is enough. That timer sets the next.
        // (PeerLinkTest#eachRequestExpiresAtItsOwnDeadline)
        if (isTimed && !expiryScheduled) {
            scheduleExpiry(call);
        }
    }

    private void fail(Call call, Failure reason, String detail) {
        call.hasResult = true;
        release(call);
        call.answer.completeExceptionally(failure(reason, Category.RETRY, detail));
    }

    private void release(Call call) {
        // If the other gateway does not read, a request expires while its bytes are still in the channel's buffer. If
        // it made room for the next request then, that buffer would grow beyond the limit.
        // (PeerLinkTest#expiredRequestsCountUntilTheyAreWritten)
        if (call.hasResult && call.isWritten) {
            pendingBytes.addAndGet(-call.weight);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void scheduleExpiry(Call oldest) {
        expiryScheduled = true;
        context.loop().schedule(this::expireCalls, oldest.deadline - now(), TimeUnit.NANOSECONDS);
    }

    private void expireCalls() {
        expiryScheduled = false;
        long now = now();
        Iterator<Call> oldest = calls.values().iterator();
        while (oldest.hasNext()) {
            Call call = oldest.next();
            if (call.deadline - now > 0) {
                scheduleExpiry(call);
                return;
            }
            oldest.remove();
            fail(call, Failure.LATE, "no answer in time");
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        startHandshake();
        send(new PeerFrame.Hello(PeerFrame.VERSION, context.self(), link.name, nonce));
    }

    @Override
    void read(PeerFrame frame) {
        // Requests have failed during the silence, as they do without a connection. So the listeners hear of its end as
        // they hear of a new connection, and use the link again.
        // (PeerLinkTest#announcesASilentGatewayAgainWhenItAnswers)
        if (isSilent) {
            isSilent = false;
            link.announce();
        }
        if (frame instanceof PeerFrame.Answer answer && phase == Phase.ANSWER) {
            onAnswer(answer);
        } else if (frame instanceof PeerFrame.Challenge challenge && phase == Phase.CHALLENGE) {
            String secret = context.settings().secret();
            PeerHandshake handshake = new PeerHandshake(
                    context.self(), link.name, nonce, challenge.nonce(), PeerTls.binding(channel, true));
            expectedProof = handshake.calledProof(secret);
            phase = Phase.WELCOME;
            send(new PeerFrame.Proof(handshake.callerProof(secret)));
        } else if (frame instanceof PeerFrame.Welcome welcome && phase == Phase.WELCOME) {
            onWelcome(welcome);
        } else if (frame instanceof PeerFrame.Refused refused && phase != Phase.ANSWER) {
            reject(refused.reason(), "refuses this gateway");
        } else if (!(frame instanceof PeerFrame.Pong) || phase != Phase.ANSWER) {
            reject(Rejection.ILLEGIBLE, frame + " (expected: " + phase + ")");
        }
    }

    private void onWelcome(PeerFrame.Welcome welcome) {
        // The called side proves the secret too. Otherwise any program at that address could get our messages, and
        // answer our takeovers. (PeerConnectionsTest#refusesItsOwnProof)
        if (!PeerHandshake.isSame(expectedProof, welcome.proof())) {
            reject(Rejection.SECRET, "has another cluster secret");
            return;
        }
        phase = Phase.ANSWER;
        completeHandshake(context.settings().silence().toNanos() / CHECKS);
        link.connected(this);
    }

    boolean isSilent() {
        return isSilent;
    }

    /**
     * A gateway that hangs keeps its work until its lease ends, so a short silence does not close the connection. If
     * the link still exists after a whole silent lease, that gateway has renewed its lease, and only the connection is
     * dead. Without a new connection, the requests without a deadline would wait for ever.
     * See {@code PeerLinkTest#replacesAConnectionThatIsSilentForALease}.
     */
    @Override
    void checkSilence(long silentNanos) {
        long max = context.settings().silence().toNanos();
        isSilent = silentNanos >= max;
        if (silentNanos >= context.settings().lease().toNanos()) {
            reject(Rejection.SILENT, "");
        } else if (silentNanos >= max / CHECKS) {
            // An idle gateway sends nothing by itself, and would count as silent.
            // (PeerConnectionsTest#keepsIdleConnections)
            send(new PeerFrame.Ping());
        }
    }

    private void onAnswer(PeerFrame.Answer answer) {
        Call timed = calls.remove(answer.number());
        Call call = timed == null ? untimedCalls.remove(answer.number()) : timed;
        // The request has expired, or has failed when the link was retired. The connection is sound.
        // (PeerLinkTest#anAnswerAfterItsDeadlineDoesNotEndTheConnection)
        if (call == null) {
            return;
        }
        if (answer.ok()) {
            call.hasResult = true;
            release(call);
            call.answer.complete(answer.payload());
        } else {
            fail(call, Failure.ANSWERED, "failed: " + answer.payload().utf8());
        }
    }

    @Override
    void end() {
        link.disconnected(this);
        failCalls();
    }

    void failCalls() {
        calls.putAll(untimedCalls);
        untimedCalls.clear();
        List<Call> lost = List.copyOf(calls.values());
        calls.clear();
        lost.forEach(call -> fail(call, Failure.BROKEN, "connection lost"));
    }
}
