// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.auth.FileAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.HttpAuthSettings;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator;

/** How clients prove their identity, in the order in which the gateway tries the methods. */
public record AccessSettings(List<Method> methods) {

    private static final Set<String> WITH_KEYS =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

    private static final String AUDIENCES =
            "an aud that only the devices' tokens have, or none if these tokens have no aud";

    public sealed interface Method {}

    public record Anonymous() implements Method {}

    /** As {@link Anonymous}, for clients with a loopback address. */
    public record LocalAnonymous() implements Method {}

    public record Hmac(String username, String secretKey) implements Method {
        @Override
        public String toString() {
            return "Hmac[username=" + username + "]";
        }
    }

    public record Users(FileAuthenticator.Settings settings) implements Method {}

    public record Jwt(JwtSettings settings) implements Method {}

    /** @param tenantPart of the subject; empty: none */
    public record Certificate(X509Authenticator.Name name, X509Authenticator.As as, String tenantPart)
            implements Method {}

    public record Http(HttpAuthSettings settings) implements Method {}

    /** A class of the user, with an optional file of its parameters. */
    public record Own(String className, Optional<Path> properties) implements Method {}

    /**
     * A text for each unset key that an installation of an earlier release must set. That release accepted each audience
     * and ignored {@code acl}. The gateway cannot know what the logins of a fleet carry, and would refuse them all.
     */
    public List<String> missingForUpgrade() {
        List<String> missing = new ArrayList<>();
        if (methods.stream()
                .anyMatch(each ->
                        each instanceof Jwt(var tokens) && tokens.audience().isEmpty())) {
            missing.add(AuthKeys.JWT_AUDIENCE.name() + ": not set (expected: " + AUDIENCES + ")");
        }
        if (methods.stream()
                .anyMatch(each ->
                        (each instanceof Jwt(var tokens) && tokens.rulesClaim().isEmpty())
                                || (each instanceof Http(var service)
                                        && service.rulesMember().isEmpty()))) {
            missing.add(
                    AuthKeys.LOGIN_RULES.name()
                            + ": not set (expected: acl to apply the rules that logins carry, or none to ignore them as before)");
        }
        return missing;
    }

    static AccessSettings of(Validation checked) {
        List<Method> methods = new ArrayList<>();
        for (String name : checked.get(AuthKeys.AUTH)) {
            method(checked, name).ifPresent(methods::add);
        }
        return new AccessSettings(methods);
    }

    /** A gateway for trials listens only on loopback, so it needs no passwords. Its front must not open it to others. */
    static AccessSettings ofTrialWithFront(Validation checked) {
        List<Method> methods = of(checked).methods;
        if (methods.contains(new Anonymous())) {
            checked.warn(
                    checked.where(AuthKeys.AUTH)
                            + ": anonymous: with --embedded, only for clients on 127.0.0.1 (expected: another method for other hosts)");
        }
        return new AccessSettings(methods.stream()
                .map(each -> each instanceof Anonymous ? new LocalAnonymous() : each)
                .toList());
    }

    /** Empty if a key that the method needs is missing or wrong. */
    private static Optional<Method> method(Validation checked, String name) {
        return switch (name) {
            case AuthKeys.ANONYMOUS -> Optional.of(new Anonymous());
            case AuthKeys.HMAC -> Optional.of(hmac(checked));
            case AuthKeys.FILE ->
                usersFile(checked)
                        .map(users -> new Users(new FileAuthenticator.Settings(
                                users, threads(checked), checked.get(ClusterKeys.SECRET))));
            case AuthKeys.JWT -> Optional.of(jwt(checked));
            case AuthKeys.X509 ->
                Optional.of(new Certificate(
                        X509Authenticator.Name.valueOf(upper(checked, AuthKeys.X509_NAME)),
                        X509Authenticator.As.valueOf(upper(checked, AuthKeys.X509_AS)),
                        checked.get(AuthKeys.X509_TENANT).equals("none") ? "" : upper(checked, AuthKeys.X509_TENANT)));
            case AuthKeys.HTTP -> http(checked);
            default -> Optional.of(new Own(name, checked.file(AuthKeys.PLUGIN_FILE)));
        };
    }

    private static Optional<Path> usersFile(Validation checked) {
        return checked.get(AuthKeys.USERS_FILE).equals("none")
                ? Optional.of(Path.of("/dev/null"))
                : checked.file(AuthKeys.USERS_FILE);
    }

