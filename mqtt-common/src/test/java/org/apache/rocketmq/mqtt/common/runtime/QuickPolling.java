// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.pollinterval.IterativePollInterval;
import org.junit.jupiter.api.extension.Extension;

/** Sets the defaults of Awaitility for all modules. JUnit creates it with the service loader, before the first test. */
public final class QuickPolling implements Extension {

    private static final Duration FIRST_INTERVAL = Duration.ofMillis(2);
    private static final Duration LONGEST_INTERVAL = Duration.ofMillis(100);

    public QuickPolling() {
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        // Most conditions hold within milliseconds. The others wait for servers, which need the processor.
        Awaitility.setDefaultPollInterval(IterativePollInterval.iterative(QuickPolling::longer, FIRST_INTERVAL));
        // Only ends a test that fails. A busy machine must not reach it.
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }

    private static Duration longer(Duration interval) {
        Duration longer = interval.plus(interval.dividedBy(4));
        return longer.compareTo(LONGEST_INTERVAL) < 0 ? longer : LONGEST_INTERVAL;
    }
}
