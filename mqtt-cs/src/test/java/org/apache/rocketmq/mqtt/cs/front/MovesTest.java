// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.net.RawClient;
import org.junit.jupiter.api.Test;

/** How connections wait and move between gateways. */
final class MovesTest extends FrontTestBase {
    private final EchoGateway first = gateway();
    private final EchoGateway second = gateway();

    private List<RawClient> clientsOfFirst(int count) throws IOException {
        second.availability = Availability.NOT_READY;
        Front front = front(first, second);
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(client(front));
        }
        return clients;
    }

    private RawClient waitingClient() throws IOException {
        RawClient client = clientsOfFirst(1).get(0);
        first.stop();
        assertThat(waiting()).isEqualTo(1);
        return client;
    }

    /** Completes the packet that the first byte has begun, and lets the gateway return a CONNACK. */
    private static RawClient afterConnAck(RawClient client) throws IOException {
        client.send(Bytes.bytes(0, 0x20, 0));
        assertThat(client.receive(3)).isEqualTo("002000");
        return client;
    }

    @Test
    void bytesKeepTheirOrderThroughManyMoves() throws Exception {
        first.bytesPerSession = 10_007;
        second.bytesPerSession = 10_007;
        RawClient client = client(front(first, second));
        byte[] bytes = Base64.getEncoder().encode(randomBytes(2 << 20)); // text has no PINGREQ

        FutureTask<Void> sent = sendInBackground(client, bytes);

        assertThat(client.receiveBytes(bytes.length)).isEqualTo(bytes);
        sent.get();
        assertThat(meters.count("mqtt_front_moves")).isEqualTo(bytes.length / 10_007);
    }

    @Test
    void answersPingsAndKeepsOtherPacketsUntilTheGatewayReturns() throws Exception {
        RawClient client = afterConnAck(clientsOfFirst(1).get(0));
        first.stop();
        byte[] likePing = Bytes.frame(0x30, Bytes.pingReq(), new byte[200]);
        byte[] incomplete = Bytes.bytes(0x30, 9, 0xC0, 0);

        client.send(Bytes.pingReq(), likePing, Bytes.pingReq());
        assertThat(client.receive(4)).isEqualTo("d000d000");
        client.send(Bytes.pingReq(), incomplete);
        assertThat(client.receive(2)).isEqualTo("d000");
        with(new EchoGateway(SECRET, first.address.getPort()));

        byte[] all = Bytes.joined(Bytes.pingReq(), likePing, Bytes.pingReq(), Bytes.pingReq(), incomplete);
        assertThat(client.receiveBytes(all.length)).isEqualTo(all);
        assertEcho(client);
    }

    @Test
    void answersPingsWhileASessionIsSlowToLeave() throws Exception {
        RawClient client = afterConnAck(clientsOfFirst(1).get(0));
        first.followsRequests = false;
        first.run(() -> first.streams.get(0).config().setAutoRead(false));
        first.availability = Availability.DRAINING;

        client.send(Bytes.pingReq());

        assertThat(client.receive(2)).isEqualTo("d000");
    }

    @Test
    void answersPingsForALateGatewayWithoutAMove() throws Exception {
        RawClient client = afterConnAck(clientsOfFirst(1).get(0));
        first.run(() -> first.streams.get(0).config().setAutoRead(false));

        client.send(Bytes.pingReq());

        assertThat(client.receive(2)).isEqualTo("d000");
    }

    @Test
    void answersPingsForAGatewayThatHangsJustAfterAMove() throws Exception {
        RawClient client = afterConnAck(clientsOfFirst(1).get(0));
        second.availability = Availability.READY;
        first.stop();
        until(() -> meters.count("mqtt_front_moves") == 1);
        FutureTask<String> answer = new FutureTask<>(() -> {
            client.send(Bytes.pingReq());
            return client.receive(2);
        });

        second.run(answer);

        assertThat(answer.get()).isEqualTo("d000");
    }

    @Test
    void theTicketOfAClientThatHasLeftArrivesWithItsLastBytes() throws Exception {
        RawClient client = afterConnAck(clientsOfFirst(1).get(0));
        first.stop();
        client.send(Bytes.pingReq(), Bytes.disconnect());
        assertThat(client.receive(2)).isEqualTo("d000");
        client.reset();
        until(() -> meters.gauge("mqtt_front_connections") == 0);

        second.resumes = false;
        second.availability = Availability.READY;

        until(() -> second.inputEnds.get() == 1);
        assertThat(second.bytesRead).hasValue(4);
    }

    @Test
    void presentsADeclinedTicketAgain() throws Exception {
        RawClient client = waitingClient();
        client.send(Bytes.bytes(7));
        second.declines = true;
        second.availability = Availability.READY;
        until(() -> second.tickets.get() >= 2);

        second.declines = false;

        assertThat(client.receive(1)).isEqualTo("07");
        assertEcho(client);
    }

    @Test
    void declinesDoNotExtendThePatience() throws Exception {
        RawClient client = clientsOfFirst(1).get(0);
        first.patience = Duration.ofMillis(600);
        second.declines = true;
        second.availability = Availability.READY;

        first.stop();

        assertThat(client.isClosed()).isTrue();
        assertThat(closed("no_gateway")).isEqualTo(1);
        until(() -> waiting() == 0);
    }

    @Test
    void aNewConnectionWaitsForAGateway() throws Exception {
        first.availability = Availability.NOT_READY;
        RawClient client = socket(front(first));
        client.send(Bytes.bytes(7));
        until(() -> waiting() == 1);

        first.availability = Availability.READY;

        assertThat(client.receive(1)).isEqualTo("07");
    }

    @Test
    void aConnectThatWasGivenUpReachesNoGatewayUnlessPacketsFollowIt() throws Exception {
        settings.connectTimeout = Duration.ofMinutes(1);
        first.availability = Availability.NOT_READY;
        Front front = front(first);
        byte[] packets = Bytes.joined(Bytes.connect("sensor"), Bytes.publish("t/a", "m"));
        RawClient sensor = socket(front);
        sensor.send(packets);
        sensor.shutDownOutput();
        RawClient impatient = socket(front);
        impatient.send(Bytes.connect("c"));
        impatient.shutDownOutput();
        assertThat(impatient.isClosed()).isTrue();

        first.availability = Availability.READY;

        assertThat(sensor.receiveBytes(packets.length)).isEqualTo(packets);
        assertThat(first.bytesRead).hasValue(packets.length);
    }

    @Test
    void aNewGatewayGetsItsShareAndNothingMovesBack() throws Exception {
        List<RawClient> clients = clientsOfFirst(40);

        second.availability = Availability.READY;

        until(() -> second.streams.size() == 20);
        for (RawClient client : clients) {
            assertEcho(client);
        }
        assertThat(first.moveRequests).hasValue(20);
        assertThat(second.moveRequests).hasValue(0);
    }

    @Test
    void aClientThatDoesNotReadIsNotMovedForTheBalance() throws Exception {
        bufferBytes = 1 << 20;
        byte[] much = randomBytes(12 << 20);
        RawClient slow = clientsOfFirst(4).get(0);
        slow.send(much);
        until(() -> first.bytesRead.get() == 4 + much.length);

        second.availability = Availability.READY;
        until(() -> second.tickets.get() > 0);

        assertThat(slow.receiveBytes(much.length)).isEqualTo(much);
    }

    @Test
    void aSilentGatewayGetsNoTicket() throws Exception {
        RawClient client = clientsOfFirst(1).get(0);
        second.availability = Availability.READY;
        until(() -> meters.gauge("mqtt_front_gateways") == 2);

        second.run(
                () -> { // it hangs meanwhile
                    until(() -> meters.gauge("mqtt_front_gateways") == 1);
                    first.availability = Availability.STOPPING;
                    until(() -> waiting() == 1);
                });

        assertEcho(client);
        assertThat(meters.count("mqtt_link_failures", "reason", "silent")).isZero();
    }

    @Test
    void aStopWaitsForASlowGatewayUntilTimeRunsOut() throws Exception {
        List<RawClient> clients = clientsOfFirst(Balancer.MOVES_OF_FRONT + 10);
        second.resumes = false;
        second.availability = Availability.BUSY;
        until(() -> meters.gauge("mqtt_front_gateways") == 2);

        first.availability = Availability.STOPPING;
        until(() -> second.tickets.get() == MovePace.FEWEST);
        assertThat(first.streams).hasSize(clients.size() - MovePace.FEWEST);

        first.availability = Availability.STOPPING_NOW;
        until(() -> waiting() == 10 && second.tickets.get() == Balancer.MOVES_OF_FRONT);
        assertThat(meters.gauge("mqtt_front_connections")).isEqualTo(clients.size());
    }

    @Test
    void slowSessionsDoNotHoldUpADrain() throws Exception {
        int count = clientsOfFirst(Balancer.MOVES_OF_FRONT + 10).size();
        first.followsRequests = false;

        first.availability = Availability.DRAINING;

        until(() -> first.moveRequests.get() == count);
        assertThat(first.streams).hasSize(count);
    }
}
