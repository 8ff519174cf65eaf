// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Abstained;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** The JSON request and response of {@link HttpAuthenticator}. */
final class HttpAuthJson {

    /** Omits members that are null. */
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    private HttpAuthJson() {}

    /** Values that the client has not sent are omitted. */
    static String request(Credentials credentials) {
        JsonObject request = new JsonObject();
        request.addProperty("clientId", credentials.client().value());
        request.addProperty("username", credentials.username());
        Payload password = credentials.password();
        if (password != null) {
            String text = PlainText.ofUtf8(password.bytes()); // MQTT allows any bytes
            request.addProperty("password", text);
            request.addProperty(
                    "passwordBase64", text == null ? Base64.getEncoder().encodeToString(password.bytes()) : null);
        }
        request.addProperty("address", credentials.remoteAddress());
        request.addProperty("certificateSubject", subject(credentials));
        request.addProperty(
                "tenant",
                credentials.tenant().isDefault() ? null : credentials.tenant().name());
        return GSON.toJson(request);
    }

    /** Returns the distinguished name (RFC 2253); null without a certificate. */
    static @Nullable String subject(Credentials credentials) {
        X509Certificate certificate = credentials.certificate();
        return certificate == null
                ? null
                : certificate.getSubjectX500Principal().getName();
    }

    /** @throws GatewayException RETRY if the response is not valid */
    static Verdict verdict(byte[] body, Credentials credentials, LoginRuleReader rules, TenantField tenant) {
        try {
            if (!(JsonParser.parseString(new String(body, StandardCharsets.UTF_8)) instanceof JsonObject response)) {
                throw new IllegalArgumentException("not a JSON object");
            }
            return switch (String.valueOf(string(response, "result"))) {
                case "allow" -> {
                    Map<?, ?> members = GSON.fromJson(response, Map.class);
                    yield tenant.addTo(
                            rules.withRules(accepted(response, credentials, rules.isEnabled()), members), members);
                }
                case "deny" -> new Refused(Cause.BAD_CREDENTIALS);
                case "ignore" -> new Abstained();
                default -> throw new IllegalArgumentException("no result (expected: allow, deny or ignore)");
            };
        } catch (JsonParseException | IllegalArgumentException | DateTimeException | ArithmeticException e) {
            throw new GatewayException(Category.RETRY, "invalid response: " + e.getMessage(), e);
        }
    }

    private static Accepted accepted(JsonObject response, Credentials credentials, boolean hasRules) {
        String user = string(response, "user");
        String client = string(response, "clientId");
        String shown = credentials.username();
        // rules in the form of EMQX end with its expire_at
        JsonElement expiry = response.get(hasRules && !response.has("expiresAt") ? "expire_at" : "expiresAt");
        return new Accepted(
                user != null ? user : shown == null ? "" : shown,
                client == null ? null : new ClientId(client),
                expiry == null || expiry.isJsonNull() ? null : Instant.ofEpochSecond(number(expiry)));
    }

    private static long number(JsonElement value) {
        if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isNumber()) {
            throw new IllegalArgumentException("expiresAt is not a number (expected: seconds since 1970)");
        }
        return value.getAsBigDecimal().toBigInteger().longValueExact();
    }

    /** Returns null if the member is missing or null. */
    private static @Nullable String string(JsonObject response, String name) {
        JsonElement value = response.get(name);
        if (value == null || value.isJsonNull()) {
            return null;
        }
        if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isString()) {
            throw new IllegalArgumentException(name + " is not a string");
        }
        return value.getAsString();
    }
}
