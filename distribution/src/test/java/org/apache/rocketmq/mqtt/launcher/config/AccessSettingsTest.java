// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.cs.auth.FileAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.HttpAuthSettings;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Anonymous;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Certificate;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Hmac;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Http;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Jwt;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Method;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Own;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Users;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccessSettingsTest {

    private static final String SECRET = "x".repeat(48);

    @TempDir
    Path home = Path.of("");

    private Settings load(Map<String, String> environment) {
        return Settings.load(home.resolve("no-conf"), home, environment);
    }

    private List<Method> methods(Map<String, String> environment) {
        return load(environment).access().methods();
    }

    private JwtSettings jwt(Map<String, String> environment) {
        return methods(environment).stream()
                .map(method -> ((Jwt) method).settings())
                .findFirst()
                .orElseThrow();
    }

    private List<String> faults(Map<String, String> environment) {
        return TestSettings.faults(() -> load(environment));
    }

    @Test
    void methodsKeepTheConfiguredOrder() throws IOException {
        Path users = Files.createDirectories(home.resolve("conf")).resolve("users");
        Files.createFile(users);

        assertThat(methods(Map.of("MQTT_AUTH", "x509, org.example.Mine ,file,anonymous", "MQTT_PASSWORD_THREADS", "3")))
                .containsExactly(
                        new Certificate(X509Authenticator.Name.CN, X509Authenticator.As.CLIENT, ""),
                        new Own("org.example.Mine", Optional.empty()),
                        new Users(new FileAuthenticator.Settings(users, 3, "")),
                        new Anonymous());
    }

    @Test
    void storedUsersNeedNoFile() {
        assertThat(load(Map.of("MQTT_AUTH", "file", "MQTT_USERS_FILE", "none"))
                        .access()
                        .methods())
                .singleElement()
                .isInstanceOfSatisfying(
                        AccessSettings.Users.class,
                        users -> assertThat(users.settings().file()).hasContent(""));
    }

    @Test
    void missingPasswordFileIsExplained() {
        Path other = home.resolve("other");

        assertThat(faults(Map.of("MQTT_AUTH", "file")))
                .singleElement()
                .asString()
                .endsWith(
                        "service.conf: usersFile: " + home.resolve("conf/users")
                                + " (expected: a file that exists; to create it: bin/mqtt.sh passwd USER; or none, for stored users only)");
        assertThat(faults(Map.of("MQTT_AUTH", "file", "MQTT_USERS_FILE", "other")))
                .containsExactly("environment: MQTT_USERS_FILE: " + other
                        + " (expected: a file that exists; to create it: bin/mqtt.sh passwd -f " + other
                        + " USER; or none, for stored users only)");
    }

    @Test
    void keysNameWhereALoginHasItsTenant() {
        assertThat(methods(Map.of(
                        "MQTT_AUTH", "x509,jwt,http",
                        "MQTT_X509_TENANT", "ou",
                        "MQTT_LOGIN_TENANT_FIELD", "org",
                        "MQTT_JWT_SECRET", "s".repeat(32),
                        "MQTT_HTTP_AUTH_URL", "https://example.org/auth")))
                .satisfiesExactly(
                        method -> assertThat(method).hasFieldOrPropertyWithValue("tenantPart", "OU"),
                        method -> assertThat(method).hasFieldOrPropertyWithValue("settings.tenantClaim", "org"),
                        method -> assertThat(method).hasFieldOrPropertyWithValue("settings.tenantMember", "org"));
    }

    @Test
    void certificateKeysSelectNameAndUse() {
        assertThat(methods(Map.of("MQTT_AUTH", "x509", "MQTT_X509_NAME", "dns", "MQTT_X509_AS", "user")))
                .containsExactly(new Certificate(X509Authenticator.Name.DNS, X509Authenticator.As.USER, ""));
    }

    @Test
    void tokensNeedKeys() {
        assertThat(faults(Map.of("MQTT_AUTH", "jwt")))
                .singleElement()
                .asString()
                .endsWith("jwtKeysUrl: not set (expected: jwtKeysUrl, jwtKeysFile or jwtSecret, because auth=jwt)");
    }

    @Test
    void algorithmsFitTheSecretAndTheKeys() {
        assertThat(jwt(Map.of("MQTT_AUTH", "jwt", "MQTT_JWT_SECRET", SECRET)).algorithms())
                .containsExactlyInAnyOrder("HS256", "HS384");
        assertThat(jwt(Map.of(
                                "MQTT_AUTH",
                                "jwt",
                                "MQTT_JWT_KEYS_URL",
                                "https://example.org/keys",
                                "MQTT_JWT_AUDIENCE",
                                "mqtt"))
                        .algorithms())
                .hasSize(9)
                .contains("RS256", "PS512", "ES384")
                .noneMatch(name -> name.startsWith("HS"));
        assertThat(jwt(Map.of(
                                "MQTT_AUTH",
                                "jwt",
                                "MQTT_JWT_KEYS_URL",
                                "http://127.0.0.1:8080/keys",
                                "MQTT_JWT_AUDIENCE",
                                "none",
                                "MQTT_JWT_ALGORITHMS",
                                "ES256,RS256"))
                        .algorithms())
                .isEqualTo(Set.of("ES256", "RS256"));
    }

    @Test
    void keysFromAUrlNeedAnAudience() {
        assertThat(faults(Map.of("MQTT_AUTH", "jwt", "MQTT_JWT_KEYS_URL", "https://example.org/keys")))
                .singleElement()
                .asString()
                .contains("jwtAudience: not set", "or none");
    }

    @Test
    void noneMayHaveCapitalLetters() {
        JwtSettings tokens = jwt(Map.of(
                "MQTT_AUTH", "jwt",
                "MQTT_JWT_SECRET", SECRET,
                "MQTT_JWT_AUDIENCE", "None",
                "MQTT_LOGIN_RULES_FIELD", "NONE"));

        assertThat(List.of(tokens.audience(), tokens.rulesClaim())).containsOnly(JwtSettings.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "jwt, '', '', jwtAudience loginRulesField",
        "'jwt,http', mqtt, '', loginRulesField",
        "jwt, '', acl, jwtAudience",
        "jwt, none, none, ''",
        "http, '', '', loginRulesField",
        "http, '', none, ''",
        "anonymous, '', '', ''"
    })
    void anUpgradeNeedsOnlyTheKeysThatApply(String auth, String audience, String field, String expected) {
        Settings settings = load(Map.of(
                "MQTT_AUTH", auth,
                "MQTT_JWT_SECRET", SECRET,
                "MQTT_HTTP_AUTH_URL", "https://example.org/auth",
                "MQTT_JWT_AUDIENCE", audience,
                "MQTT_LOGIN_RULES_FIELD", field));

        assertThat(settings.access().missingForUpgrade().stream()
                        .map(text -> text.substring(0, text.indexOf(':')))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void algorithmWithoutAKeyIsAFault() {
        assertThat(faults(Map.of(
                        "MQTT_AUTH",
                        "jwt",
                        "MQTT_JWT_KEYS_URL",
                        "https://example.org/keys",
                        "MQTT_JWT_AUDIENCE",
                        "mqtt",
                        "MQTT_JWT_ALGORITHMS",
                        "RS256,HS256")))
                .singleElement()
                .asString()
                .endsWith("MQTT_JWT_ALGORITHMS: HS256 (expected: not that one, or a jwtSecret of its length)");
        assertThat(faults(Map.of(
                        "MQTT_AUTH", "jwt", "MQTT_JWT_SECRET", SECRET, "MQTT_JWT_ALGORITHMS", "HS256,HS512,RS256")))
                .hasSize(2);
    }

    @Test
    void shortSecretIsAFaultAndNotShown() {
        assertThat(faults(Map.of("MQTT_AUTH", "jwt", "MQTT_JWT_SECRET", "too-short")))
                .singleElement()
                .asString()
                .contains("MQTT_JWT_SECRET: (secret) (expected: at least 32 characters)")
                .doesNotContain("too-short");
    }

    @Test
    void httpServiceHasItsSettings() {
        Settings settings = load(Map.of(
                "MQTT_AUTH", "http",
                "MQTT_HTTP_AUTH_URL", "https://example.org/auth",
                "MQTT_HTTP_AUTH_TOKEN", "hush"));

        assertThat(settings.access().methods())
                .containsExactly(new Http(new HttpAuthSettings(
                        URI.create("https://example.org/auth"),
                        "hush",
                        Duration.ofSeconds(2),
                        256,
                        Duration.ofSeconds(30),
                        "",
                        "")));
        assertThat(settings.warnings()).isEmpty();
        assertThat(faults(Map.of("MQTT_AUTH", "http")))
                .singleElement()
                .asString()
                .contains("httpAuthUrl: not set");
    }

    @Test
    void urlsMayHaveHostsWithUnderscores() {
        Settings settings = load(Map.of(
                "MQTT_AUTH",
                "jwt,http",
                "MQTT_JWT_KEYS_URL",
                "https://my_issuer/keys",
                "MQTT_JWT_AUDIENCE",
                "mqtt",
                "MQTT_HTTP_AUTH_URL",
                "http://my_auth:8080/mqtt"));

        assertThat(settings.warnings()).anyMatch(warning -> warning.contains("passwords can be read on the way"));
    }

    @Test
    void httpWithoutTlsIsAWarning() {
        assertThat(load(Map.of("MQTT_AUTH", "http", "MQTT_HTTP_AUTH_URL", "http://example.org/auth"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("passwords can be read on the way");
    }

    @Test
    void secretsAreNotShown() {
        assertThat(new Hmac("u", "hush")).asString().doesNotContain("hush");
        assertThat(methods(Map.of(
                                "MQTT_AUTH", "jwt,http",
                                "MQTT_JWT_SECRET", SECRET,
                                "MQTT_HTTP_AUTH_URL", "https://example.org/auth",
                                "MQTT_HTTP_AUTH_TOKEN", "hush"))
                        .toString())
                .doesNotContain("hush", SECRET);
    }
}
