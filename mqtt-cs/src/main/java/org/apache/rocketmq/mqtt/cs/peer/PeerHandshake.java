// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.Hmac;

/**
 * Proves that both sides of a connection know the cluster secret, without sending it. Each side sends a random nonce. A
 * proof is the HMAC-SHA256, with the secret as key, of the side that sends it, the protocol, both names and both
 * nonces, so it cannot be used for another connection. The caller sends its proof first, so that a stranger who calls
 * receives nothing that helps to guess the secret.
 *
 * <p>TLS protects the frames after the handshake, except with a process of 2.2.0. The proof includes both
 * certificates, so that an attacker with a certificate, but without the secret, cannot relay the handshake.
 *
 * @param label names the protocol, so that a proof is of no use in another
 * @param binding see {@link PeerTls#binding}; empty without TLS
 */
public record PeerHandshake(
        String label, String caller, String called, Payload callerNonce, Payload calledNonce, Payload binding) {

    private static final byte BY_CALLER = 1;
    private static final byte BY_CALLED = 2;

    /** The links of fronts use the same proofs, so this does not follow the version of either protocol. */
    private static final byte FORMAT = 1;

    /** Between two gateways. */
    PeerHandshake(String caller, String called, Payload callerNonce, Payload calledNonce, Payload binding) {
        this("rocketmq-mqtt peer", caller, called, callerNonce, calledNonce, binding);
    }

    public static Payload nonce(RandomGenerator random) {
        byte[] bytes = new byte[PeerFrame.NONCE_BYTES];
        random.nextBytes(bytes);
        return Payload.of(bytes);
    }

    public Payload callerProof(String secret) {
        return proof(BY_CALLER, secret);
    }

    public Payload calledProof(String secret) {
        return proof(BY_CALLED, secret);
    }

    private Payload proof(byte by, String secret) {
        return Payload.of(new Hmac("HmacSHA256", secret.getBytes(StandardCharsets.UTF_8))
                .of(
                        label.getBytes(StandardCharsets.UTF_8),
                        new byte[] {by, FORMAT},
                        Hmac.withLength(caller.getBytes(StandardCharsets.UTF_8)),
                        Hmac.withLength(called.getBytes(StandardCharsets.UTF_8)),
                        Hmac.withLength(callerNonce.bytes()),
                        Hmac.withLength(calledNonce.bytes()),
                        binding.isEmpty() ? new byte[0] : Hmac.withLength(binding.bytes())));
    }

    /** Compares in constant time. */
    public static boolean isSame(Payload expected, Payload given) {
        return MessageDigest.isEqual(expected.bytes(), given.bytes());
    }
}
