// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.junit.jupiter.api.Test;

final class ReceivedProbesTest {

    private final ManualHost host = new ManualHost();
    private final ReceivedProbes probes = new ReceivedProbes(host);

    private void receive(Probe probe) {
        probes.add(Probe.in(probe.query()).orElseThrow());
    }

    @Test
    void keepsTheLatestWordOfEachSender() {
        receive(Probe.ofGateway("one", Set.of("a:1", "b:1")));
        receive(Probe.ofGateway("two,\n2", Set.of("a:1")));
        receive(Probe.ofGateway("one", Set.of("a:1")));
        receive(Probe.ofGateway("three", Set.of()));
        receive(Probe.ofMember("b:1"));

        assertThat(probes.complaints()).isEqualTo(Map.of("a:1", Set.of("one", "two,\n2")));
        assertThat(probes.gateways()).containsExactlyInAnyOrder("one", "two,\n2", "three");
        assertThat(probes.members()).containsExactly("b:1");
    }

    @Test
    void aGatewayThatFallsSilentComplainsNoLonger() {
        receive(Probe.ofGateway("one", Set.of("a:1")));
        host.pass(ReceivedProbes.KEPT.plusMillis(1));
        assertThat(probes.complaints()).isEmpty();
    }

    @Test
    void ignoresSendersBeyondTheLimit() {
        for (int i = 0; i <= ReceivedProbes.MOST_SENDERS; i++) {
            receive(Probe.ofGateway("g" + i, Set.of()));
        }
        assertThat(probes.gateways()).hasSize(ReceivedProbes.MOST_SENDERS);
    }

    @Test
    void otherQueriesAreNoProbes() {
        assertThat(List.of(new Query.Cluster(), MemberFeatures.QUERY, new Query.LoadBookmarks("a\nb\nc")))
                .allSatisfy(query -> assertThat(Probe.in(query)).isEmpty());
    }
}