    private static Method hmac(Validation checked) {
        int before = checked.faults();
        for (Key<String> key : List.of(AuthKeys.USERNAME, AuthKeys.SECRET_KEY)) {
            if (checked.find(key).isEmpty()
                    && checked.find(ClusterKeys.EXTENSION).isEmpty()) {
                checked.missing(key, "a value, because auth=hmac; auth=anonymous accepts all clients");
            }
        }
        if (checked.faults() > before
                && Stream.of(AuthKeys.AUTH, AuthKeys.USERNAME, AuthKeys.SECRET_KEY)
                        .noneMatch(checked::isSet)) {
            checked.fault("to try the gateway without settings, with its own RocketMQ: bin/mqtt.sh start --embedded");
        }
        return new Hmac(checked.get(AuthKeys.USERNAME), checked.get(AuthKeys.SECRET_KEY));
    }

    private static int threads(Validation checked) {
        int set = checked.get(AuthKeys.PASSWORD_THREADS);
        int processors = Runtime.getRuntime().availableProcessors();
        return set > 0
                ? set
                : checked.instead(
                        AuthKeys.PASSWORD_THREADS,
                        Math.min(processors, Math.max(2, processors / 2)),
                        "for " + processors + " processors");
    }

    private static Method jwt(Validation checked) {
        String secret = checked.get(AuthKeys.JWT_SECRET);
        Optional<Path> keysFile = checked.file(AuthKeys.JWT_KEYS_FILE);
        Optional<URI> keysUrl = checked.get(AuthKeys.JWT_KEYS_URL);
        boolean hasKeys = checked.find(AuthKeys.JWT_KEYS_FILE).isPresent() || keysUrl.isPresent();
        if (secret.isEmpty() && !hasKeys) {
            checked.missing(AuthKeys.JWT_KEYS_URL, "jwtKeysUrl, jwtKeysFile or jwtSecret, because auth=jwt");
        }
        if (keysUrl.isPresent() && checked.find(AuthKeys.JWT_AUDIENCE).isEmpty()) {
            checked.missing(
                    AuthKeys.JWT_AUDIENCE, AUDIENCES + "; the keys at jwtKeysUrl may also sign for other services");
        }
        return new Jwt(new JwtSettings(
                JwtSettings.From.valueOf(upper(checked, AuthKeys.JWT_FROM)),
                algorithms(checked, secret, hasKeys),
                secret,
                keysFile.orElse(null),
                keysUrl.orElse(null),
                checked.get(AuthKeys.JWT_KEYS_REFRESH),
                checked.get(AuthKeys.JWT_ISSUER),
                checked.get(AuthKeys.JWT_AUDIENCE),
                checked.get(AuthKeys.JWT_USER_CLAIM),
                checked.get(AuthKeys.JWT_CLIENT_CLAIM),
                checked.get(AuthKeys.JWT_REQUIRE_EXPIRY),
                threads(checked),
                checked.get(AuthKeys.LOGIN_RULES),
                JwtSettings.MissingUser.valueOf(upper(checked, AuthKeys.JWT_MISSING_USER)),
                checked.get(AuthKeys.LOGIN_TENANT)));
    }

    /** The algorithms that the secret and the keys allow. It is a fault if the configuration names another. */
    private static Set<String> algorithms(Validation checked, String secret, boolean hasKeys) {
        Set<String> possible = new HashSet<>(hasKeys ? WITH_KEYS : Set.of());
        for (int bits : List.of(256, 384, 512)) {
            if (secret.length() >= bits / Byte.SIZE) {
                possible.add("HS" + bits);
            }
        }
        Set<String> named = checked.get(AuthKeys.JWT_ALGORITHMS);
        for (String name : named) {
            if (!possible.contains(name)) {
                checked.fault(
                        AuthKeys.JWT_ALGORITHMS,
                        name,
                        "not that one, or "
                                + (name.startsWith("HS") ? "a jwtSecret of its length" : "jwtKeysFile or jwtKeysUrl"));
            }
        }
        if (!named.isEmpty()) {
            return named;
        }
        checked.instead(
                AuthKeys.JWT_ALGORITHMS,
                String.join(",", new TreeSet<>(possible)),
                "all that the secret and the keys allow");
        return possible;
    }

    private static Optional<Method> http(Validation checked) {
        Optional<URI> url = checked.get(AuthKeys.HTTP_URL);
        if (url.isEmpty()) {
            checked.missing(AuthKeys.HTTP_URL, "a URL, because auth=http");
        } else if (!AuthKeys.isSecure(url.get())) {
            checked.warn("httpAuthUrl: " + url.get() + ": passwords can be read on the way (expected: https)");
        }
        return url.map(service -> new Http(new HttpAuthSettings(
                service,
                checked.get(AuthKeys.HTTP_TOKEN),
                checked.get(AuthKeys.HTTP_TIMEOUT),
                checked.get(AuthKeys.HTTP_MAX_PENDING),
                checked.get(AuthKeys.HTTP_CACHE),
                checked.get(AuthKeys.LOGIN_RULES),
                checked.get(AuthKeys.LOGIN_TENANT))));
    }

    private static String upper(Validation checked, Key<String> key) {
        return checked.get(key).toUpperCase(Locale.ROOT);
    }
}
