// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.tls.SecretIdentity;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * How a member without TLS shows that it has the secret of the cluster. Members with TLS give no such proof. So a host
 * that takes over the address of one of them cannot make a new process believe that the group has no TLS.
 *
 * @param member its address. Otherwise that host could pass on the proof of a member of another group
 * @param secrets two while the secret changes
 */
record SecretProof(String member, List<String> secrets) {

    static final int CHALLENGE_BYTES = 32;
    static final SecretProof NONE = new SecretProof("", List.of());

    private static final String PURPOSE = "rocketmq-mqtt member without TLS 1";
    private static final Codec<List<byte[]>> ANSWER = Codec.BLOCK.list();

    byte[] answer(byte[] challenge) {
        return ANSWER.encode(proofs(challenge).toList());
    }

    /** @throws IllegalArgumentException if the answer cannot be read */
    boolean isIn(byte[] answer, byte[] challenge) {
        List<byte[]> given = ANSWER.decode(answer);
        return proofs(challenge).anyMatch(own -> given.stream().anyMatch(other -> MessageDigest.isEqual(own, other)));
    }

    private Stream<byte[]> proofs(byte[] challenge) {
        String purpose = String.join(" ", PURPOSE, member, HexFormat.of().formatHex(challenge));
        return secrets.stream().map(secret -> {
            try {
                return SecretIdentity.seed(purpose, SecretCertificate.ITERATIONS, secret);
            } catch (GeneralSecurityException e) {
                throw new GatewayException(Category.FATAL, "this Java derives no key from clusterSecret: " + e, e);
            }
        });
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "SecretProof of " + member;
    }
}
