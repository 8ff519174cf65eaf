// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.Test;

final class StatusPageTest {

    @Test
    void singleGatewayHasNoTables() {
        StatusPage page = new StatusPage(
                "gateway-a",
                Readiness.READY,
                List.of("mqtt tcp://0.0.0.0:1883", "rocketmq ready"),
                Optional.empty(),
                other -> false);

        assertThat(page.text()).isEqualTo("""
                node gateway-a
                state ready
                mqtt tcp://0.0.0.0:1883
                rocketmq ready
                """);
    }

    @Test
    void clusterHasTables() {
        Answer.ClusterView known = new Answer.ClusterView(
                List.of(
                        new Answer.Member("10.0.0.8:8081", "leader", 0),
                        new Answer.Member("10.0.0.7:8081", "follower", 120)),
                List.of(
                        new Answer.Living(new Node("gateway-b", "10.0.0.12:7001", 1), 7_940),
                        new Answer.Living(new Node("gateway-a", "10.0.0.1:7001", 1), 400),
                        new Answer.Living(new Node("c", "", 2), 0)),
                Map.of("feed-1", "gateway-a", "feed-0", "gateway-a", "ready/gateway-b", "gateway-b"));
        StatusPage page =
                new StatusPage("gateway-a", Readiness.of(true, true, true), List.of(), Optional.of(known), "c"::equals);

        assertThat(page.text()).isEqualTo("""
                        node gateway-a
                        state draining: it disconnects its clients and refuses new ones
                        gateway c takes no work: it starts, stops or has stepped back. mqttctl status tells why

                        gateway    peers at        last heard  link
                        c          -               0.0 s ago   linked
                        gateway-a  10.0.0.1:7001   0.4 s ago   this one
                        gateway-b  10.0.0.12:7001  7.9 s ago   not linked

                        duties of  are
                        gateway-a  feed-0 feed-1
                        gateway-b  ready/gateway-b

                        metadata member  role      last heard
                        10.0.0.7:8081    follower  0.1 s ago
                        10.0.0.8:8081    leader    0.0 s ago
                        """);
    }

    @Test
    void readinessNamesTheMissingPartAndDrainingFirst() {
        assertThat(Readiness.of(false, true, true)).isEqualTo(Readiness.READY);
        assertThat(Readiness.of(true, true, true).ready()).isFalse();
        assertThat(Readiness.of(true, false, false).reason())
                .as("there may be no other gateway")
                .isEqualTo("draining: it disconnects its clients and refuses new ones");
        assertThat(Readiness.ofBrokers(true, false, true).naming("broker a has a full disk"))
                .isEqualTo(Readiness.notYet("no broker stores messages: broker a has a full disk"));
        assertThat(Readiness.ofBrokers(true, true, true).naming("broker a is read-only"))
                .isEqualTo(new Readiness(true, "ready, but broker a is read-only"));
        assertThat(Readiness.ofBrokers(true, true, true).naming("")).isEqualTo(Readiness.READY);
        assertThat(Readiness.of(false, false, true).reason()).isEqualTo("the metadata does not answer");
        assertThat(Readiness.of(false, true, false).reason())
                .isEqualTo("no name server answers, or it knows no broker");
    }
}
