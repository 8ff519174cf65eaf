// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CopiedLogTest {
    private final CopiedLog copied = new CopiedLog();

    @Test
    void aSlaveThatHasCaughtUpHasAll() {
        copied.report(100, 100);

        assertThat(copied.end()).isEqualTo(100);
    }

    @Test
    void aSlaveThatStaysBehindHasEarlierEndsOfTheMaster() {
        copied.report(100, 50);
        copied.report(200, 99);
        assertThat(copied.end()).isZero();

        copied.report(300, 250);
        assertThat(copied.end()).isEqualTo(100);

        copied.report(400, 300);
        assertThat(copied.end()).isEqualTo(300);
    }
}
