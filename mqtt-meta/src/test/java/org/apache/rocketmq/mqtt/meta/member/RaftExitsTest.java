// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;

final class RaftExitsTest {

    @Test
    void exitBecomesAnExceptionAndTheHandlerOfTheProcessStays() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();

        RaftExits.disable();

        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(before);
        assertThatThrownBy(() -> ExitUtils.terminate(1, "no port", null)).hasMessage("no port");
    }
}
