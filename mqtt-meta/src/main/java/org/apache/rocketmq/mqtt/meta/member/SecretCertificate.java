// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.security.auth.x500.X500Principal;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.MetaSettings;

/**
 * Derives the TLS identity of the members from the secret of a cluster. All processes with the secret get the same
 * Ed25519 key, and trust only that key. The JDK cannot write certificates, so this class encodes one (RFC 5280, RFC
 * 8410).
 */
public final class SecretCertificate {

    private static final String ALGORITHM = "Ed25519";
    private static final String PURPOSE = "rocketmq-mqtt metadata TLS 1";

    /** Every host that connects gets the public key, and can test guesses with it. All nodes need the same number. */
    private static final int ITERATIONS = 100_000;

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

    private SecretCertificate() {}

    /**
     * Writes the key and the certificate to a folder, for its owner only.
     *
     * @param members the addresses for which the certificate is valid
     */
    public static TlsFiles write(Path folder, String secret, List<String> members) throws IOException {
        Path key = Files.createDirectories(folder).resolve("key.pem");
        Path certificate = folder.resolve("certificate.pem");
        try {
            KeyPair pair = keyPair(secret);
            AtomicFile.writeSecret(key, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
            AtomicFile.writeSecret(certificate, pem("CERTIFICATE", certificate(pair, members)));
        } catch (GeneralSecurityException e) {
            throw new GatewayException(
                    Category.FATAL, "this Java derives no key from clusterSecret (expected: metaTls=true): " + e, e);
        }
        return new TlsFiles(certificate, key, certificate);
    }

    /**
     * Writes a file with all certificates to trust, beside the derived ones.
     *
     * @param otherSecret empty if there is none
     */
    public static Path trustAlso(
            TlsFiles derived, String otherSecret, List<String> members, List<X509Certificate> authorities)
            throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(Files.readAllBytes(derived.trust()));
        try {
            if (!otherSecret.isEmpty()) {
                all.writeBytes(pem("CERTIFICATE", certificate(keyPair(otherSecret), members)));
            }
            for (X509Certificate authority : authorities) {
                all.writeBytes(pem("CERTIFICATE", authority.getEncoded()));
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("a certificate cannot be encoded: " + e, e);
        }
        Path file = derived.trust().resolveSibling("trust.pem");
        AtomicFile.writeSecret(file, all.toByteArray());
        return file;
    }

    /** The JDK computes the public key only while it generates a pair. */
    private static KeyPair keyPair(String secret) throws GeneralSecurityException {
        byte[] seed = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                .generateSecret(new PBEKeySpec(secret.toCharArray(), ascii(PURPOSE), ITERATIONS, SEED_BITS))
                .getEncoded();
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

    private static byte[] certificate(KeyPair pair, List<String> members) throws GeneralSecurityException, IOException {
        byte[] algorithm = der(SEQUENCE, HexFormat.of().parseHex(OID_ED25519));
        byte[] name = new X500Principal("CN=clusterSecret").getEncoded();
        byte[][] hosts = new byte[members.size()][];
        for (int i = 0; i < hosts.length; i++) {
            hosts[i] = alternativeName(MetaSettings.host(members.get(i)));
        }
        byte[] names =
                der(SEQUENCE, HexFormat.of().parseHex(OID_ALTERNATIVE_NAMES), der(OCTET_STRING, der(SEQUENCE, hosts)));
        byte[] content = der(
                SEQUENCE,
                der(VERSION, der(INTEGER, new byte[] {2})),
                der(INTEGER, new byte[] {1}),
                algorithm,
                name,
                der(SEQUENCE, der(UTC_TIME, ascii("700101000000Z")), der(GENERALIZED_TIME, ascii("99991231235959Z"))),
                name,
                pair.getPublic().getEncoded(),
                der(EXTENSIONS, der(SEQUENCE, names)));
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(pair.getPrivate());
        signature.update(content);
        return der(SEQUENCE, content, algorithm, der(BIT_STRING, new byte[] {0}, signature.sign()));
    }

    private static byte[] alternativeName(String host) throws IOException {
        return MetaSettings.isName(host)
                ? der(DNS_NAME, ascii(host.replaceFirst("\\.$", "")))
                : der(IP_ADDRESS, InetAddress.getByName(host).getAddress());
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

    private static byte[] pem(String label, byte[] content) {
        return ascii("-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, ascii("\n")).encodeToString(content) + "\n-----END " + label + "-----\n");
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
