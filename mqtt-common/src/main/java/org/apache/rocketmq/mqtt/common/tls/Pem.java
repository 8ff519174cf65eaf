// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads certificates, private keys and revocation lists from PEM files (RFC 7468). Other content is skipped. A file
 * that ends inside a block is refused, because it may be incomplete. Errors are {@link GatewayException}s of category
 * FATAL with the name of the file, but without its content.
 */
public final class Pem {

    private static final Logger LOG = LoggerFactory.getLogger(Pem.class);

    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String PKCS8 = "PRIVATE KEY";
    private static final String CRL = "X509 CRL";
    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";
    private static final int DER_SEQUENCE = 0x30;
    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA");

    private Pem() {}

    /** Reads all certificates of a file, at least one, in file order. */
    public static List<X509Certificate> certificates(Path file) {
        return certificates(new FileSnapshot(List.of(file)), file);
    }

    /** Reads all certificates of a file in a snapshot, at least one, in file order. */
    public static List<X509Certificate> certificates(FileSnapshot contents, Path file) {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (String block : blocks(contents, file, CERTIFICATE)) {
                byte[] encoded = bytes(file, CERTIFICATE, block);
                certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded)));
            }
        } catch (CertificateException e) {
            throw invalid(
                    file,
                    "not a PEM file of certificates: number " + (certificates.size() + 1) + ": " + e.getMessage(),
                    e);
        }
        if (certificates.isEmpty()) {
            throw invalid(file, "contains no certificate (expected: BEGIN " + CERTIFICATE + ")", null);
        }
        return certificates;
    }

    /**
     * Reads the chain of a private key: its certificate first, and then each issuer. The file may have any order.
     * Certificates that are no part of the chain are left out, with a warning.
     *
     * @throws GatewayException also if no certificate has this key
     */
    public static List<X509Certificate> chain(FileSnapshot contents, Path certificates, Path keyFile) {
        List<X509Certificate> all = certificates(contents, certificates);
        PrivateKey key = key(contents, keyFile);
        X509Certificate own = all.stream()
                .filter(each -> isKeyOf(key, each))
                .findFirst()
                .orElseThrow(() -> notKeyOf(all.get(0), keyFile));
        List<X509Certificate> chain = ChainOrder.from(own, all);
        all.stream()
                .filter(each -> !chain.contains(each))
                .forEach(each -> LOG.warn(
                        "{}: {} is not sent (expected: only the certificate of the key, and its issuers)",
                        certificates,
                        each.getSubjectX500Principal()));
        return chain;
    }

    private static GatewayException notKeyOf(X509Certificate certificate, Path keyFile) {
        return invalid(keyFile, "not the key of its certificate, " + certificate.getSubjectX500Principal(), null);
    }

    public static PrivateKey key(Path file) {
        return key(new FileSnapshot(List.of(file)), file);
    }

    /** Reads the first private key. @throws GatewayException also if it does not match the certificate */
    public static PrivateKey key(FileSnapshot contents, Path file, X509Certificate certificate) {
        PrivateKey key = key(contents, file);
        if (!isKeyOf(key, certificate)) {
            throw notKeyOf(certificate, file);
        }
        return key;
    }

    private static PrivateKey key(FileSnapshot contents, Path file) {
        List<String> blocks = blocks(contents, file, PKCS8);
        if (blocks.isEmpty()) {
            boolean other = FileText.ofAscii(contents.of(file)).contains(PKCS8 + DASHES);
            throw invalid(
                    file,
                    other
                            ? "the key is encrypted or not PKCS#8 (to convert it: openssl pkcs8 -topk8 -nocrypt)"
                            : "contains no private key (expected: BEGIN " + PKCS8 + ")",
                    null);
        }
        PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(bytes(file, PKCS8, blocks.get(0)));
        for (String algorithm : KEY_ALGORITHMS) {
            PrivateKey key = key(algorithm, encoded);
            if (key != null) {
                return key;
            }
        }
        throw invalid(file, "private key of an unknown algorithm (expected: one of " + KEY_ALGORITHMS + ")", null);
    }

    /** Returns null if the key has another algorithm. */
    private static @Nullable PrivateKey key(String algorithm, PKCS8EncodedKeySpec encoded) {
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
        } catch (InvalidKeySpecException e) {
            return null;
        } catch (NoSuchAlgorithmException e) {
            throw new GatewayException(
                    Category.FATAL, "this Java version does not support keys of algorithm " + algorithm, e);
        }
    }

    public static boolean isKeyOf(PrivateKey key, X509Certificate certificate) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "EdDSA";
        };
        try {
            byte[] sample = "a sample".getBytes(StandardCharsets.US_ASCII);
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(sample);
            byte[] signature = signing.sign();
            Signature verifying = Signature.getInstance(algorithm);
            verifying.initVerify(certificate.getPublicKey());
            verifying.update(sample);
            return verifying.verify(signature);
        } catch (GeneralSecurityException e) { // the algorithms or key sizes differ
            return false;
        }
    }

    /** Reads all revocation lists of a file, at least one, in PEM format, or a single list in DER format. */
    static List<X509CRL> revocationLists(FileSnapshot contents, Path file) {
        byte[] all = contents.of(file);
        List<X509CRL> lists = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            if (all.length > 0 && all[0] == DER_SEQUENCE) {
                lists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(all)));
            } else {
                for (String block : blocks(contents, file, CRL)) {
                    lists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(bytes(file, CRL, block))));
                }
            }
        } catch (CertificateException | CRLException e) {
            throw invalid(file, "not a revocation list, PEM or DER: " + e.getMessage(), e);
        }
        if (lists.isEmpty()) {
            throw invalid(file, "contains no revocation list (expected: BEGIN " + CRL + ", or DER)", null);
        }
        return lists;
    }

    /** Returns the Base64 text of all blocks with a label. */
    private static List<String> blocks(FileSnapshot contents, Path file, String wanted) {
        List<String> blocks = new ArrayList<>();
        String label = null; // of the block that has begun
        StringBuilder base64 = new StringBuilder();
        for (String line : FileText.ofAscii(contents.of(file)).lines().toList()) {
            String text = line.strip();
            if (label == null) {
                if (text.startsWith(BEGIN) && text.endsWith(DASHES)) {
                    label = text.substring(BEGIN.length(), text.length() - DASHES.length());
                    base64.setLength(0);
                }
            } else if (text.equals(END + label + DASHES)) {
                if (label.equals(wanted)) {
                    blocks.add(base64.toString());
                }
                label = null;
            } else if (text.startsWith(DASHES)) {
                break;
            } else {
                base64.append(text);
            }
        }
        if (label != null) {
            throw invalid(file, "the " + label + " block has no end", null);
        }
        return blocks;
    }

    private static byte[] bytes(Path file, String label, String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw invalid(file, "the " + label + " block is not Base64", null);
        }
    }

    private static GatewayException invalid(Path file, String what, @Nullable Exception cause) {
        return new GatewayException(Category.FATAL, file + ": " + what, cause);
    }
}
