// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class ParentTopicsTest {

    private final ParentTopics parents =
            new ParentTopics("MQTT_DEFAULT", Set.of("MQTT_DISPATCH"), Set.of(), () -> true);

    @Test
    void usesTheFirstLevelIfItIsAValidName() {
        assertThat(parents.of("fleet-1_a")).isEqualTo("fleet-1_a");
    }

    @Test
    void usesTheDefaultTopicForOtherFirstLevels() {
        for (String first : new String[] {"", "a b", "é", "$SYS", "a%b", "a|b", "a,b", "x".repeat(128), "a.b"}) {
            assertThat(parents.of(first)).as(first).isEqualTo("MQTT_DEFAULT");
        }
    }

    @Test
    void oneLeadingSlashDoesNotCount() {
        assertThat(List.of("/a", "/a/", "/a/b", "/a/#", "/a/p2p/car"))
                .allSatisfy(name -> assertThat(parents.of(name)).isEqualTo("a"));
        assertThat(parents.of("/p2pool/1")).isEqualTo("p2pool");
        assertThat(parents.of(new Tenant("acme").qualify("/a/b"))).isEqualTo("acme%a");
        assertThat(List.of("/", "//a", "/p2p", "/p2p/car", "/+/a", "/#", "/$SYS/a", "/MQTT_DISPATCH/a", "/TBW102"))
                .allSatisfy(name -> assertThat(parents.of(name)).isEqualTo("MQTT_DEFAULT"));
    }

    @Test
    void whileTheSlashCountsOnlyNewMessagesGoToTheDefaultTopic() {
        ParentTopics before = new ParentTopics("MQTT_DEFAULT", Set.of(), Set.of(), () -> false);
        TopicName topic = new TopicName("/a/b");

        assertThat(parents.toStore(topic)).isEqualTo("a");
        assertThat(before.toStore(topic)).isEqualTo("MQTT_DEFAULT");
        assertThat(before.toStore(new Tenant("acme").qualify(topic))).isEqualTo("acme%MQTT_DEFAULT");
        assertThat(before.toStore(new TopicName("a/b"))).isEqualTo("a");
        assertThat(before.of(topic)).isEqualTo("a");
    }

    @Test
    void aTenantHasItsOwnNamespace() {
        ParentTopics closing =
                new ParentTopics("MQTT_DEFAULT", Set.of("MQTT_DISPATCH"), Set.of("orders", "acme%archive"), () -> true);
        Tenant acme = new Tenant("acme");

        assertThat(closing.of(acme.qualify("orders/1"))).isEqualTo("acme%orders");
        assertThat(List.of("archive", "MQTT_DISPATCH", "$SYS/a", "//a", "beta%demo", "x".repeat(123)))
                .allSatisfy(topic -> assertThat(closing.of(acme.qualify(topic))).isEqualTo("acme%MQTT_DEFAULT"));
        assertThat(closing.of("archive/1")).isEqualTo("archive");
        assertThat(closing.of("acme%demo/1")).isEqualTo("MQTT_DEFAULT");
        assertThat(closing.mayStore("MQTT_DEFAULT", acme.qualify("demo"))).isFalse();
    }

    @Test
    void protectsTopicsOfRocketMqAndOfTheGateway() {
        for (String first : new String[] {
            "TBW102", "rmq_sys_x", "SCHEDULE_TOPIC_XXXX", "%RETRY%group", "DefaultHeartBeatSyncerTopic", "MQTT_DISPATCH"
        }) {
            assertThat(parents.of(first)).as(first).isEqualTo("MQTT_DEFAULT");
            assertThat(parents.isOpen(first)).as(first).isFalse();
        }
    }
}
