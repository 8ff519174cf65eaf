// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a person sends in place of a token after signing in.
 *
 * @param revision of the metadata that contains the sign-in; tells a gateway whether its copy can have it yet
 */
record SignInSecret(String name, long revision, String random) {

    private static final Pattern TEXT = Pattern.compile("person\\.((?:[0-9a-f]{2}){1,600}+)\\.(\\d{1,18})\\.([\\w-]+)");

    /** Returns null for any other text, such as a token. */
    static @Nullable SignInSecret parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? new SignInSecret(
                        new String(HexFormat.of().parseHex(parts.group(1)), StandardCharsets.UTF_8),
                        Long.parseLong(parts.group(2)),
                        parts.group(3))
                : null;
    }

    String text() {
        return "person." + HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8)) + "." + revision + "."
                + random;
    }

    Predicate<Operator.SignIn> signIn() {
        String hash = Token.hashOf(random);
        return each -> each.hash().equals(hash);
    }

    @Override
    public String toString() {
        return "SignInSecret[" + name + "]";
    }
}
