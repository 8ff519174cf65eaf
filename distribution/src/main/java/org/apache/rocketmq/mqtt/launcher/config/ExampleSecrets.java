// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.List;
import java.util.Locale;

/** Refuses the secrets that examples of this project show or have shown, because they are public. */
final class ExampleSecrets {

    /** Beginnings, in lower case. Appending a few characters does not make an example secret. */
    private static final List<String> EXAMPLES = List.of(
            "change-me",
            "changeme",
            "choose-one",
            "0123456789abcdef",
            "whsec_cmvwbgfjzsb0aglzigv4yw1wbguga2v5",
            "token-of-the-receiver",
            "the-secret-of-this-client");

    private ExampleSecrets() {}

    static void check(Validation checked) {
        if (!checked.get(ClusterKeys.REFUSE_EXAMPLE_SECRETS)) {
            return;
        }
        for (Key<?> key : Keys.ALL) {
            String value = checked.values().texts().getOrDefault(key, "").toLowerCase(Locale.ROOT);
            if (key.support() == Key.Support.SECRET && EXAMPLES.stream().anyMatch(value::startsWith)) {
                checked.fault(
                        key,
                        "a public secret from an example",
                        "your own, such as the output of \"openssl rand -hex 32\"; refuseExampleSecrets=false accepts"
                                + " it until you have replaced it");
            }
        }
    }
}
