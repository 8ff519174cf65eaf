// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OpenFilesTest {

    @ParameterizedTest
    @CsvSource({
        "1048576, 100000, 100000",
        "100500, 100000, 100000",
        "100499, 100000, 99999",
        "256, 100000, 53",
        "256, 20, 20",
        "1, 100, 1"
    })
    void connectionsFitTheLimitOfOpenFiles(long limit, int wanted, int possible) {
        assertThat(new OpenFiles(limit, 0).connections(wanted)).isEqualTo(possible);
        assertThat(new OpenFiles(limit, 0).warning(wanted, wanted).isEmpty()).isEqualTo(possible == wanted);
    }

    @Test
    void warningNamesTheNecessaryLimit() {
        assertThat(new OpenFiles(256, 0).warning(1_000, 1_000))
                .hasValue(
                        "maxConn: 1000, but this process may open 256 files: it takes 53 connections (expected: ulimit -n 1500, in a systemd unit LimitNOFILE, or a smaller maxConn)");
    }

    @Test
    void enoughConnectionsCauseNoWarning() {
        assertThat(new OpenFiles(20_000, 0).warning(100_000, 10_000)).isEmpty();
        assertThat(new OpenFiles(4_096, 0).warning(100_000, 10_000)).isPresent();
    }

    @Test
    void knowsTheLimitOfThisProcess() {
        assertThat(OpenFiles.ofProcess(15_000).limit()).isPositive();
        assertThat(OpenFiles.ofProcess(15_000).ofBroker()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"655350, 100000", "20000, 2500", "4096, 181"})
    void leavesFilesToABrokerInTheSameProcess(long limit, int possible) {
        assertThat(new OpenFiles(limit, 17_000).connections(100_000)).isEqualTo(possible);
    }

    @Test
    void warningCountsTheFilesOfTheBroker() {
        assertThat(new OpenFiles(20_000, 17_000).warning(10_000, 10_000).orElseThrow())
                .contains("its broker needs 17000", "it takes 2500 connections", "ulimit -n 27500");
    }
}
