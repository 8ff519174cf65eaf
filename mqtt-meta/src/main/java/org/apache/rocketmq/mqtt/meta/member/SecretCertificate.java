// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.tls.SecretIdentity;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.MetaSettings;

/** Writes the TLS identity of the members, which derives from the secret of a cluster, to PEM files. */
public final class SecretCertificate {

    private static final String PURPOSE = "rocketmq-mqtt metadata TLS 1";

    /** Every host that connects gets the public key, and can test guesses with it. All nodes need the same number. */
    static final int ITERATIONS = 100_000;

    private SecretCertificate() {}

    /**
     * Writes the key, the certificate and its authority to a folder, for its owner only.
     *
     * @param members the addresses for which the certificate is valid
     */
    public static TlsFiles write(Path folder, String secret, List<String> members) throws IOException {
        Path key = Files.createDirectories(folder).resolve("key.pem");
        Path certificate = folder.resolve("certificate.pem");
        Path authority = folder.resolve("authority.pem");
        try {
            SecretIdentity derived = derive(secret, members);
            AtomicFile.writeSecret(key, pem("PRIVATE KEY", derived.key().getEncoded()));
            AtomicFile.writeSecret(
                    certificate, pem("CERTIFICATE", derived.certificate().getEncoded()));
            AtomicFile.writeSecret(
                    authority, pem("CERTIFICATE", derived.authority().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new GatewayException(
                    Category.FATAL, "this Java derives no key from clusterSecret (expected: metaTls=true): " + e, e);
        }
        return new TlsFiles(certificate, key, authority);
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
                all.writeBytes(pem(
                        "CERTIFICATE", derive(otherSecret, members).authority().getEncoded()));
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

    private static SecretIdentity derive(String secret, List<String> members)
            throws GeneralSecurityException, IOException {
        List<byte[]> hosts = new ArrayList<>();
        for (String member : members) {
            String host = MetaSettings.host(member);
            hosts.add(
                    MetaSettings.isName(host)
                            ? SecretIdentity.dnsName(host)
                            : SecretIdentity.ipAddress(InetAddress.getByName(host)));
        }
        return SecretIdentity.derive(PURPOSE, ITERATIONS, secret, hosts);
    }

    private static byte[] pem(String label, byte[] content) {
        return ascii("-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, ascii("\n")).encodeToString(content) + "\n-----END " + label + "-----\n");
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
