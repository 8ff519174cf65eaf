// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings;

/** How clients prove their identity. */
final class AuthKeys {
    private AuthKeys() {}

    static final String HMAC = "hmac";
    static final String FILE = "file";
    static final String JWT = "jwt";
    static final String X509 = "x509";
    static final String HTTP = "http";
    static final String ANONYMOUS = "anonymous";

    private static final Set<String> NAMES = Set.of(HMAC, FILE, JWT, X509, HTTP, ANONYMOUS);
    private static final Pattern ALGORITHM = Pattern.compile("(HS|RS|PS|ES)(256|384|512)");
    private static final Pattern LOOPBACK =
            Pattern.compile("localhost|127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}|\\[::1\\]|\\[0:0:0:0:0:0:0:1\\]");

    static final KeySection AUTHENTICATION = new KeySection(SERVICE, "Authentication");
    static final Key<List<String>> AUTH = AUTHENTICATION
            .key("auth", HMAC, authenticators())
            .describe(
                    "How clients prove their identity; the gateway tries several methods in this order. `anonymous` accepts all clients.");
    static final Key<String> USERNAME =
            AUTHENTICATION.key("username", "", Syntax.anyText()).describe("For `auth=hmac`: user name of all clients.");
    static final Key<String> SECRET_KEY = AUTHENTICATION
            .secret("secretKey", Syntax.anyText())
            .describe("For `auth=hmac`: the password of a client is Base64(HMAC-SHA1(`secretKey`, client id)).");
    static final Key<String> PLUGIN_FILE = AUTHENTICATION
            .key("authPluginFile", "", Syntax.pathOrNone())
            .describe("Properties file for your own authenticator class, if `auth` names one.");
    static final Key<String> LOGIN_RULES = AUTHENTICATION
            .key("loginRulesField", "", nameOrNone())
            .describe(
                    "For `auth=jwt` and `http`: claim or member of the answer with the client's access rules, `acl` for those of EMQX; `none`: they and `is_superuser` are ignored; empty: a login with `acl` is refused.");

    static final Key<String> LOGIN_TENANT = AUTHENTICATION
            .key("loginTenantField", "", Syntax.anyText())
            .describe(
                    "For `auth=jwt` and `http`: claim or member of the answer with the client's tenant; empty: these clients are of the default tenant.");

    static final KeySection PASSWORD_FILE = new KeySection(SERVICE, "Authentication by a password file (`auth=file`)");
    static final Key<String> USERS_FILE = PASSWORD_FILE
            .key("usersFile", "conf/users", Syntax.path())
            .describe(
                    "Users and hashes of their passwords; `bin/mqtt.sh passwd` changes it while the gateway runs; `none`: only the users that the API has stored.");
    static final Key<Integer> PASSWORD_THREADS = PASSWORD_FILE
            .key("passwordThreads", "0", Syntax.number(0, 64))
            .describe(
                    "Threads that check passwords, and as many that check signatures of tokens; 0: half the processors, but at least 2 if there are 2.");

    static final KeySection TOKENS = new KeySection(SERVICE, "Authentication by signed tokens (`auth=jwt`)");
    static final Key<String> JWT_FROM = TOKENS.key("jwtFrom", "password", Syntax.oneOf("password", "username"))
            .describe("Field of the CONNECT packet that contains the token.");
    static final Key<String> JWT_SECRET = TOKENS.secret("jwtSecret", Syntax.longTextOrNone(32))
            .describe("Secret for tokens that are signed with HS256; HS384 needs 48 characters, HS512 needs 64.");
    static final Key<String> JWT_KEYS_FILE = TOKENS.key("jwtKeysFile", "", Syntax.pathOrNone())
            .describe("File with the public keys as a JWK Set; the gateway reads it again after a change.");
    static final Key<Optional<URI>> JWT_KEYS_URL = TOKENS.key(
                    "jwtKeysUrl",
                    "",
                    url("an https URL, http only of this host itself (127.0.0.1), or empty", AuthKeys::isSecure))
            .describe("URL of the public keys as a JWK Set; if it cannot be read, the keys read last stay valid.");
    static final Key<Duration> JWT_KEYS_REFRESH = TOKENS.key("jwtKeysRefreshSeconds", "300", Syntax.seconds(10, 86_400))
            .describe(
                    "How often the gateway reads that URL; a token with an unknown key also causes a read, at most every 10 s.");
    static final Key<Set<String>> JWT_ALGORITHMS = TOKENS.key("jwtAlgorithms", "", algorithms())
            .describe("Accepted signature algorithms; empty: all that the secret and the keys allow.");
    static final Key<String> JWT_ISSUER =
            TOKENS.key("jwtIssuer", "", Syntax.anyText()).describe("Required issuer (`iss`); empty: any.");
    static final Key<String> JWT_AUDIENCE = TOKENS.key("jwtAudience", "", nameOrNone())
            .describe(
                    "Required audience (`aud`); `none` or empty: only tokens without `aud` are accepted. `jwtKeysUrl` needs a value.");
    static final Key<String> JWT_USER_CLAIM =
            TOKENS.key("jwtUserClaim", "sub", Syntax.text()).describe("Claim that contains the user name.");
    static final Key<String> JWT_MISSING_USER = TOKENS.key(
                    "jwtMissingUser", "refuse", Syntax.oneOf("refuse", "anonymous", "username"))
            .describe(
                    "For tokens without that claim; `anonymous`: the client has no user name; `username`: it has the unverified one of its CONNECT, as in EMQX.");
    static final Key<String> JWT_CLIENT_CLAIM = TOKENS.key("jwtClientClaim", "", Syntax.anyText())
            .describe(
                    "Claim that contains the only client id that may use the token; empty: any client id may use it.");
    static final Key<Boolean> JWT_REQUIRE_EXPIRY = TOKENS.key("jwtRequireExpiry", "true", Syntax.flag())
            .describe("Whether tokens must have an expiry time (`exp`); a connection ends when its token expires.");

