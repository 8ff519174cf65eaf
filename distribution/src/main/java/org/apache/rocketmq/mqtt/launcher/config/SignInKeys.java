// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.signin.ClaimMapping;
import org.apache.rocketmq.mqtt.api.signin.Grant;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;

/** How people sign in to the console. */
final class SignInKeys {
    private SignInKeys() {}

    static final KeySection SIGN_IN = new KeySection(ConfigFile.SERVICE, "Sign-in of operators");

    static final Key<Duration> DURATION = SIGN_IN.key(
                    "signInSeconds",
                    Long.toString(SignInSettings.DEFAULT.duration().toSeconds()),
                    Syntax.seconds(60, 2_592_000))
            .describe(
                    "How long a person stays signed in to the console or `mqttctl`; see docs/operation/operators.md.");
    static final Key<Optional<URI>> ISSUER = SIGN_IN.key(
                    "oidcIssuer",
                    "",
                    AuthKeys.url(
                            "an https URL without a query, http only of this host itself (127.0.0.1), or empty",
                            url -> AuthKeys.isSecure(url) && isPlain(url)))
            .describe("Issuer of a provider of OpenID Connect, exactly as in its tokens; empty: there is none.");
    static final Key<String> CLIENT_ID =
            SIGN_IN.key("oidcClientId", "", Syntax.anyText()).describe("Client ID of the gateways at that provider.");
    static final Key<String> CLIENT_SECRET = SIGN_IN.secret("oidcClientSecret", Syntax.anyText())
            .describe("Secret of that client; empty for a public client.");
    static final Key<Optional<URI>> REDIRECT_URL = SIGN_IN.key(
                    "oidcRedirectUrl",
                    "",
                    AuthKeys.url(
                            "an http or https URL that ends with /console/, or empty",
                            url -> isPlain(url) && url.getPath().endsWith("/console/")))
            .describe("URL at which browsers reach the console; register it with the provider as the redirect URI.");
    static final Key<String> SCOPES = SIGN_IN.key("oidcScopes", "profile email", Syntax.anyText())
            .describe("Scopes to ask for besides `openid`; some providers need `groups`.");
    static final Key<String> NAME_CLAIM = SIGN_IN.key("oidcNameClaim", "preferred_username", Syntax.text())
            .describe("Claim with the name of the person, for the audit log and the access rules.");
    static final Key<String> ROLE_CLAIM = SIGN_IN.key("oidcRoleClaim", "groups", Syntax.text())
            .describe("Claim that decides the role; dots lead into objects, as in `realm_access.roles`.");
    static final Key<Map<String, Grant>> ROLES = SIGN_IN.key(
                    "oidcRoles",
                    "",
                    new Syntax<>(
                            "VALUE=ROLE with viewer, publisher, operator or admin, more of them separated by commas; or empty",
                            ClaimMapping::parseRoles))
            .describe(
                    "Role for each value of that claim, such as `mqtt-admins=admin`, or `team=admin@acme` within a tenant; other people are refused.");

    private static boolean isPlain(URI url) {
        return url.getRawQuery() == null && url.getRawFragment() == null;
    }
}
