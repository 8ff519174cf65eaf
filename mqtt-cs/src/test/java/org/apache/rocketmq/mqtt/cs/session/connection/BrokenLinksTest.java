// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import static org.apache.rocketmq.mqtt.cs.Bytes.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.session.connection.BrokenLinks.AT_ONCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A fleet loses its links together. */
final class BrokenLinksTest {

    private static final int DEVICES = AT_ONCE + 5;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient watcher = gateway.connect("watcher");
    private final List<TestClient> fleet =
            IntStream.range(0, DEVICES).mapToObj(this::device).toList();

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient device(int number) {
        return gateway.connect(connectWithWill("device-" + number, "state/" + number, "offline"));
    }

    @Test
    void endsOnlySomeClaimsAtATimeAndPublishesAllWills() {
        watcher.subscribe("state/#", 0);
        fakes.releases.shut();

        fleet.forEach(TestClient::drop);
        assertThat(fakes.releases.size()).isEqualTo(AT_ONCE);

        fakes.releases.open();
        gateway.run();
        assertThat(watcher.payloads()).hasSize(DEVICES);
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void anIterationOfTheEventLoopEndsOnlySomeSessions() {
        EmbeddedChannel loop = new EmbeddedChannel();
        BrokenLinks links = new BrokenLinks(loop.eventLoop());
        AtomicInteger ended = new AtomicInteger();

        IntStream.range(0, DEVICES).forEach(i -> links.notice(ended::incrementAndGet));
        assertThat(ended).hasValue(AT_ONCE);

        loop.runPendingTasks();
        assertThat(ended).hasValue(DEVICES);
    }

    @Test
    void aDisconnectDoesNotWaitBehindThem() {
        fakes.releases.shut();
        fleet.forEach(TestClient::drop);

        watcher.send(disconnect());

        assertThat(fakes.releases.size()).isEqualTo(AT_ONCE + 1);
        fakes.releases.open();
    }

    @Test
    void willsThatCannotBeStoredDoNotHoldTheOthersBack() {
        fakes.appends.shut();
        fleet.forEach(TestClient::drop);
        assertThat(fakes.appends.size()).isEqualTo(AT_ONCE);

        gateway.pass(BrokenLinks.SLOW);

        assertThat(fakes.appends.size()).isEqualTo(DEVICES);
        fakes.appends.open();
    }

    @Test
    void aClientThatReturnsBeforeItsTurnHasOneWillBeforeItsMessage() {
        int last = DEVICES - 1;
        watcher.subscribe("state/" + last, 0);
        fakes.releases.shut();
        fleet.forEach(TestClient::drop);

        device(last).send(publish("state/" + last, "online"));
        fakes.releases.open();
        gateway.run();

        assertThat(watcher.payloads()).containsExactly("offline", "online");
    }

    @Test
    void aConnectionAtAFrontDoesNotWaitBehindThem() {
        TestClient atFront = gateway.openAtFront();
        atFront.send(Bytes.connect("at-front"));
        List<ChannelPipeline> sockets = new ArrayList<>();
        for (int i = 0; i <= BrokenLinks.AT_ONCE; i++) {
            gateway.open((pipeline, mqtt) -> sockets.add(pipeline)).send(Bytes.connect("plain-" + i));
        }
        CompletableFuture<Boolean> wasOpen = new CompletableFuture<>();
        ChannelFuture _ = sockets.get(BrokenLinks.AT_ONCE)
                .channel()
                .closeFuture()
                .addListener(closed -> wasOpen.complete(atFront.isOpen()));

        sockets.forEach(each -> each.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
        atFront.fire(ChannelInputShutdownEvent.INSTANCE);

        assertThat(wasOpen)
                .as("when the first socket that has waited is closed")
                .isCompletedWithValue(false);
    }
}
