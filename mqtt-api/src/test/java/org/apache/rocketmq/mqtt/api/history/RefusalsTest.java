// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.junit.jupiter.api.Test;

final class RefusalsTest {

    private final List<ClientEvent> events = new ArrayList<>();
    private long now = 1_000_000;
    private final Refusals refusals = new Refusals(
            new ClientEvents() {
                @Override
                public boolean areUsed() {
                    return true;
                }

                @Override
                public void add(ClientEvent event) {
                    events.add(event);
                }
            },
            () -> now);

    private void refuse(String client) {
        refusals.add(new RefusedConnection(client, "192.0.2.1", RefusalReason.WRONG_PASSWORD, ""));
    }

    @Test
    void equalRefusalsAreOneEventAMinuteThatCountsThem() {
        for (int second = 0; second <= 60; second += 5, now += 5_000) {
            refuse("pump");
        }

        assertThat(events)
                .extracting(event -> ((ClientEvent.Refused) event.change()).count())
                .containsExactly(1L, 12L);
        assertThat(refusals.all("one")).extracting(Refusals.Refusal::count).containsExactly(13L);
    }

    @Test
    void aFloodHasLimitsAndDoesNotDisplaceADeviceThatKeepsTrying() {
        for (int i = 0; i < 3 * Refusals.MAX_KINDS; i++) {
            refuse(i % 1_000 == 0 ? "pump" : i + "x".repeat(1_000));
        }

        assertThat(refusals.all("one"))
                .hasSize(Refusals.MAX_KINDS)
                .allMatch(each -> String.valueOf(each.client()).length() <= 256)
                .anyMatch(each -> each.count() == 30);
        assertThat(events)
                .extracting(ClientEvent::id)
                .hasSize(Refusals.MAX_EVENTS_PER_SECOND)
                .doesNotHaveDuplicates();
    }

    @Test
    void failedHandshakesBehindOneAddressDoNotHideEachOther() {
        for (String cause : List.of("no certificate", "an old version", "no certificate")) {
            refusals.add(new RefusedConnection("", "192.0.2.1", RefusalReason.TLS_FAILED, cause));
        }

        assertThat(refusals.all("one"))
                .extracting(each -> each.count() + " x " + each.detail())
                .containsExactlyInAnyOrder("2 x no certificate", "1 x an old version");
    }

    @Test
    void aConnectionWithoutAClientIdIsAnEventToo() {
        refuse("");

        assertThat(events).extracting(ClientEvent::client).containsExactly(ClientEvent.Refused.UNKNOWN);
    }
}
