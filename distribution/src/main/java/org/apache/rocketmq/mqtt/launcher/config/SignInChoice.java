// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.signin.ClaimMapping;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;

/** Reads how people sign in to the console. */
final class SignInChoice {
    private SignInChoice() {}

    static SignInSettings read(Validation checked) {
        return new SignInSettings(checked.get(SignInKeys.DURATION), provider(checked));
    }

    private static Optional<SignInSettings.Provider> provider(Validation checked) {
        Map<Key<?>, Boolean> isMissing = new LinkedHashMap<>();
        isMissing.put(SignInKeys.ISSUER, checked.get(SignInKeys.ISSUER).isEmpty());
        isMissing.put(SignInKeys.CLIENT_ID, checked.get(SignInKeys.CLIENT_ID).isEmpty());
        isMissing.put(
                SignInKeys.REDIRECT_URL, checked.get(SignInKeys.REDIRECT_URL).isEmpty());
        isMissing.put(SignInKeys.ROLES, checked.get(SignInKeys.ROLES).isEmpty());
        isMissing.forEach((key, lacks) -> {
            if (lacks && isMissing.containsValue(false)) {
                checked.missing(key, "all or none of oidcIssuer, oidcClientId, oidcRedirectUrl and oidcRoles");
            }
        });
        if (isMissing.containsValue(true)) {
            return Optional.empty();
        }
        URI console = checked.get(SignInKeys.REDIRECT_URL).orElseThrow();
        if (!AuthKeys.isSecure(console)) {
            checked.warn("oidcRedirectUrl: " + console + ": sign-ins can be read on the way (expected: https)");
        }
        return Optional.of(new SignInSettings.Provider(
                checked.get(SignInKeys.ISSUER).orElseThrow(),
                checked.get(SignInKeys.CLIENT_ID),
                checked.get(SignInKeys.CLIENT_SECRET),
                console,
                checked.get(SignInKeys.SCOPES),
                new ClaimMapping(
                        checked.get(SignInKeys.NAME_CLAIM),
                        checked.get(SignInKeys.ROLE_CLAIM),
                        checked.get(SignInKeys.ROLES))));
    }
}
