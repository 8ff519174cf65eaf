// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.HttpsURLConnection;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.PinnedCertificate;
import org.apache.rocketmq.mqtt.launcher.config.AdminSettings;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Prints a monitoring page of a process on this host, for the scripts. They do not use curl, because it may be missing,
 * and because its arguments would show the token to all users of the host. Exit code 1 if the page cannot be read or
 * reports an error.
 */
@Command(name = "page")
final class PageMain implements Callable<Integer> {

    private static final int PATIENCE_MILLIS = 10_000;

    @Mixin
    final Folders folders = new Folders();

    @Parameters(paramLabel = "URL")
    String url = "";

    public static void main(String[] args) {
        Commands.exit(new PageMain(), args);
    }

    @Override
    public Integer call() {
        try {
            HttpURLConnection connection = connection(url, folders.configuration, folders.home, System.getenv());
            boolean good = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST;
            try (InputStream page = good ? connection.getInputStream() : connection.getErrorStream()) {
                page.transferTo(System.out);
            }
            return good ? 0 : 1;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException | GatewayException e) {
            System.err.println(url + ": " + e);
            return 1;
        }
    }

    static HttpURLConnection connection(String url, Path configuration, Path home, Map<String, String> environment)
            throws IOException, GeneralSecurityException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection encrypted) {
            trust(encrypted, configuration, home, environment);
        }
        String token = token(configuration, environment);
        if (!token.isEmpty()) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        connection.setConnectTimeout(PATIENCE_MILLIS);
        connection.setReadTimeout(PATIENCE_MILLIS);
        return connection;
    }

    private static void trust(
            HttpsURLConnection connection, Path configuration, Path home, Map<String, String> environment)
            throws IOException, GeneralSecurityException {
        Path file = AdminSettings.certificate(configuration, home, environment)
                .orElseThrow(() -> new IOException("adminTls is not set in " + configuration));
        PinnedCertificate.require(connection, file);
    }

    /** Empty if the configuration has been changed since the start and now has faults. */
    private static String token(Path configuration, Map<String, String> environment) {
        try {
            return AdminSettings.token(configuration, environment);
        } catch (ConfigurationException e) {
            e.faults().forEach(System.err::println);
            return "";
        }
    }
}
