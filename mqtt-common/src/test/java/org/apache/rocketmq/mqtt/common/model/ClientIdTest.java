// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Type;
import org.junit.jupiter.api.Test;

final class ClientIdTest {

    @Test
    void acceptsMoreCharactersThanRequired_MQTT_3_1_3_5() {
        assertThat(new ClientId("urn:dev/é+#,1").value()).isEqualTo("urn:dev/é+#,1");
        assertThat(new ClientId("c".repeat(65_535)).value()).hasSize(65_535);
    }

    @Test
    void refusesEmptyOverlongAndUnprintable() {
        assertThat(ClientId.fault("")).contains("empty");
        assertThat(ClientId.fault("c".repeat(65_536))).contains("65536 UTF-8 bytes");
        assertThat(ClientId.fault("c\u0001")).contains("U+0001");
        assertThatThrownBy(() -> new ClientId("")).isInstanceOf(IllegalArgumentException.class);
    }

    /** A hash map searches keys with equal hash codes in a tree only if their own class declares this interface. */
    @Test
    void idsWithEqualHashCodesHaveAnOrderThatHashMapsUse() {
        ClientId first = new ClientId("Aa");
        ClientId second = new ClientId("BB");

        assertThat(first).hasSameHashCodeAs(second).isLessThan(second).isEqualByComparingTo(new ClientId("Aa"));
        assertThat(ClientId.class.getGenericInterfaces())
                .extracting(Type::getTypeName)
                .contains("java.lang.Comparable<" + ClientId.class.getName() + ">");
    }
}
