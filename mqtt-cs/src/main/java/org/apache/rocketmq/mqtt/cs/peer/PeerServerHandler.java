// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Peers.Handler;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.peer.PeerMeters.Rejection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An incoming connection from another gateway. Answers its requests after the handshake, in any order. Stops reading while
 * too many bytes of requests are unanswered, or while the other gateway does not read the answers. Event loop only.
 */
final class PeerServerHandler extends PeerHandler {

    private static final Logger LOG = LoggerFactory.getLogger(PeerServerHandler.class);
    private static final int MAX_UNANSWERED_BYTES = 8 << 20;
    private static final int MAX_ERROR_LENGTH = 300;

    private final PendingPeers incoming;
    private Phase phase = Phase.HELLO;
    private String caller = "";
    private @Nullable PeerHandshake handshake;
    private int unanswered;

    /** The frame that is expected next. */
    private enum Phase {
        HELLO,
        PROOF,
        REQUEST
    }

    PeerServerHandler(LinkContext context, PendingPeers incoming, Channel channel, PeerFrameDecoder decoder) {
        super(context, channel, decoder);
        this.incoming = incoming;
    }

    @Override
    String peer() {
        return caller;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        incoming.add(channel);
        startHandshake();
    }

    @Override
    void read(PeerFrame frame) {
        if (frame instanceof PeerFrame.Hello hello && phase == Phase.HELLO) {
            onHello(hello);
        } else if (frame instanceof PeerFrame.Proof proof && phase == Phase.PROOF) {
            onProof(proof);
        } else if (frame instanceof PeerFrame.Request request && phase == Phase.REQUEST) {
            serve(request);
        } else if (frame instanceof PeerFrame.Ping && phase == Phase.REQUEST) {
            send(new PeerFrame.Pong());
        } else {
            reject(Rejection.ILLEGIBLE, frame + " (expected: " + phase + ")");
        }
    }

    private void onHello(PeerFrame.Hello hello) {
        if (hello.version() != PeerFrame.VERSION) {
            refuse(Rejection.VERSION, "protocol version " + hello.version() + " (expected: " + PeerFrame.VERSION + ")");
        } else if (!hello.called().equals(context.self()) || hello.caller().equals(context.self())) {
            // The caller has an outdated address that now leads to this gateway, or two gateways have the same name. We
            // would answer takeovers in place of the gateway that has the client.
            // (UntrustedPeersTest#refusesCallsForAnotherGateway)
            refuse(Rejection.NAME, "calls " + hello.called() + " as " + hello.caller());
        } else {
            caller = hello.caller();
            Payload nonce = PeerHandshake.nonce(context.random());
            handshake =
                    new PeerHandshake(caller, context.self(), hello.nonce(), nonce, PeerTls.binding(channel, false));
            phase = Phase.PROOF;
            send(new PeerFrame.Challenge(nonce));
        }
    }

    private void onProof(PeerFrame.Proof proof) {
        PeerHandshake complete = Objects.requireNonNull(handshake);
        // While a rolling restart changes the secret, the caller may have the other secret. Our own proof below uses
        // the secret that fits, because the caller checks only its own.
        // (PeerTlsTest#acceptsTheOtherSecretAndOptionalTlsDuringAChange)
        String secret = context.settings()
                .accepted()
                .secretOf(
                        context.settings().secret(),
                        each -> PeerHandshake.isSame(complete.callerProof(each), proof.proof()))
                .orElse(null);
        if (secret == null) {
            refuse(Rejection.SECRET, "has another cluster secret");
            return;
        }
        phase = Phase.REQUEST;
        handshake = null;
        incoming.accept(caller, channel);
        completeHandshake(context.settings().silence().toNanos());
        send(new PeerFrame.Welcome(complete.calledProof(secret)));
        LOG.debug("peer={} remote={} connected to this gateway", caller, channel.remoteAddress());
    }

    private void refuse(Rejection reason, String detail) {
        send(new PeerFrame.Refused(reason));
        reject(reason, detail);
    }

    /**
     * A caller that hangs keeps its work for a lease, and a close would fail its pending requests. So this longer limit
     * only frees the connection of a caller that is gone. An idle caller sends pings.
     * See {@code PeerServerHandlerTest#keepsASilentConnectionLongerThanItsCallerDoes}.
     */
    @Override
    void checkSilence(long silentNanos) {
        if (silentNanos > 2 * context.settings().lease().toNanos()) {
            reject(Rejection.SILENT, "");
        }
    }

    private void serve(PeerFrame.Request request) {
        int weight = PeerFrame.weightOf(request.payload());
        unanswered += weight;
        context.meters().served.increment();
        updateAutoRead();
        Handler handler = context.handlers().get(request.service());
        PortCall.call(
                channel,
                () -> handler == null
                        ? Stages.failed(Category.RETRY, "it is starting, or has no service " + request.service())
                        : handler.answer(caller, request.payload()),
                answer -> answer(request, weight, answer.size() <= PeerFrame.MAX_BYTES, answer),
                fault -> answer(request, weight, false, errorOf(fault)));
    }

    private void answer(PeerFrame.Request request, int weight, boolean ok, Payload payload) {
        unanswered -= weight;
        updateAutoRead();
        if (channel.isActive()) {
            // The caller would close the connection at a longer frame, and all its requests would fail. So this request
            // alone fails, with an empty error. (PeerServerHandlerTest#anAnswerThatIsTooLongFailsOnlyItsRequest)
            Payload sent = payload.size() <= PeerFrame.MAX_BYTES ? payload : Payload.EMPTY;
            send(new PeerFrame.Answer(request.number(), ok, sent));
        }
    }

    private static Payload errorOf(Throwable fault) {
        String text = String.valueOf(fault.getMessage());
        return Payload.ofUtf8(text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH)));
    }

    /**
     * The caller forgets a request at its deadline, and sends further ones, so its own limit does not protect this
     * gateway. Requests would pile up here behind a slow handler, and answers behind a caller that does not read.
     * See {@code PeerServerHandlerTest#stopsReadingWhileTooManyBytesAreUnanswered}.
     * See {@code PeerServerHandlerTest#stopsReadingWhileTheCallerDoesNotReadItsAnswers}.
     */
    private void updateAutoRead() {
        channel.config().setAutoRead(unanswered <= MAX_UNANSWERED_BYTES && channel.isWritable());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        updateAutoRead();
    }

    @Override
    void end() {
        incoming.remove(channel);
    }
}
