// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.api.imports.IoFailure;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.PinnedCertificate;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the API.
 *
 * @param server such as {@code http://127.0.0.1:9090}
 * @param certificate file of the only certificate to accept; null: those that the JDK trusts
 */
record ApiClient(
        String server,
        String token,
        @Nullable Path certificate,
        @Nullable String tenant) {
    private static final int PATIENCE_MILLIS = 30_000;

    ApiClient(String server, String token, @Nullable Path certificate) {
        this(server, token, certificate, null);
    }

    /** @param other null: that of the token */
    ApiClient within(@Nullable String other) {
        return new ApiClient(server, token, certificate, other);
    }

    /** @param status HTTP status */
    record Answer(int status, JsonObject body) {}

    static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** @throws IOException if the gateway cannot be reached, or does not answer in JSON */
    Answer send(String method, String path, @Nullable String body) throws IOException {
        return send(method, path, body, 0);
    }

    /** @param waitSeconds how long the gateway may hold its answer back on purpose */
    Answer send(String method, String path, @Nullable String body, int waitSeconds) throws IOException {
        String scope = tenant == null ? "" : (path.contains("?") ? "&" : "?") + "tenant=" + encode(tenant);
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(server + "/api/v1" + path + scope).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection encrypted && certificate != null) {
            trust(encrypted, certificate);
        }
        connection.setRequestMethod(method);
        connection.setRequestProperty("Authorization", "Bearer " + token);
        connection.setConnectTimeout(PATIENCE_MILLIS);
        connection.setReadTimeout(PATIENCE_MILLIS + waitSeconds * 1_000);
        if (body != null) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body.getBytes(StandardCharsets.UTF_8));
            }
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return new Answer(status, objectIn(text, status));
        }
    }

    private static JsonObject objectIn(String text, int status) throws ProtocolException {
        try {
            if (JsonParser.parseString(text) instanceof JsonObject object) {
                return object;
            }
        } catch (JsonParseException e) {
            throw new ProtocolException("status " + status + " without valid JSON");
        }
        throw new ProtocolException("status " + status + " without JSON");
    }

    /** The address, the cause of a failed request, and the remedy. */
    String describe(IOException failure) {
        String expected = switch (failure) {
            case SSLException _ -> "MQTT_ADMIN_CERTIFICATE with the gateway's certificate, or http:// if it has none";
            case SocketTimeoutException _ -> "a gateway that answers; a change may still have been made";
            case ConnectException _, UnknownHostException _ ->
                "a running gateway at this address; see bin/mqtt.sh status, or MQTT_ADMIN_URL";
            default -> "the REST API of a gateway, by default on port 9090, with https:// if it has a certificate";
        };
        return server + ": " + IoFailure.of(failure) + " (expected: " + expected + ")";
    }

    private static void trust(HttpsURLConnection connection, Path certificate) {
        try {
            PinnedCertificate.require(connection, certificate);
        } catch (GatewayException e) {
            throw new CommandException(ExitCode.FAILED, "MQTT_ADMIN_CERTIFICATE: " + e.getMessage());
        } catch (IOException | GeneralSecurityException e) {
            String cause = e instanceof IOException ofFile ? IoFailure.of(ofFile) : "no certificate";
            throw new CommandException(
                    ExitCode.NOT_REACHABLE,
                    certificate + ": " + cause + " (expected: the gateway's certificate in PEM)");
        }
    }
}
