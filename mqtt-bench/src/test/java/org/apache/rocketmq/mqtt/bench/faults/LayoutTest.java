// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Link;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.junit.jupiter.api.Test;

class LayoutTest {
    private static final Node GATEWAY = new Node(Role.GATEWAY, 1);
    private static final Node OTHER = new Node(Role.GATEWAY, 2);

    private final Layout layout = layout(Wiring.PROXIED);

    private static Layout layout(Wiring wiring) {
        return new Layout(
                77, 2, 2, 0, Replication.SLAVE, wiring, List.of(20_000, 20_001, 20_002, 20_003, 20_004, 1, 2, 3));
    }

    @Test
    void everyProcessAndEveryLinkHasItsOwnAddress() {
        List<String> addresses =
                new ArrayList<>(layout.nodes().stream().map(layout::address).toList());
        layout.links()
                .forEach(
                        link -> addresses.add(layout.entrance(link).getAddress().getHostAddress()));
        assertThat(addresses).doesNotHaveDuplicates().allMatch(address -> address.startsWith("127.77."));
    }

    @Test
    void namesLeadThroughTheLinksOfTheProcess() {
        assertThat(layout.hosts(GATEWAY))
                .contains("127.77.11.22 meta-2.faults")
                .contains("127.77.11.31 broker-1.faults")
                .contains("127.77.11.12 gateway-2.faults")
                .contains("127.77.0.11 gateway-1.faults");
        assertThat(layout.hosts(new Node(Role.META, 1)))
                .contains("127.77.21.22 meta-2.faults")
                .contains("127.77.0.21 meta-1.faults");
        assertThat(layout.hosts(new Node(Role.BROKER, 1))).contains("127.77.0.51 names-1.faults");
    }

    @Test
    void namesLeadToTheProcessesIfThereAreNoLinks() {
        Layout direct = layout(Wiring.DIRECT);
        assertThat(direct.links()).isEmpty();
        assertThat(direct.hosts(GATEWAY))
                .contains("127.77.0.22 meta-2.faults")
                .contains("127.77.0.12 gateway-2.faults");
    }

    @Test
    void clientsAndGatewaysUseDifferentPortsOfAGateway() {
        assertThat(layout.exit(new Link(Layout.CLIENTS, OTHER)).getPort()).isEqualTo(20_000);
        assertThat(layout.exit(new Link("gateway-1", OTHER)).getPort()).isEqualTo(20_001);
        assertThat(layout.entrance(new Link("gateway-1", OTHER)).getPort()).isEqualTo(20_001);
    }

    @Test
    void brokersListenForSlavesOnDifferentPorts() {
        assertThat(List.of(new Node(Role.BROKER, 1), new Node(Role.BROKER, 2), new Node(Role.SLAVE, 1)))
                .extracting(layout::replicationPort)
                .containsExactly(1, 2, 3);
    }
}
