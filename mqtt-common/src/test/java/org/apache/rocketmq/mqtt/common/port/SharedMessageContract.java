// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.junit.jupiter.api.Test;

/** How a {@link SessionStore} moves messages of QoS 2 from a shared group to its members. */
public abstract class SharedMessageContract {

    private static final int GROUP_PACKET_ID = 7;
    private static final Delivery.Queued SOURCE = new Delivery.Queued(new QueueName("q"), "b", 3, 400);
    private static final Delivery TAKEN = new Delivery(1, Qos.EXACTLY_ONCE, false, SOURCE);

    private final ClientId group = client("group");
    private final ClientId one = client("one");
    private final ClientId two = client("two");

    /** Returns the implementation to test. Tests may share it. */
    protected abstract SessionStore sessions() throws Exception;

    private static ClientId client(String name) {
        return new ClientId(name + "-" + UUID.randomUUID());
    }

    private Claimed claim(ClientId client) throws Exception {
        return done(sessions().claim(Claims.of(client, false, null)));
    }

    private Claim groupWithAMessage() throws Exception {
        Claim claim = claim(group).claim();
        Delivery sent = new Delivery(GROUP_PACKET_ID, Qos.EXACTLY_ONCE, false, SOURCE);
        done(sessions().write(claim, List.of(new SessionChange.Sent(sent))));
        return claim;
    }

    private static List<SessionChange> taking(Claim from) {
        return List.of(new SessionChange.Taken(TAKEN, from.client(), from.epoch(), GROUP_PACKET_ID));
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }

    @Test
    void oneMemberTakesAMessage_MQTT5_4_8_2_4() throws Exception {
        Claim from = groupWithAMessage();
        Claim first = claim(one).claim();
        Claim second = claim(two).claim();

        assertThat(done(sessions().writeTaken(first, taking(from)))).isEmpty();
        assertThat(done(sessions().writeTaken(first, taking(from))))
                .as("repeated write")
                .isEmpty();
        assertThat(done(sessions().writeTaken(second, taking(from)))).containsExactly(TAKEN.packetId());

        assertThat(claim(one).state().inflight()).containsExactly(TAKEN);
        assertThat(claim(two).state().inflight()).isEmpty();
        assertThat(claim(group).state().inflight()).isEmpty();
    }

    @Test
    void nothingIsTakenAfterAnotherGatewayHasTheGroup() throws Exception {
        Claim earlier = groupWithAMessage();
        claim(group);
        Claim member = claim(one).claim();

        assertThat(done(sessions().writeTaken(member, taking(earlier)))).containsExactly(TAKEN.packetId());

        assertThat(claim(one).state().inflight()).isEmpty();
        assertThat(claim(group).state().inflight()).hasSize(1);
    }
}
