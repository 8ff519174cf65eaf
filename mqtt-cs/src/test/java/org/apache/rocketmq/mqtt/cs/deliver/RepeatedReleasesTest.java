// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.codec.InboundDecoder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stored session lacks the PUBCOMP for the packet ids 1 and 2, and a further message waits. */
final class RepeatedReleasesTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 60, Bytes.text("c"));
    private static final List<String> ALL = List.of("PUBREL 1", "PUBREL 2", "PUBLISH q1 id=3 a later");

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final List<ChannelPipeline> pipelines = new ArrayList<>();
    private TestClient client = gateway.open();

    @BeforeEach
    void leavesTwoReleases() {
        client.send(CONNECT, Bytes.subscribe(1, "a", 2));
        gateway.store("a", "m1", 2);
        gateway.store("a", "m2", 2);
        client.send(Bytes.pubRec(1), Bytes.pubRec(2));
        client.drop();
        gateway.store("a", "later", 1);
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    /** Returns the packets after the CONNACK. */
    private List<String> reconnect() {
        client = gateway.open((pipeline, mqtt) -> pipelines.add(pipeline));
        client.send(CONNECT);
        return client.received().stream().skip(1).toList();
    }

    private void end(String how) {
        switch (how) {
            case "closes" -> client.fire(ChannelInputShutdownEvent.INSTANCE);
            case "disconnects" -> client.send(Bytes.disconnect());
            case "reset" -> pipelines.get(pipelines.size() - 1).fireExceptionCaught(new IOException("reset"));
            case "reset at a front" -> {
                pipelines.get(pipelines.size() - 1).fireUserEventTriggered(InboundDecoder.Event.SOCKET_BROKEN);
                end("closes");
            }
            case "silent" -> gateway.pass(Duration.ofSeconds(91));
            case "closes late" -> {
                gateway.pass(Duration.ofSeconds(61));
                end("closes");
            }
            default -> client.drop();
        }
        gateway.pass(KnownMessagesWait.CHECK_INTERVAL); // for a SUBSCRIBE that waits
        assertThat(client.isOpen()).isFalse();
    }

    private long givenUp() {
        return gateway.count("mqtt_discard", "reason", "pubrel_given_up");
    }

    @ParameterizedTest
    @ValueSource(strings = {"closes", "disconnects"})
    void theThirdCloseGivesUpOnlyThatPubRel(String how) {
        assertThat(reconnect()).isEqualTo(ALL);
        end(how);
        for (int i = 0; i < 2; i++) {
            assertThat(reconnect()).containsExactly("PUBREL 1", "PUBREL 2", "PUBLISH q1 id=3 dup a later");
            assertThat(givenUp()).isZero();
            end(how);
        }
        assertThat(reconnect()).containsExactly("PUBREL 2", "PUBLISH q1 id=3 dup a later");
        assertThat(givenUp()).isEqualTo(1);

        client.send(Bytes.pubComp(2), Bytes.pubAck(3), Bytes.disconnect());
        assertThat(reconnect()).isEmpty();
        gateway.store("a", "new", 2);
        assertThat(client.received()).as("the client may hold the id 1").containsExactly("PUBLISH q2 id=2 a new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reset", "reset at a front", "silent", "closes late", "vanishes"})
    void aTimeOutOrABrokenLinkNeverCounts_MQTT_4_4_0_1(String how) {
        for (String each : List.of(how, how, how, "closes", "closes", how, "closes", "closes")) {
            assertThat(reconnect()).startsWith("PUBREL 1");
            end(each);
        }
        assertThat(reconnect()).startsWith("PUBREL 1");
        assertThat(givenUp()).isZero();
    }

    @Test
    void aClientThatClosesWithUnreadBytesGetsThePubRelAlone() {
        assertThat(reconnect()).isEqualTo(ALL);
        end("reset");
        for (int i = 0; i < 3; i++) {
            assertThat(reconnect()).containsExactly("PUBREL 1");
            end("closes");
        }
        assertThat(reconnect()).containsExactly("PUBREL 2", "PUBLISH q1 id=3 dup a later");
    }

    @Test
    void theOtherPacketsFollowThePubComp() {
        assertThat(reconnect()).isEqualTo(ALL);
        end("reset");
        assertThat(reconnect()).containsExactly("PUBREL 1");
        client.send(Bytes.pubComp(1));
        assertThat(client.received()).containsExactly("PUBREL 2", "PUBLISH q1 id=3 dup a later");
    }

    @Test
    void aClientThatLeftBeforeItsConnAckHasNotClosedAtAPubRel() {
        for (int i = 0; i < 4; i++) {
            fakes.claimAnswers.shut();
            client = gateway.open();
            client.send(CONNECT, Bytes.disconnect());
            fakes.claimAnswers.open();
            gateway.run();
            assertThat(client.received()).contains("PUBREL 1");
        }
        assertThat(givenUp()).isZero();
    }

    @Test
    void closesAtDifferentPubRelsDoNotAddUp() {
        for (int i = 0; i < 4; i++) {
            assertThat(reconnect()).startsWith(i <= 2 ? "PUBREL 1" : "PUBREL 2");
            if (i == 2) {
                client.send(Bytes.pubComp(1));
            }
            end("closes");
        }
        assertThat(reconnect()).startsWith("PUBREL 2");
        assertThat(givenUp()).isZero();
    }

    @Test
    void aClientThatIgnoresAPubRelGetsItsMessages() {
        assertThat(reconnect()).isEqualTo(ALL);
        end("reset");
        assertThat(reconnect()).containsExactly("PUBREL 1");
        gateway.pass(RepeatedReleases.FIRST_PROBE);
        assertThat(client.received()).containsExactly("PUBREL 2", "PUBLISH q1 id=3 dup a later");
        client.send(Bytes.pubAck(3));
        end("closes");
        assertThat(reconnect()).containsExactly("PUBREL 1", "PUBREL 2");
    }

    /** It stops reading at the PUBREL, and closes 5 s later. Each unread byte makes that a reset. */
    @Test
    void aClientThatClosesLateIsNotLockedOut() {
        List<String> ends = new ArrayList<>();
        while (givenUp() == 0 && ends.size() < 10) {
            List<String> written = new ArrayList<>(reconnect());
            client.send(Bytes.subscribe(9, "a", 2));
            gateway.pass(Duration.ofSeconds(5));
            written.addAll(client.received());
            ends.add(written.equals(List.of("PUBREL 1")) ? "closes" : "reset");
            end(ends.get(ends.size() - 1));
        }
        assertThat(ends).containsExactly("reset", "reset", "reset", "closes", "closes", "closes");
    }

    @Test
    void aSessionKeepsItsLatestRetiredIds() {
        SessionState state = SessionState.EMPTY;
        for (int packetId = 1; packetId <= RetiredIds.MOST + 2; packetId++) {
            SessionChange added = new RetiredIds(state).add(packetId);
            state = state.after(List.of(added));
        }
        assertThat(IntStream.rangeClosed(1, 1_000).filter(new RetiredIds(state)::contains))
                .isEqualTo(IntStream.rangeClosed(3, RetiredIds.MOST + 2).boxed().toList());
    }
}
