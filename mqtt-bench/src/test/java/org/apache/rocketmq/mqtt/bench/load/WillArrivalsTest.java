// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.junit.jupiter.api.Test;

final class WillArrivalsTest {
    private static final int RUN = 7;

    private final WillArrivals wills = new WillArrivals(RUN, 3);

    @Test
    void findsEarlyRepeatedForeignAndMissingWills() {
        arrive(RUN, 0);
        wills.becomeDue();
        arrive(RUN, 1);
        arrive(RUN, 1);
        arrive(RUN + 1, 2);

        Report report = new Report("wills");
        wills.describe(report);

        assertThat(report.faults())
                .containsExactlyInAnyOrder(
                        "2 wills missing [MQTT-3.1.2-8]",
                        "1 wills of connected devices",
                        "1 wills repeated",
                        "1 unexpected messages");
    }

    private void arrive(int run, int device) {
        ByteBuf payload = Unpooled.wrappedBuffer(new byte[Stamp.BYTES]).clear();
        new Stamp(run, device, 0, 0).write(payload);
        wills.received(1, 1, false, false, payload);
    }
}
