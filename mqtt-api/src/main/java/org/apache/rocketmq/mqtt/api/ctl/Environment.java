// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.imports.IoFailure;
import org.apache.rocketmq.mqtt.common.file.EncodingException;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.jspecify.annotations.Nullable;

/**
 * Which gateway to ask, and with which token, as environment variables tell. The script sets those of its installation
 * that the user has not set.
 */
record Environment(Map<String, String> variables) {

    private static final String URL = "MQTT_ADMIN_URL";
    private static final String TOKEN = "MQTT_ADMIN_TOKEN";
    private static final String TOKEN_FILE = "MQTT_ADMIN_TOKEN_FILE";
    private static final String CERTIFICATE = "MQTT_ADMIN_CERTIFICATE";

    /** Set by the script if the gateway is that of the installation. */
    private static final String LOCAL_TOKEN_FILE = "MQTT_LOCAL_TOKEN_FILE";

    /** Name of the token that the configuration of a gateway has for monitoring systems. */
    private static final String OF_MONITORING = "adminToken";

    private static final int MAX_PORT = 65_535;

    private String get(String name) {
        return variables.getOrDefault(name, "");
    }

    /** @throws CommandException if there is no gateway to ask, or a variable is wrong */
    ApiClient client() {
        if (get(URL).isEmpty()) {
            throw new CommandException(
                    ExitCode.NOT_REACHABLE,
                    "no gateway runs in this installation (expected: bin/mqtt.sh start; MQTT_HOME, if it has a home"
                            + " folder of its own; or " + URL + ", and " + TOKEN_FILE + " or " + TOKEN + ")");
        }
        if (!isUrl(get(URL))) {
            throw new UsageException(URL + ": " + get(URL) + " (expected: such as http://127.0.0.1:9090)");
        }
        if (override() == null) {
            return withoutToken();
        }
        ApiClient client = client(get(TOKEN).isEmpty() ? read(get(TOKEN_FILE)) : get(TOKEN));
        return !get(TOKEN).isEmpty() && hasLocalToken() && isOfMonitoring(client) ? withoutToken() : client;
    }

    private static boolean isUrl(String text) {
        try {
            URI url = new URI(text);
            return text.matches("https?://[^/].*") && url.toURL().getPort() <= MAX_PORT;
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) { // the caller names it
            return false;
        }
    }

    /** A sign-in that has ended is still sent: the command must not silently run as the gateway's own admin. */
    private ApiClient withoutToken() {
        return client(login().exists() ? login().secret() : hasLocalToken() ? read(get(LOCAL_TOKEN_FILE)) : "");
    }

    private boolean hasLocalToken() {
        return !get(LOCAL_TOKEN_FILE).isEmpty() && Files.isReadable(Path.of(get(LOCAL_TOKEN_FILE)));
    }

    private @Nullable String override() {
        return Stream.of(TOKEN, TOKEN_FILE)
                .filter(name -> !get(name).isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** Each URL has its own file, so that a secret never goes to another cluster. */
    Login login() {
        Path folder = get("XDG_CONFIG_HOME").isEmpty()
                ? Path.of(get("HOME").isEmpty() ? System.getProperty("user.home") : get("HOME"), ".config")
                : Path.of(get("XDG_CONFIG_HOME"));
        return new Login(folder.resolve("mqttctl").resolve(ApiClient.encode(get(URL))), override());
    }

    private static String read(String file) {
        try {
            return FileText.of(Files.readAllBytes(Path.of(file))).strip();
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.FAILED, file + ": " + IoFailure.of(e) + " (expected: a file with a token)");
        } catch (EncodingException e) {
            throw new CommandException(ExitCode.FAILED, file + ", " + e.getMessage());
        }
    }

    private ApiClient client(String token) {
        if (token.strip().lines().count() > 1) { // not repeated, because it is a secret
            throw new CommandException(ExitCode.FAILED, "the token has several lines (expected: one)");
        }
        return new ApiClient(
                get(URL).replaceFirst("/+$", ""),
                token.strip(),
                get(CERTIFICATE).isEmpty() ? null : Path.of(get(CERTIFICATE)));
    }

    /** The gateway has a key with the same variable. In its container, the variable is meant for the gateway. */
    private static boolean isOfMonitoring(ApiClient client) {
        try {
            JsonElement name = client.send("GET", "/self", null).body().get("name");
            return name != null && name.getAsString().equals(OF_MONITORING);
        } catch (IOException e) { // the command has the same problem, and reports it
            return false;
        }
    }
}