    static final KeySection CERTIFICATES =
            new KeySection(SERVICE, "Authentication by client certificates (`auth=x509`)");
    static final Key<String> X509_NAME = CERTIFICATES
            .key("x509Name", "cn", Syntax.oneOf("cn", "dns", "uri", "email"))
            .describe(
                    "Name to read from the certificate: the common name, or the only subject alternative name of that type.");
    static final Key<String> X509_AS = CERTIFICATES
            .key("x509As", "client", Syntax.oneOf("client", "user"))
            .describe(
                    "Use of that name: `client` accepts only this client id, `user` accepts any client id with this user name.");

    static final Key<String> X509_TENANT = CERTIFICATES
            .key("x509Tenant", "none", Syntax.oneOf("none", "o", "ou"))
            .describe(
                    "Part of the subject that names the client's tenant; a certificate without it is of the default tenant.");

    static final KeySection SERVICE_REQUESTS =
            new KeySection(SERVICE, "Authentication by an HTTP service (`auth=http`)");
    static final Key<Optional<URI>> HTTP_URL = SERVICE_REQUESTS
            .key("httpAuthUrl", "", url("an http or https URL, or empty", url -> true))
            .describe(
                    "URL of the service, which gets the passwords of clients: use https; see docs/guides/authentication.md.");
    static final Key<String> HTTP_TOKEN = SERVICE_REQUESTS
            .secret("httpAuthToken", Syntax.anyText())
            .describe("Token that the gateway sends: `Authorization: Bearer TOKEN`.");
    static final Key<Duration> HTTP_TIMEOUT = SERVICE_REQUESTS
            .key("httpAuthTimeoutMs", "2000", Syntax.millis(10, 60_000))
            .describe("How long the service may take to answer before the client is refused.");
    static final Key<Integer> HTTP_MAX_PENDING = SERVICE_REQUESTS
            .key("httpAuthMaxPending", "256", Syntax.number(1, 65_535))
            .describe("Requests that may wait for the service; more clients are refused.");
    static final Key<Duration> HTTP_CACHE = SERVICE_REQUESTS
            .key("httpAuthCacheSeconds", "30", Syntax.seconds(0, 86_400))
            .describe("How long an answer of the service stays valid; 0: the gateway asks each time.");

    /** A name with a dot is the name of a class. */
    static Syntax<List<String>> authenticators() {
        return new Syntax<>(
                "one or more of hmac, file, jwt, x509, http, anonymous, or the full name of a class, each once, separated by commas; anonymous last",
                text -> Optional.of(Syntax.split(text, ",").stream()
                                .map(name -> Syntax.spelledAs(NAMES, name))
                                .toList())
                        .filter(AuthKeys::isChain));
    }

    private static boolean isChain(List<String> names) {
        int anonymous = names.indexOf(ANONYMOUS);
        return !names.isEmpty()
                && names.stream().distinct().count() == names.size()
                && (anonymous < 0 || anonymous == names.size() - 1)
                && names.stream().allMatch(name -> NAMES.contains(name) || isClass(name));
    }

    static boolean isClass(String name) {
        return name.indexOf('.') > 0 && Syntax.className().parse(name).isPresent();
    }

    private static Syntax<String> nameOrNone() {
        return new Syntax<>("any text", text -> Optional.of(Syntax.spelledAs(Set.of(JwtSettings.NONE), text)));
    }

    private static Syntax<Set<String>> algorithms() {
        return new Syntax<>(
                "HS256, RS256, PS256, ES256 and the same with 384 or 512, separated by commas; or empty",
                text -> Optional.of(Syntax.split(text.toUpperCase(Locale.ROOT), ","))
                        .filter(list -> list.stream()
                                .allMatch(name -> ALGORITHM.matcher(name).matches()))
                        .map(Set::copyOf));
    }

    static Syntax<Optional<URI>> url(String expectation, Predicate<URI> condition) {
        return new Syntax<>(expectation, text -> {
            Optional<URI> url = Urls.parse(text).filter(condition);
            return text.isEmpty() || url.isPresent() ? Optional.of(url) : Optional.empty();
        });
    }

    /** Whether the connection is encrypted or stays on this host. */
    static boolean isSecure(URI url) {
        return "https".equals(url.getScheme())
                || LOOPBACK.matcher(String.valueOf(Urls.hostOf(url))).matches();
    }
}
