// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.net.RawClient;
import org.junit.jupiter.api.Test;

/** How bytes pass through a front, and how connections end. */
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamsTest extends FrontTestBase {
    /** More than the buffers of the sockets hold. */
    private static final byte[] MUCH = randomBytes(12 << 20);

    private final EchoGateway gateway = gateway();

    @Test
    void aSlowClientMakesOnlyItsOwnStreamUnwritable() throws Exception {
        bufferBytes = 1 << 20;
        Front front = front(gateway);
        RawClient slow = client(front);
        Channel stream = gateway.streams.get(0);

        slow.send(MUCH);
        until(() -> gateway.bytesRead.get() > MUCH.length);

        assertEcho(client(front));
        assertThat(stream.isWritable()).isFalse();
        assertThat(slow.receiveBytes(MUCH.length)).isEqualTo(MUCH);
        until(stream::isWritable);
    }

    @Test
    void aHeldStreamStopsOnlyItsOwnClient() throws Exception {
        Front front = front(gateway);
        RawClient held = client(front);
        Channel stream = gateway.streams.get(0);
        stream.config().setAutoRead(false);

        FutureTask<Void> sent = sendInBackground(held, MUCH);
        RawClient other = client(front);
        other.send(MUCH);
        assertThat(other.receiveBytes(MUCH.length)).isEqualTo(MUCH);

        assertThat(gateway.bytesRead).hasValue(2L + MUCH.length);
        assertThat(sent).isNotDone();
        stream.config().setAutoRead(true);
        assertThat(held.receiveBytes(MUCH.length)).isEqualTo(MUCH);
    }

    @Test
    void theLastBytesReachAClientThatStillSends() throws Exception {
        RawClient client = client(front(gateway));
        Channel stream = gateway.streams.get(0);

        gateway.run(() -> {
            stream.writeAndFlush(Unpooled.wrappedBuffer(MUCH));
            stream.close();
        });
        client.send(MUCH);

        assertThat(client.receiveBytes(MUCH.length)).isEqualTo(MUCH);
        assertThat(client.receiveText()).isEmpty();
    }

    @Test
    void theLastBytesOfAClientReachAHeldStreamAndAreAnswered() throws Exception {
        RawClient client = client(front(gateway));
        gateway.streams.get(0).config().setAutoRead(false);

        client.send(Bytes.utf8("last"));
        client.shutDownOutput();

        assertThat(client.receiveText()).isEqualTo("last");
        until(() -> meters.gauge("mqtt_front_connections") == 0);
    }

    @Test
    void theLastBytesReachAClientThatHasShutDownItsOutput() throws Exception {
        gateway.closesAtInputEnd = false;
        Front front = front(gateway);
        RawClient client = client(front);
        Channel stream = gateway.streams.get(0);
        client.shutDownOutput();
        until(() -> gateway.inputEnds.get() == 1);
        RawClient other = client(front);

        gateway.run(() -> {
            stream.writeAndFlush(Unpooled.wrappedBuffer(MUCH));
            stream.close();
        });
        assertEcho(other); // the front has all bytes now

        assertThat(client.receiveBytes(MUCH.length)).isEqualTo(MUCH);
        assertThat(client.receiveText()).isEmpty();
    }

    @Test
    void aSlowClientThatShutsDownItsOutputGetsWhatHasWaited() throws Exception {
        Front front = front(gateway);
        RawClient client = client(front);

        client.send(MUCH);
        client.shutDownOutput();
        until(gateway.streams::isEmpty);
        client(front); // the front has all bytes now

        assertThat(client.receiveBytes(MUCH.length)).isEqualTo(MUCH);
        assertThat(client.receiveText()).isEmpty();
    }

    @Test
    void aStreamHasThePortOfTheListener() throws Exception {
        Front front = front(gateway);
        client(front);

        int port = ((InetSocketAddress) gateway.streams.get(0).localAddress()).getPort();
        assertThat(front.addresses()).containsEntry("mqtt", new InetSocketAddress("127.0.0.1", port));
    }

    @Test
    void aResetEndsTheInputOfTheStream() throws Exception {
        client(front(gateway)).reset();

        until(gateway.streams::isEmpty);
        assertThat(gateway.inputEnds).hasValue(1);
    }

    @Test
    void aLostGatewayClosesItsClients() throws Exception {
        RawClient client = client(front(gateway));

        gateway.close();

        assertThat(client.isClosed()).isTrue();
        assertThat(closed("link_lost")).isEqualTo(1);
        assertThat(meters.count("mqtt_link_failures", "reason", "silent")).isZero();
    }

    @Test
    void aLostFrontClosesItsStreams() throws Exception {
        Front front = front(gateway);
        RawClient client = client(front);

        front.close();

        assertThat(client.isClosed()).isTrue();
        until(gateway.streams::isEmpty);
    }

    @Test
    void aStoppingFrontAsksForEachClientAndOpensNoFurtherStream() throws Exception {
        closeTimeout = Duration.ofMinutes(1);
        settings.drainPerSecond = 1;
        gateway.followsStops = false;
        EchoGateway other = gateway();
        other.availability = Availability.NOT_READY;
        Front front = front(gateway, other);
        RawClient late = socket(front);
        List<RawClient> clients = List.of(client(front), client(front), client(front), client(front), client(front));
        Thread stop = new Thread(front::close);

        stop.start();
        until(() -> gateway.stopRequests.get() > 0);
        other.availability = Availability.READY;
        late.send(Bytes.bytes(7));
        until(() -> gateway.stopRequests.get() == clients.size());
        gateway.streams.forEach(Channel::close);
        stop.join();

        assertThat(late.isClosed()).isTrue();
        assertThat(other.bytesRead).hasValue(0);
        assertThat(gateway.stopRequests).hasValue(clients.size());
    }

    @Test
    void closesTheSlowClientWhenTheBuffersAreFull() throws Exception {
        bufferBytes = 8 << 10;
        Front front = front(gateway);
        client(front);
        RawClient other = client(front);

        gateway.streams.get(0).writeAndFlush(Unpooled.wrappedBuffer(MUCH));

        until(() -> gateway.streams.size() == 1);
        assertThat(closed("out_of_memory")).isEqualTo(1);
        assertEcho(other);
    }

    @Test
    void closesASilentConnection() throws Exception {
        settings.connectTimeout = Duration.ofMillis(50);

        assertThat(socket(front(gateway)).isClosed()).isTrue();
        assertThat(closed("handshake_timeout")).isEqualTo(1);
    }

    @Test
    void limitsConnections() throws Exception {
        settings.maxConnections = 1;
        Front front = front(gateway);
        client(front);

        assertThat(socket(front).isClosed()).isTrue();
        assertThat(meters.discarded("too_many_connections")).isEqualTo(1);
    }

    @Test
    void reportsThatASlowClientReadsAlsoWhileBuffersAreScarce() throws Exception {
        bufferBytes = 72 << 10;
        RawClient client = client(front(gateway));
        gateway.streams.get(0).writeAndFlush(Unpooled.wrappedBuffer(MUCH));
        ByteArrayOutputStream received = new ByteArrayOutputStream();

        until(() -> {
            received.write(client.receiveBytes(1_000));
            return gateway.activities.contains(LinkActivity.READING);
        });

        received.write(client.receiveBytes(MUCH.length - received.size()));
        assertThat(received.toByteArray()).isEqualTo(MUCH);
    }
}
