// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MembersFirstMainTest {

    private static final String AWAY = "away";

    @ParameterizedTest
    @CsvSource({"2.0.0, 2.0.0-SNAPSHOT-9dc8cae3", "2.10.0, 2.9.5", "2.0.1-1a2b3c4d, 2.0.0-ffffffff"})
    void waitsForTheLastOlderMember(String own, String older) {
        assertThat(obstacles(own, own, own, older))
                .containsExactly("2 has version " + older + " (expected: " + own + " or later)");
    }

    @ParameterizedTest
    @CsvSource({"2.0.0-ffffffff, 2.0.0-1a2b3c4d", "2.0.0, 2.1.0", "2.1.0-SNAPSHOT, 2.1.0"})
    void startsBesideMembersOfTheSameOrALaterRelease(String own, String members) {
        assertThat(obstacles(own, members, members, members)).isEmpty();
    }

    @Test
    void startsWhileOneMemberIsLost() {
        assertThat(obstacles("2.0.0", "2.0.0", AWAY, "2.0.0")).isEmpty();
    }

    @Test
    void waitsWhileMostMembersAreSilent() {
        assertThat(obstacles("2.0.0", AWAY, "", "2.0.0"))
                .containsExactly("0 does not answer: java.net.ConnectException: refused", "1 names no version");
    }

    private static List<String> obstacles(String own, String... versions) {
        return MembersFirstMain.obstacles(own, List.of("0", "1", "2"), url -> {
            String version = versions[Integer.parseInt(url)];
            if (version.equals(AWAY)) {
                throw new ConnectException("refused");
            }
            return "state ready\nversion " + version + "\nrole=LEADER\n";
        });
    }
}
