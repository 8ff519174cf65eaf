// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Fingerprint;
import org.junit.jupiter.api.Test;

final class InflightTest {
    private static final Delivery.Source SOURCE = new Delivery.Queued(new QueueName("q"), "b", 0, 0);

    private final Inflight inflight = withWindow(8);

    private static Inflight withWindow(int window) {
        return new Inflight(
                window, new Gauge(new CountingMeters(), "inflight"), MemoryBudget.ofGateway(0, new CountingMeters()));
    }

    @Test
    void listsMessagesInTheOrderOfTheirSendingWhenPacketIdsBeginAgain() {
        inflight.restore(new Delivery(40_000, Qos.AT_LEAST_ONCE, false, SOURCE));
        inflight.restore(new Delivery(65_534, Qos.AT_LEAST_ONCE, false, SOURCE));
        for (int i = 0; i < 4; i++) {
            inflight.add(Qos.AT_LEAST_ONCE, SOURCE, 1);
        }

        assertThat(inflight.acknowledge(2)).isTrue();

        assertThat(inflight.all()).extracting(Delivery::packetId).containsExactly(40_000, 65_534, 65_535, 1, 3);
    }

    @Test
    void packetIdsGoOnBehindAnInheritedReservation() {
        inflight.reserveInherited(6);
        inflight.acknowledge(inflight.addReserved(SOURCE, 1).packetId());

        assertThat(inflight.add(Qos.EXACTLY_ONCE, SOURCE, 1).packetId()).isEqualTo(7);
    }

    /** A reserved id is chosen before its message comes, so a later id can have been sent first. */
    @Test
    void packetIdsGoOnBehindTheHighestOneInFlight() {
        inflight.restore(new Delivery(7, Qos.EXACTLY_ONCE, false, SOURCE));
        inflight.restore(new Delivery(6, Qos.EXACTLY_ONCE, false, SOURCE));
        inflight.acknowledge(7);

        assertThat(inflight.add(Qos.EXACTLY_ONCE, SOURCE, 1).packetId()).isEqualTo(8);
    }

    @Test
    void aNewMessageGetsNoIdThatTheClientMayStillHold_MQTT_2_3_1_4() {
        inflight.restore(
                List.of(),
                new DeliveryMemory.PacketIds(0, List.of(), List.of(), List.of(2), Map.of(1, new Fingerprint(0, 0))));
        inflight.reserveInherited(3);
        inflight.retire(4);

        assertThat(inflight.add(Qos.AT_LEAST_ONCE, SOURCE, 1).packetId()).isEqualTo(5);
    }

    @Test
    void theLargestWindowHasNoRoomForARetiredId() {
        Inflight largest = withWindow(65_535);

        largest.retire(1);

        assertThat(largest.room(0)).isEqualTo(65_534);
    }

    @Test
    void theSmallestAndTheLargestWindowReserveNoId() {
        assertThat(withWindow(1).reserve()).isFalse();
        assertThat(withWindow(65_535).reserve()).isFalse();
        assertThat(withWindow(2).reserve()).isTrue();
    }

    @Test
    void aRepeatedPubRecIsNoProgress() {
        int packetId = inflight.add(Qos.EXACTLY_ONCE, SOURCE, 1).packetId();

        inflight.release(packetId);
        inflight.release(packetId);

        assertThat(inflight.acknowledgements()).isOne();
    }

    @Test
    void eachMessageOfAGroupTakesOnePlaceAfterAMove() {
        Delivery broughtAlong = new Delivery(1, Qos.AT_LEAST_ONCE, false, SOURCE);

        inflight.restore(
                List.of(broughtAlong), new DeliveryMemory.PacketIds(2, List.of(), List.of(), List.of(1, 2), Map.of()));

        assertThat(inflight.room(0)).isEqualTo(6);
    }

    @Test
    void overdueMessagesMakeRoomForEightWindowsAtMost() {
        Inflight narrow = withWindow(1);
        for (int i = 0; i < 8; i++) {
            assertThat(narrow.markOverdue(narrow.add(Qos.EXACTLY_ONCE, SOURCE, 1)))
                    .isTrue();
        }

        assertThat(narrow.markOverdue(narrow.add(Qos.EXACTLY_ONCE, SOURCE, 1))).isFalse();
        assertThat(narrow.room(0)).isZero();
    }
}
