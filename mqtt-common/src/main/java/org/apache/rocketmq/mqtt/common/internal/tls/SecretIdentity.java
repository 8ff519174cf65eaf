// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.security.auth.x500.X500Principal;

/**
 * A TLS identity that derives from a secret. All processes with the secret get the same Ed25519 key, and trust only that
 * key. The JDK cannot write certificates, so this class encodes one (RFC 5280, RFC 8410).
 *
 * @param authority has the same key, and vouches for the certificates of all processes. Their lists of hosts may differ,
 *     and the JDK accepts another certificate than the trusted one only from an authority
 */
public record SecretIdentity(PrivateKey key, X509Certificate certificate, X509Certificate authority) {

    private static final String ALGORITHM = "Ed25519";

    private static final int SEED_BITS = 256;

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;
    private static final int VERSION = 0xA0;
    private static final int EXTENSIONS = 0xA3;

    private static final String OID_ED25519 = "06032b6570";
    private static final String OID_ALTERNATIVE_NAMES = "0603551d11";

    /** The critical extension basicConstraints, with cA set. */
    private static final String IS_AUTHORITY = "300f0603551d130101ff040530030101ff";

    /**
     * @param purpose each purpose gets another key from the same secret
     * @param iterations of PBKDF2, which slow down each guess of the secret. All processes need the same number
     * @param hosts for which the certificate is valid, from {@link #dnsName} and {@link #ipAddress}; at least one
     */
    public static SecretIdentity derive(String purpose, int iterations, String secret, List<byte[]> hosts)
            throws GeneralSecurityException {
        KeyPair pair = keyPair(purpose, iterations, secret);
        byte[] names = der(
                SEQUENCE,
                HexFormat.of().parseHex(OID_ALTERNATIVE_NAMES),
                der(OCTET_STRING, der(SEQUENCE, hosts.toArray(byte[][]::new))));
        return new SecretIdentity(
                pair.getPrivate(), sign(pair, names), sign(pair, HexFormat.of().parseHex(IS_AUTHORITY)));
    }

    public static byte[] dnsName(String name) {
        return der(DNS_NAME, ascii(name.replaceFirst("\\.$", "")));
    }

    public static byte[] ipAddress(InetAddress address) {
        return der(IP_ADDRESS, address.getAddress());
    }

    /** The 32 bytes that derive from a secret; the parameters are those of {@link #derive}. */
    public static byte[] seed(String purpose, int iterations, String secret) throws GeneralSecurityException {
        return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                .generateSecret(new PBEKeySpec(secret.toCharArray(), ascii(purpose), iterations, SEED_BITS))
                .getEncoded();
    }

    /** The JDK computes the public key only while it generates a pair. */
    private static KeyPair keyPair(String purpose, int iterations, String secret) throws GeneralSecurityException {
        byte[] seed = seed(purpose, iterations, secret);
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
        generator.initialize(NamedParameterSpec.ED25519, new Seed(seed));
        KeyPair pair = generator.generateKeyPair();
        if (!(pair.getPrivate() instanceof EdECPrivateKey key)
                || key.getBytes().filter(bytes -> Arrays.equals(bytes, seed)).isEmpty()) {
            throw new GeneralSecurityException(generator.getProvider() + " has not used the given seed");
        }
        return pair;
    }

    /** Gives the generator the derived bytes in place of random ones. */
    private static final class Seed extends SecureRandom {

        private static final long serialVersionUID = 1;

        private final byte[] derived;

        Seed(byte[] derived) {
            this.derived = derived;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(derived, 0, bytes, 0, Math.min(derived.length, bytes.length));
        }
    }

    private static X509Certificate sign(KeyPair pair, byte[] extension) throws GeneralSecurityException {
        byte[] algorithm = der(SEQUENCE, HexFormat.of().parseHex(OID_ED25519));
        byte[] name = new X500Principal("CN=clusterSecret").getEncoded();
        byte[] content = der(
                SEQUENCE,
                der(VERSION, der(INTEGER, new byte[] {2})),
                der(INTEGER, new byte[] {1}),
                algorithm,
                name,
                der(SEQUENCE, der(UTC_TIME, ascii("700101000000Z")), der(GENERALIZED_TIME, ascii("99991231235959Z"))),
                name,
                pair.getPublic().getEncoded(),
                der(EXTENSIONS, der(SEQUENCE, extension)));
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(pair.getPrivate());
        signature.update(content);
        byte[] signed = der(SEQUENCE, content, algorithm, der(BIT_STRING, new byte[] {0}, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }

    /** A tag, the length, and the parts. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >> (i * Byte.SIZE));
            }
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Omits the private key. */
    @Override
    public String toString() {
        return "SecretIdentity";
    }
}
