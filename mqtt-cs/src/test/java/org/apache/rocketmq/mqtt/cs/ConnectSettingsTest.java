// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ConnectSettingsTest {

    @Test
    void hasDefaults() {
        ConnectSettings settings = ConnectSettings.builder().build();
        assertThat(settings.listeners()).containsExactly(Listener.tcp("mqtt", "0.0.0.0", 1_883));
        assertThat(settings.maxPacketSize()).isEqualTo(4_194_304);
        assertThat(settings.maxInflight()).isEqualTo(32);
        assertThat(settings.maxUnansweredPublishes()).isEqualTo(64);
    }
}
