// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PasswordHashTest {

    /** Stored key and server key. */
    private static final String PENCIL =
            "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=$wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void matchesItsOwnHashes() {
        PasswordHash made = PasswordHash.of(Host.system(), bytes("pässword"));

        assertThat(made.text()).startsWith("$argon2id$v=19$m=19456,t=2,p=1$");
        assertThat(PasswordHash.parse(made.text()).matches(bytes("pässword"))).isTrue();
        assertThat(PasswordHash.parse(made.text()).matches(bytes("password"))).isFalse();
    }

    @Test
    void matchesItsOwnHashesForScram() {
        PasswordHash made = PasswordHash.ofScram(Host.system(), bytes("p\u00e4ssword"));

        assertThat(made.text()).startsWith("$scram-sha-256$i=15000$").doesNotContain(":");
        assertThat(PasswordHash.parse(made.text()).matches(bytes("p\u00e4ssword")))
                .isTrue();
        assertThat(PasswordHash.parse(made.text()).matches(bytes("pa\u0308ssword")))
                .as("the same characters in another form")
                .isTrue();
        assertThat(PasswordHash.parse(made.text()).matches(bytes("password"))).isFalse();
        assertThat(PasswordHash.parse(made.text()).matches(bytes("\u00ad"))).isFalse();
    }

    /** Keys of the password "pencil" with the salt of RFC 7677 section 3. */
    @Test
    void matchesScramKeysOfOtherPrograms() {
        PasswordHash pencil = PasswordHash.parse("$scram-sha-256$i=4096$W22ZaJ0SNY7soEsUEjb6gQ==$" + PENCIL);

        assertThat(pencil.matches(bytes("pencil"))).isTrue();
        assertThat(pencil.matches(bytes("Pencil"))).isFalse();
    }

    @Test
    void usesARandomSalt() {
        assertThat(PasswordHash.of(Host.system(), bytes("p")).text())
                .isNotEqualTo(PasswordHash.of(Host.system(), bytes("p")).text());
    }

    /** Hashes by the reference programs of Argon2 and bcrypt, and by glibc's crypt. */
    @Test
    void matchesHashesOfOtherPrograms() {
        assertThat(PasswordHash.parse(
                                "$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4")
                        .matches(bytes("password")))
                .isTrue();
        assertThat(PasswordHash.parse("$2b$06$abcdefghijklmnopqrstuuxLa0AkDDSrQ9VwNnETzOsObiucpMYgC")
                        .matches(bytes("secret")))
                .isTrue();
        assertThat(PasswordHash.parse("$2a$06$m0CrhHm10qJ3lXRY.5zDGO3rS2KdeeWLuGmsfGlMfOxih58VYVfxe")
                        .matches(bytes("a")))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "password",
                "$argon2i$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4",
                "$argon2id$v=19$m=256,t=2,p=4$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4",
                "$argon2id$v=19$m=999999,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4",
                "$argon2id$v=19$m=256,t=0,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4",
                "$2a$31$m0CrhHm10qJ3lXRY.5zDGO3rS2KdeeWLuGmsfGlMfOxih58VYVfxe",
                "$2x$06$m0CrhHm10qJ3lXRY.5zDGO3rS2KdeeWLuGmsfGlMfOxih58VYVfxe",
                "$1$salt$hash",
                "$scram-sha-256$i=4095$W22ZaJ0SNY7soEsUEjb6gQ==$" + PENCIL,
                "$scram-sha-256$i=1000001$W22ZaJ0SNY7soEsUEjb6gQ==$" + PENCIL,
                "$scram-sha-256$i=4096$W22Z$" + PENCIL,
                "$scram-sha-256$i=4096$W22ZaJ0SNY7soEsUEjb6gQ==$" + PENCIL + "=",
                "$scram-sha-1$i=4096$W22ZaJ0SNY7soEsUEjb6gQ==$" + PENCIL
            })
    void refusesOthersAndThoseThatWouldTakeTooLong(String text) {
        assertThatThrownBy(() -> PasswordHash.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected: ");
    }

    @Test
    void toStringOmitsTheHash() {
        PasswordHash made = PasswordHash.of(Host.system(), bytes("p"));

        assertThat(made.toString())
                .doesNotContain(made.text().substring(made.text().lastIndexOf('$')));
    }
}
