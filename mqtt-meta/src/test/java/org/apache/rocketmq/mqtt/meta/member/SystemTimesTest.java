// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemTimesTest {

    private static final long HOUR = 3_600_000;

    @TempDir
    private Path folder;

    private long systemMillis = 100 * HOUR;

    private SystemTimes start() {
        return new SystemTimes(folder, () -> systemMillis);
    }

    @Test
    void knowsWhenSomethingHappenedBeforeAndAfterAnOutage() {
        long clock = systemMillis;
        SystemTimes times = start();
        times.observe(clock);
        long before = clock + 1;

        systemMillis += 10 * HOUR; // without a leader
        times = start();
        times.observe(clock + 2);

        assertThat(times.of(before)).isEqualTo(100 * HOUR + 1);
        assertThat(times.of(clock + 2)).isEqualTo(110 * HOUR);
        assertThat(times.of(clock + HOUR)).isEqualTo(111 * HOUR - 2);
        assertThat(start().of(before)).isEqualTo(100 * HOUR + 1);
    }

    @Test
    void showsTheRefusalOfAQuotaByTheSystemClock() {
        SystemTimes times = start();
        times.observe(HOUR);

        assertThat(times.in(refusalAt(HOUR))).isEqualTo(refusalAt(systemMillis));
    }

    private static Answer refusalAt(long millis) {
        return new Answer.QuotaRefusals(List.of(new Quotas.Refused("ann", QuotaKind.SESSIONS, 1, "a", millis, 2)));
    }

    @Test
    void noticesAQuickRestart() {
        start().observe(HOUR);
        systemMillis += 4_700;
        SystemTimes times = start();
        times.observe(HOUR + 10);

        assertThat(times.of(HOUR)).isEqualTo(100 * HOUR);
        assertThat(times.of(HOUR + 10)).isEqualTo(systemMillis);
    }

    @Test
    void forgetsWhatItObservedAfterTheLastEntryOfAnEarlierRun() {
        start().observe(HOUR + 500);
        systemMillis += 2_000;
        SystemTimes times = start();
        times.observe(HOUR);

        assertThat(times.of(HOUR + 600)).isEqualTo(systemMillis + 600);
    }

    @Test
    void usesTheEarliestKnownTimeForWhatHappenedBefore() {
        SystemTimes times = start();
        assertThat(times.of(5)).isEqualTo(5);

        times.observe(HOUR);

        assertThat(times.of(5)).isEqualTo(99 * HOUR + 5);
    }

    @Test
    void startsAnewIfTheFileIsDamaged() throws Exception {
        for (byte[] damaged : List.of("1 2\nx\n".getBytes(UTF_8), new byte[] {(byte) 0xFF, 0})) {
            Files.write(folder.resolve("system-times"), damaged);

            assertThat(start().of(5)).isEqualTo(5);
        }
    }

    @Test
    void aFollowerTakesNoOldEntryForThePresent() {
        start().observe(HOUR);
        systemMillis += 10 * HOUR; // the other members continue
        SystemTimes times = start();

        times.follow(2 * HOUR, false);
        times.follow(5 * HOUR, false);
        times.follow(8 * HOUR, true);
        times.follow(8 * HOUR, true);
        times.follow(11 * HOUR, true);

        for (long hours : List.of(2L, 5L, 8L, 11L)) {
            assertThat(start().of(hours * HOUR)).isEqualTo((99 + hours) * HOUR);
        }
    }

    @Test
    void aFollowerLearnsOfAnOutageFromANewEntry() {
        SystemTimes times = start();
        times.follow(HOUR - 1, true);
        times.follow(HOUR, true);
        times.pause();
        systemMillis += 10 * HOUR;

        times.follow(HOUR + 1, true);
        times.follow(HOUR + 2, true);

        assertThat(times.of(HOUR)).isEqualTo(100 * HOUR);
        assertThat(times.of(HOUR + 1)).isEqualTo(110 * HOUR - 1);
    }
}
