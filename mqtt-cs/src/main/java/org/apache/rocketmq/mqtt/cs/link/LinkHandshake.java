// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.channel.Channel;
import io.netty.handler.codec.CorruptedFrameException;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.peer.PeerHandshake;
import org.apache.rocketmq.mqtt.cs.peer.PeerTls;
import org.jspecify.annotations.Nullable;

/** Both sides send a hello and then a proof of the secret; the front is first each time. Event loop only. */
final class LinkHandshake {
    private static final String LABEL = "rocketmq-mqtt front";

    private final boolean isFront;
    private final String secret;
    private final LinkFrame.Hello own;
    private final Channel channel;
    private final LinkOutput output;
    private @Nullable PeerHandshake proofs;
    private boolean complete;

    LinkHandshake(boolean isFront, String secret, Payload nonce, Channel channel, LinkOutput output) {
        this.isFront = isFront;
        this.secret = secret;
        this.own = new LinkFrame.Hello(LinkFrame.VERSION, nonce);
        this.channel = channel;
        this.output = output;
    }

    void start() {
        if (isFront) {
            output.send(own);
        }
    }

    /** Returns false if the frame is a wrong proof. */
    boolean read(LinkFrame frame) {
        if (proofs == null && frame instanceof LinkFrame.Hello other) {
            proofs = isFront ? proofsOf(own, other) : proofsOf(other, own);
            output.send(isFront ? new LinkFrame.Proof(proofs.callerProof(secret)) : own);
            return true;
        }
        if (proofs == null || !(frame instanceof LinkFrame.Proof proof)) {
            throw new CorruptedFrameException("unexpected frame in the handshake");
        }
        complete =
                PeerHandshake.isSame(isFront ? proofs.calledProof(secret) : proofs.callerProof(secret), proof.hmac());
        if (!isFront) { // an empty proof tells the front why the link closes
            output.send(new LinkFrame.Proof(complete ? proofs.calledProof(secret) : Payload.EMPTY));
        }
        return complete;
    }

    /** Every version is accepted, because the newer side adapts. The proofs cover the versions in place of names. */
    private PeerHandshake proofsOf(LinkFrame.Hello front, LinkFrame.Hello gateway) {
        return new PeerHandshake(
                LABEL,
                String.valueOf(front.version()),
                String.valueOf(gateway.version()),
                front.nonce(),
                gateway.nonce(),
                PeerTls.binding(channel, isFront));
    }

    boolean isComplete() {
        return complete;
    }
}
