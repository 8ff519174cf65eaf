// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.greeting;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.heartbeat;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.hex;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.Method;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortControl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HandshakeTest extends WireTestBase {

    private static final byte[] TUNE_OK = method(0, WireClient.TUNE_OK);
    private static final byte[] OPEN = method(0, WireClient.OPEN);

    @Test
    void answersEachStepWhenItsPortHasAnswered() {
        gateway.fakes.logins.shut();
        gateway.fakes.claims.shut();
        WireClient client = gateway.greeted()
                .send(startOk(), TUNE_OK, OPEN, method(1, new Channel.Open("")))
                .expect();

        gateway.fakes.logins.open();
        assertThat(client.receivedBytes()).isEqualTo(method(0, new Connection.Tune(2_047, 131_072, 60)));
        gateway.fakes.claims.open();

        client.expect("connection.open-ok", "channel.open-ok");
        assertThat(gateway.fakes.meters.count("mqtt_connect_duration")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"414d5150 00010000", "100c 0004 4d515454 04"})
    void tellsOtherProtocolsItsOwn(String first) {
        WireClient client = gateway.open().send(hex(first));

        assertThat(client.receivedBytes()).isEqualTo(greeting());
        assertThat(client.isOpen()).isFalse();
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("large first frame", 501, hex("01 0000 00004001")),
                arguments("PLAIN without a password", 502, startOk("PLAIN", hex("00 61"))),
                arguments("AMQPLAIN without fields", 502, startOk("AMQPLAIN", hex(""))),
                arguments("unknown mechanism", 503, startOk("GSSAPI", hex(""))),
                arguments("tune-ok first", 503, TUNE_OK),
                arguments("open first", 503, OPEN),
                arguments("second start-ok", 503, joined(startOk(), startOk())),
                arguments("no tune-ok", 503, joined(startOk(), OPEN)),
                arguments("second tune-ok", 503, joined(startOk(), TUNE_OK, TUNE_OK)),
                arguments("message before open", 504, joined(startOk(), TUNE_OK, publish(1, "a"))),
                arguments("message first", 530, publish(1, "a")),
                arguments("small frames", 530, tuned(0, 4_095)),
                arguments("large frames", 530, tuned(0, 131_073)),
                arguments("frames of 4 GB", 530, tuned(0, -1)),
                arguments("many channels", 530, tuned(2_048, 0)),
                arguments(
                        "unknown host", 530, joined(tuned(0, 0), method(0, new Connection.Open("other", "", false)))));
    }

    private static byte[] tuned(int channels, int frameSize) {
        return joined(startOk(), method(0, new Connection.TuneOk(channels, frameSize, 0)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void refuses(String mistake, int code, byte[] frames) {
        WireClient client = gateway.greeted().send(frames);

        assertThat(client.received()).as(mistake).endsWith("connection.close " + code);
        assertThat(client.send(startOk(), TUNE_OK, OPEN).expect().isOpen()).isFalse();
        assertThat(gateway.refusals).containsExactly(RefusalReason.PROTOCOL_ERROR);
        assertThat(gateway.events).isEmpty();
    }

    @Test
    void appliesTheLimitsThatTheClientChose() {
        Method tune = new Connection.TuneOk(1, 5_000, 0);
        WireClient client = gateway.greeted().logIn(startOk(), tune).consume(1);

        gateway.store("x".repeat(4_993));

        client.expect("basic.deliver", "x".repeat(4_992), "x");
        client.send(publish(1, "x".repeat(5_001))).expect("connection.close 501");
        gateway.greeted().logIn(startOk(), tune).send(2, new Channel.Open("")).expect("connection.close 530");
    }

    @Test
    void ignoresWhatFollowsAClose() {
        gateway.greeted()
                .send(method(0, WireClient.CLOSE), startOk(), TUNE_OK, OPEN)
                .expect("connection.close-ok");

        assertThat(gateway.events).isEmpty();
    }

    @Test
    void theTimeLimitCoversAllSteps() {
        WireClient connected = gateway.connect();
        List<WireClient> slow = List.of(gateway.open(), gateway.greeted());

        gateway.passSeconds(9);
        slow.get(1).send(startOk(), TUNE_OK, heartbeat());
        assertThat(slow).allMatch(WireClient::isOpen);
        gateway.passSeconds(1);

        assertThat(slow).noneMatch(WireClient::isOpen);
        assertThat(connected.isOpen()).isTrue();
        assertThat(gateway.fakes.meters.count("mqtt_connects", "result", "timed_out"))
                .isEqualTo(2);
    }

    @Test
    void aTimeOutIsARefusalUnlessTheClientHasSentNothing() {
        gateway.open();
        gateway.greeted();

        gateway.passSeconds(10);

        assertThat(gateway.refusals).containsExactly(RefusalReason.PROTOCOL_ERROR);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aSlowPortDoesNotLookLikeAWrongPassword(boolean isAuthenticator, boolean failsLater) {
        PortControl port = isAuthenticator ? gateway.fakes.logins : gateway.fakes.claims;
        port.shut();
        WireClient client = gateway.greeted().send(startOk(), TUNE_OK, OPEN);

        gateway.passSeconds(10);
        client.expect("connection.tune", "connection.close 320");
        if (failsLater) {
            port.breakDown();
        } else {
            port.open();
        }
        gateway.passSeconds(10);

        assertThat(client.expect().isOpen()).isFalse();
        assertThat(gateway.refusals).containsExactly(RefusalReason.UNAVAILABLE);
        assertThat(gateway.fakes.metadata.size()).as("claims").isZero();
    }

    @Test
    void releasesTheClaimOfAClientThatHasLeft() {
        gateway.fakes.claimAnswers.shut();
        gateway.greeted().send(startOk(), TUNE_OK, OPEN).drop();

        gateway.fakes.claimAnswers.open();
        gateway.run();

        assertThat(gateway.fakes.metadata.size()).isZero();
        assertThat(gateway.events).isEmpty();
    }

    @Test
    void aStopDoesNotLookLikeAWrongPassword() {
        gateway.fakes.logins.shut();
        WireClient client = gateway.greeted().send(startOk(), TUNE_OK, OPEN);

        client.socket.pipeline().fireUserEventTriggered(EndRequest.STOP);
        gateway.fakes.logins.open();

        assertThat(client.expect("connection.tune", "connection.close 320").isOpen())
                .isFalse();
        assertThat(gateway.events).isEmpty();
    }
}
