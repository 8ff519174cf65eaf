// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;

/**
 * Settings of the HTTP pages for monitoring.
 *
 * @param address on which they listen; port 0 for any free port
 * @param token that {@code /metrics} and {@code /status} require; empty: none
 * @param tls files for HTTPS; empty: plain HTTP
 * @param signIn applies only to gateways
 */
public record AdminSettings(InetSocketAddress address, String token, Optional<TlsFiles> tls, SignInSettings signIn) {

    /** Without the token. */
    @Override
    public String toString() {
        return "AdminSettings[" + address + (token.isEmpty() ? ", open" : ", with a token") + ", " + scheme() + "]";
    }

    public String scheme() {
        return tls.isPresent() ? "https" : "http";
    }

    /** If other hosts can reach the address, there must be a token, or {@code adminOpen}. */
    static AdminSettings of(Validation checked, Key<String> host, Key<Integer> port) {
        AdminSettings settings = new AdminSettings(
                new InetSocketAddress(checked.get(host), checked.get(port)),
                checked.get(AdminKeys.TOKEN),
                ClusterTls.ofAdmin(checked),
                SignInChoice.read(checked));
        boolean isLocal =
                checked.address(host).map(InetAddress::isLoopbackAddress).orElse(true);
        if (!isLocal && settings.token.isEmpty() && !checked.get(AdminKeys.OPEN)) {
            checked.fault(
                    host,
                    checked.get(host),
                    "127.0.0.1, or adminToken set, or adminOpen=true: other hosts could read /metrics and /status");
        }
        return settings;
    }

    /** The token that a process with this configuration requires; empty: none. */
    public static String token(Path directory, Map<String, String> environment) {
        return ConfigurationReader.read(directory, environment).get(AdminKeys.TOKEN);
    }

    /** The certificate that a process with this configuration uses for HTTPS; empty: it uses plain HTTP. */
    public static Optional<Path> certificate(Path directory, Path home, Map<String, String> environment) {
        Configuration values = ConfigurationReader.read(directory, home, environment);
        return values.find(AdminKeys.TLS_CERTIFICATE)
                .filter(set -> values.get(AdminKeys.TLS))
                .map(home::resolve);
    }
}
