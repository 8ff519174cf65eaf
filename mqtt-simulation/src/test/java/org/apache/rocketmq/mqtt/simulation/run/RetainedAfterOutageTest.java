// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.junit.jupiter.api.Test;

/** A device publishes retained messages with QoS 0, and its gateway gets no answer from the metadata for 30 seconds. */
final class RetainedAfterOutageTest {

    @Test
    void theLatestValueIsRetainedUnlessItsTopicHasANewerOne() {
        try (World world = new World(1)) {
            Cluster cluster = new Cluster(world, Variant.plain());
            assertThat(cluster.start()).isTrue();
            SimProcess process = cluster.clients().newProcess("clients");
            Clients clients =
                    new Clients(process, cluster.network().of(process), cluster.endpoints(), cluster.rocketMq()::send);
            Profile cutOff = Profile.of("cutOff", Profile.Protocol.MQTT5, 0, 0);
            Profile other = Profile.of("other", Profile.Protocol.MQTT5, 1, 0);
            clients.perform(new Action.Connect(cutOff));
            clients.perform(retain(other, "a/own", "a/shared"));
            world.runFor(Duration.ofSeconds(2));

            cluster.members()
                    .forEach(member ->
                            cluster.network().partition(cluster.gateway(0).machine(), member, Duration.ofSeconds(30)));
            // The first command is repeated until it is applied, and the others expire behind it.
            clients.perform(retain(cutOff, "a/first"));
            world.runFor(Duration.ofMillis(200));
            clients.perform(retain(cutOff, "a/own", "a/shared", "a/own"));
            world.runFor(Duration.ofSeconds(5));
            clients.perform(retain(other, "a/shared"));
            world.runFor(Duration.ofSeconds(35));

            Query all = new Query.FindRetained(new TopicFilter("a/+"), null, 1 << 20, true, true);
            Map<String, Payload> latest = new TreeMap<>();
            clients.history().messages.forEach(each -> latest.put(each.topic, Payload.of(each.payload())));
            assertThat(((Answer.RetainedPage) cluster.metadata().askLeader(all))
                            .page()
                            .messages())
                    .hasSize(3)
                    .allSatisfy(each -> assertThat(each.payload().bytes())
                            .as("%s", each.topic())
                            .isEqualTo(latest.get(each.topic().value()).bytes()));
            assertThat(world.failures()).allMatch(each -> each.toString().contains("has lost its lease"));
        }
    }

    private static Action retain(Profile client, String... topics) {
        return new Action.Publish(client, new Content(List.of(topics), 0, Content.Option.RETAIN, 0));
    }
}
