// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions.Traffic;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients.Subscriber;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SubscriptionSurveyTest {

    private final TestGateway gateway = new TestGateway(new FakePorts(1, 200), TestSettings.defaults());

    @AfterEach
    void close() {
        gateway.close();
    }

    private Traffic traffic(String client) {
        return gateway.survey(all -> all.traffic(new ClientId(client))).orElseThrow();
    }

    @Test
    void findsTheWantedSubscriptionsOfTheFirstClients() {
        for (String id : List.of("e", "d", "c", "b", "a")) {
            TestClient client = gateway.connect(id);
            client.subscribe("other", 0);
            if (!id.equals("b")) {
                client.subscribe("x/2", 0);
                client.subscribe("x/1", 1);
            }
        }

        List<Subscriber> found = gateway.survey(all -> all.search(
                client -> !client.value().equals("a"), filter -> filter.value().startsWith("x"), 2));

        assertThat(found)
                .map(each ->
                        each.client() + " " + each.filter() + " " + each.qos().level())
                .containsExactly("c x/1 1", "c x/2 0", "d x/1 1", "d x/2 0");
    }

    private long countClients() {
        return gateway.survey(all -> CompletableFuture.completedStage(all.countClients()));
    }

    @Test
    void aSharedGroupIsNoClient() {
        gateway.connect("member").subscribe("$share/g/a", 1);
        gateway.connect("c");
        TestClient successor = gateway.connect("c");
        assertThat(countClients()).isEqualTo(2);

        successor.drop();
        assertThat(countClients()).isEqualTo(1);
    }

    @Test
    void tellsThatTheCountsOfAMovedConnectionBeganLater() {
        TestClient client = gateway.openAtFront();
        client.send(Bytes.connect("c"), Bytes.publish("up/1", "21.5"));

        client.move(gateway);

        assertThat(traffic("c")).isEqualTo(new Traffic(0, 0, 0, 0, true));
    }

    @Test
    void countsTheMessagesOfAConnectionAndTheirPayloads() {
        TestClient client = gateway.connect("c");
        client.subscribe("down/#", 1);
        assertThat(traffic("c")).isEqualTo(new Traffic(0, 0, 0, 0, false));

        client.send(Bytes.publish("up/1", "21.5"));
        gateway.store("down/1", "on", 1);
        gateway.store("down/1", "off", 0);
        assertThat(traffic("c")).isEqualTo(new Traffic(1, 4, 2, 5, false));

        client.drop();
        gateway.connect("c");
        assertThat(traffic("c")).isEqualTo(new Traffic(0, 0, 0, 0, false));
    }
}
