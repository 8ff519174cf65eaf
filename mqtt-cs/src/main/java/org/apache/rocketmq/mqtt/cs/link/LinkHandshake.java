// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.channel.Channel;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.peer.PeerHandshake;
import org.apache.rocketmq.mqtt.cs.peer.PeerTls;
import org.jspecify.annotations.Nullable;

/** Both sides send a hello and then a proof of the secret; the front is first each time. Event loop only. */
final class LinkHandshake {
    private static final String LABEL = "rocketmq-mqtt front";

    private final boolean isFront;
    private final LinkSecurity security;
    private final LinkFrame.Hello own;
    private final Channel channel;
    private final LinkOutput output;
    private @Nullable PeerHandshake proofs;
    private boolean complete;

    LinkHandshake(boolean isFront, LinkSecurity security, LinkFrame.Hello own, Channel channel, LinkOutput output) {
        this.isFront = isFront;
        this.security = security;
        this.own = own;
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
            output.send(isFront ? new LinkFrame.Proof(proofs.callerProof(security.secret())) : own);
            return true;
        }
        if (proofs == null || !(frame instanceof LinkFrame.Proof proof)) {
            throw new CorruptedFrameException("unexpected frame in the handshake");
        }
        PeerHandshake known = proofs;
        if (isFront) {
            complete = PeerHandshake.isSame(known.calledProof(security.secret()), proof.hmac());
        } else {
            Optional<String> secret = security.accepted()
                    .secretOf(security.secret(), each -> PeerHandshake.isSame(known.callerProof(each), proof.hmac()));
            complete = secret.isPresent();
            // an empty proof tells the front why the link closes
            output.send(new LinkFrame.Proof(secret.map(known::calledProof).orElse(Payload.EMPTY)));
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
