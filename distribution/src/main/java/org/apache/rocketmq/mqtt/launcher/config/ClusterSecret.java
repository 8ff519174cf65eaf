// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.member.SecretCertificate;

/**
 * The secrets from which the TLS of separate members derives.
 *
 * @param other accepted too while the secret changes; may be empty
 */
public record ClusterSecret(String own, String other) {

    /** Ends the message of a start without a secret. It shows none, because logs have it too. */
    public static final String LINE_TO_ADD =
            "Add the line clusterSecret=SECRET to conf/service.conf, the same on all hosts."
                    + " For SECRET, take the output of: openssl rand -hex 32";

    /** Empty without {@code clusterSecret}. */
    static Optional<ClusterSecret> of(Validation checked) {
        return checked.find(ClusterKeys.SECRET)
                .map(secret -> new ClusterSecret(secret, checked.get(ClusterKeys.OTHER_SECRET)));
    }

    public List<String> accepted() {
        return other.isEmpty() ? List.of(own) : List.of(own, other);
    }

    /** Writes the key and the certificates to a folder. The certificate is valid for the hosts of the members. */
    public TlsFiles tls(Path folder, List<String> members) throws IOException {
        TlsFiles derived = SecretCertificate.write(folder, own, members);
        return new TlsFiles(
                derived.certificate(), derived.key(), SecretCertificate.trustAlso(derived, other, members, List.of()));
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "ClusterSecret";
    }
}
