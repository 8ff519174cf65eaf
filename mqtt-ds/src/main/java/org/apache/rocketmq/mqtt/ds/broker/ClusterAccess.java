// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import org.apache.rocketmq.mqtt.ds.broker.remoting.Credentials;

/** How to connect to a RocketMQ cluster: the only one if the name is empty, unsigned if the access key is empty. */
public record ClusterAccess(String cluster, String accessKey, String secretKey, Tls tls) {

    /** TLS with PEM files. Without {@code trust}, the JVM's authorities count. The key is PKCS#8, not encrypted. */
    public record Tls(boolean isOn, String trust, String certificate, String key) {

        public static final Tls NONE = new Tls(false, "", "", "");

        public Tls {
            if (certificate.isEmpty() != key.isEmpty()) {
                throw new IllegalArgumentException(
                        "RocketMQ TLS: a certificate and a key belong together, there is one only");
            }
            if (!isOn && !List.of(trust, certificate, key).stream().allMatch(String::isEmpty)) {
                throw new IllegalArgumentException("RocketMQ TLS: files are named, but it is off (expected: on)");
            }
        }
    }

    public Credentials credentials() {
        return new Credentials(accessKey, secretKey, tls.isOn, tls.trust, tls.certificate, tls.key);
    }

    @Override
    public String toString() {
        return "ClusterAccess[accessKey=" + accessKey + ", tls=" + tls + "]"; // without the secret
    }
}
