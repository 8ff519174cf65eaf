// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Translates the entries for users in the files of EMQX. */
record EmqxUsers(HashKind hashes, Contents contents) {

    static final String BY_CLIENT_ID = "a password for a client id (expected: for a user name)";

    private static final int SALT_BYTES_OF_4 = 4;

    /** An entry of EMQX 5. */
    void add(Object place, Map<?, ?> entry) {
        String superuser = text(entry, "is_superuser").toLowerCase(Locale.ROOT);
        contents.user(place, text(entry, "namespace"), text(entry, "user_id"), superuser.equals("true"), () -> {
            if (!List.of("true", "false", "0", "").contains(superuser)) {
                throw new IllegalArgumentException("is_superuser: " + superuser + " (expected: true or false)");
            }
            String hash = text(entry, "password_hash");
            return hash.isEmpty()
                    ? new Secret(text(entry, "password"), false)
                    : hashes.secretOf(hash, text(entry, "salt").getBytes(StandardCharsets.UTF_8), contents);
        });
    }

    /** An entry of EMQX 4.3 or 4.4: Base64 of a salt and of the hash, for which the salt stood first. */
    void addOf4(Object place, Map<?, ?> entry) {
        contents.user(place, text(entry, "login"), false, () -> {
            if (!text(entry, "type").equals("username")) {
                throw new IllegalArgumentException(
                        entry.containsKey("type") ? BY_CLIENT_ID : "no type (expected: EMQX 4.3 or later)");
            }
            byte[] stored = Base64.getDecoder().decode(text(entry, "password"));
            if (hashes.isPlain()) {
                return new Secret(textFrom(2 * SALT_BYTES_OF_4, stored), false);
            }
            int salt = stored.length % Long.BYTES == 0 ? 0 : SALT_BYTES_OF_4; // older entries have none
            return new HashKind(hashes.name(), "prefix")
                    .secretOf(textFrom(salt, stored), Arrays.copyOf(stored, salt), contents);
        });
    }

    private static String textFrom(int index, byte[] bytes) {
        return index > bytes.length ? "" : new String(bytes, index, bytes.length - index, StandardCharsets.UTF_8);
    }

    private static String text(Map<?, ?> entry, String name) {
        return Objects.toString(entry.get(name), "");
    }
}
