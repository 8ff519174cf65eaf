// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientLabelsTest {

    @ParameterizedTest
    @CsvSource({"pump-7, pump-7", "'hall 2/pump#7', 'hall%202/pump#7'", "' ', %20", "水泵-7, 水泵-7"})
    void theGroupIsTheClientIdAndTheKeyHasNoSpaces(String client, String key) {
        assertThat(labels(client, Map.of())).isEqualTo(Map.of("__SHARDINGKEY", client, "KEYS", key));
    }

    @Test
    void keepsTheKeyOfTheCorrelationData() {
        assertThat(labels("pump-7", Map.of("KEYS", "request-1"))).containsEntry("KEYS", "request-1 pump-7");
        assertThat(labels("pump-7", Map.of("KEYS", "pump-7"))).containsEntry("KEYS", "pump-7");
    }

    @Test
    void hashesAnIdOfMoreThan128Bytes() {
        String longest = "é".repeat(64);
        assertThat(labels(longest, Map.of()).values()).containsOnly(longest);
        // printf 'a%.0s' $(seq 129) | sha256sum
        assertThat(labels("a".repeat(129), Map.of()).values()).containsOnly("C12CB024A2E5551CCA0E08FCE8F1C5E3");
    }

    private static Map<String, String> labels(String client, Map<String, String> others) {
        Map<String, String> properties = new HashMap<>(others);
        ClientLabels.putMessageGroup(new ClientId(client), properties);
        ClientLabels.addKey(new ClientId(client), properties);
        return properties;
    }
}
