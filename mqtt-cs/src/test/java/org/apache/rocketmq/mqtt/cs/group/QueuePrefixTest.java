// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Subscriptions to {@code $queue/FILTER}. */
final class QueuePrefixTest {

    private final DenyingAuthorizer rules = new DenyingAuthorizer();
    private final TestGateway gateway = new TestGateway(fakes(), TestSettings.defaults());

    private FakePorts fakes() {
        FakePorts fakes = new FakePorts();
        fakes.authorizer = rules;
        return fakes;
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void isTheGroupWithTheNameQueue() {
        TestClient one = gateway.connect("one");
        TestClient two = gateway.connect("two");
        TestClient other = gateway.connect("other");
        one.subscribe("$queue/a/+", 1);
        two.subscribe("$share/$queue/a/+", 1);
        other.subscribe("$share/g/a/+", 1);
        gateway.store("a/1", "first", 1);
        gateway.store("a/2", "second", 1);
        assertThat(one.payloads()).hasSize(1);
        assertThat(two.payloads()).hasSize(1);
        assertThat(other.payloads()).containsExactly("first", "second");
    }

    @Test
    void rulesApplyToTheFilterWithoutThePrefix() {
        rules.closed.add("secret/#");
        TestClient client = gateway.connect("c");
        client.send(Bytes.subscribe(1, "$queue/secret/#", 1), Bytes.subscribe(2, "$queue/", 1));
        assertThat(client.received()).containsExactly("SUBACK 1 [128]", "SUBACK 2 [128]");
    }

    @Test
    void aSessionThatStoredItAsAPlainSubscriptionBecomesAMember() {
        rules.closed.add("secret");
        List<SessionChange> plain = Stream.of("$queue/a", "$queue/", "$queue/secret")
                .map(TopicFilter::new)
                .<SessionChange>map(filter -> new SessionChange.Subscribed(
                        filter, Qos.AT_LEAST_ONCE, gateway.fakes.store.queueOf(filter), StartPoint.EARLIEST))
                .toList();
        TestClient owner = gateway.open();
        owner.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        owner.drop();
        gateway.fakes
                .metadata
                .claim(new ClientId("c"), false, null)
                .thenAccept(claimed -> gateway.fakes.metadata.release(claimed.claim(), plain));

        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        assertThat(client.received()).containsExactly("CONNACK 0 present");
        gateway.store("secret", "denied", 1);
        gateway.store("a", "m", 1);
        assertThat(client.payloads()).containsExactly("m");
    }
}
