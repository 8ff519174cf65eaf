// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConnectionRegistryTest {

    private static final ClientId CLIENT = new ClientId("c");

    private final ConnectionRegistry registry = new ConnectionRegistry(Host.system());
    private final List<String> sentAway = new ArrayList<>();

    private @Nullable ConnectionSlot register(String name, long epoch) {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                assertThat(event).isEqualTo(EndRequest.TAKEN_OVER);
                sentAway.add(name);
            }
        });
        return registry.register(
                new Claim(CLIENT, epoch), new ChannelOwner(channel), CompletableFuture.completedStage(null));
    }

    private ConnectionSlot registered(String name, long epoch) {
        ConnectionSlot slot = register(name, epoch);
        assertThat(slot).isNotNull();
        return slot;
    }

    private static boolean isAlone(ConnectionSlot slot) {
        return slot.othersClosed.toCompletableFuture().isDone();
    }

    @Test
    void firstConnectionNeedNotWait() {
        assertThat(isAlone(registered("first", 1))).isTrue();
        assertThat(sentAway).isEmpty();
    }

    @Test
    void higherEpochDisconnectsTheLowerAndWaitsForIt() {
        ConnectionSlot first = registered("first", 1);
        ConnectionSlot second = registered("second", 2);
        assertThat(sentAway).containsExactly("first");
        assertThat(isAlone(second)).isFalse();
        registry.remove(first);
        assertThat(isAlone(second)).isTrue();
        assertThat(registry.size()).isEqualTo(1);
    }

    @Test
    void refusesALowerEpochThatArrivesLater() {
        registered("second", 2);
        assertThat(register("first", 1)).isNull();
        assertThat(sentAway).isEmpty();
    }

    @Test
    void thirdConnectionWaitsForTheFirstEvenIfTheSecondIsClosed() {
        ConnectionSlot first = registered("first", 1);
        ConnectionSlot second = registered("second", 2);
        ConnectionSlot third = registered("third", 3);
        assertThat(sentAway).containsExactly("first", "second");
        registry.remove(second);
        assertThat(isAlone(third)).isFalse();
        registry.remove(first);
        ((EmbeddedChannel) ((ChannelOwner) second.owner()).channel()).runPendingTasks();
        assertThat(isAlone(third)).isTrue();
    }

    @Test
    void releasesThousandsOfConnectionsThatHaveWaitedForAnotherNode() {
        EmbeddedChannel channel = new EmbeddedChannel();
        ChannelOwner owner = new ChannelOwner(channel);
        CompletableFuture<Void> elsewhere = new CompletableFuture<>();
        for (long epoch = 1; epoch <= 20_000; epoch++) {
            registry.remove(Objects.requireNonNull(registry.register(
                    new Claim(CLIENT, epoch), owner, epoch == 1 ? elsewhere : CompletableFuture.completedStage(null))));
        }

        elsewhere.complete(null);
        channel.runPendingTasks();

        assertThat(registry.size()).isZero();
    }

    @Test
    void knowsEachClosedConnectionUntilItsLastMessageIsStored() {
        ConnectionSlot first = closedWithAMessage(1);
        ConnectionSlot second = closedWithAMessage(2);
        Claim third = new Claim(CLIENT, 3);
        assertThat(registry.before(third)).containsExactly(first, second);

        second.permit.messageFinished();
        CompletableFuture<Void> stored = registry.lastMessagesOf(CLIENT).toCompletableFuture();
        assertThat(registry.before(third)).containsExactly(first);
        assertThat(stored).isNotDone();

        first.permit.messageFinished();
        assertThat(registry.before(third)).isEmpty();
        assertThat(stored).isDone();
    }

    private ConnectionSlot closedWithAMessage(long epoch) {
        ConnectionSlot slot = registered("closed", epoch);
        slot.permit.messageAdded();
        slot.permit.close();
        registry.remove(slot);
        return slot;
    }

    @Test
    void removesClosedConnections() {
        ConnectionSlot first = registered("first", 1);
        registry.remove(first);
        registry.remove(first);
        assertThat(registry.size()).isZero();
        assertThat(isAlone(registered("second", 2))).isTrue();
        assertThat(sentAway).isEmpty();
    }
}
