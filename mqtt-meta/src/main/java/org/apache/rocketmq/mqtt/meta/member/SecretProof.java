// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.tls.SecretIdentity;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * How a member without TLS shows that it has the secret of the cluster. Members with TLS give no such proof. So a host
 * that takes over the address of one of them cannot make a new process believe that the group has no TLS.
 */
final class SecretProof {

    static final int CHALLENGE_BYTES = 32;

    private static final String PURPOSE = "rocketmq-mqtt member without TLS 1 ";
    private static final Codec<List<byte[]>> ANSWER = Codec.BLOCK.list();

    private SecretProof() {}

    /** @param secrets two while the secret changes */
    static byte[] answer(byte[] challenge, List<String> secrets) {
        return ANSWER.encode(
                secrets.stream().map(secret -> proof(challenge, secret)).toList());
    }

    /** @throws IllegalArgumentException if the answer cannot be read */
    static boolean isRight(byte[] answer, byte[] challenge, String secret) {
        byte[] expected = proof(challenge, secret);
        return ANSWER.decode(answer).stream().anyMatch(proof -> MessageDigest.isEqual(proof, expected));
    }

    private static byte[] proof(byte[] challenge, String secret) {
        try {
            return SecretIdentity.seed(
                    PURPOSE + HexFormat.of().formatHex(challenge), SecretCertificate.ITERATIONS, secret);
        } catch (GeneralSecurityException e) {
            throw new GatewayException(Category.FATAL, "this Java derives no key from clusterSecret: " + e, e);
        }
    }
}
