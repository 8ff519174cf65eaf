// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BrokerServersTest {
    @Test
    void theAbsenceOfAMasterCountsFromTheFirstListWithoutIt() {
        BrokerServers listed =
                new BrokerServers("a:1", true, true, List.of(), 0, 0).listed(Map.of(0L, "a:1"), true, 10);

        BrokerServers missing = listed.listed(Map.of(), false, 15).listed(Map.of(), false, 20);

        assertThat(missing.masterListedNanos()).isEqualTo(15);
    }

    @Test
    void aMasterLeavesOnlyOnce() {
        BrokerServers unlisted = new BrokerServers("a:1", true, true, List.of(), 10, 10).listed(Map.of(), true, 10);

        assertThat(unlisted.listed(Map.of(), false, 20).masterListedNanos()).isEqualTo(10);
    }
}
