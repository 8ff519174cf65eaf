// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.Linked;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.net.RawClient;
import org.junit.jupiter.api.Test;

/** What gateways learn of a front, and of its stop. */
final class PlannedStopTest extends FrontTestBase {
    private final EchoGateway gateway = gateway();

    private List<Linked> linked() {
        return gateway.fronts.survey().linked();
    }

    @Test
    void aGatewayLearnsTheNameOfAFrontAndOfItsStop() throws Exception {
        Front front = front(gateway);
        client(front);
        assertThat(linked()).containsExactly(new Linked(new FrontProcess("127.0.0.1", "", 0), "127.0.0.1", 1, 1));

        front.introduce("north", "2.0");
        until(() -> linked().get(0).run().isNamed());
        FrontProcess run = linked().get(0).run();
        assertThat(run).extracting(FrontProcess::name, FrontProcess::version).containsExactly("north", "2.0");
        assertThat(gateway.fronts.survey().stopped()).isEmpty();

        front.close();
        until(() -> linked().isEmpty());
        assertThat(gateway.fronts.survey().stopped()).containsExactly(run);
    }

    @Test
    void aFailedStartIsNoPlannedStop() throws Exception {
        Front front = front(gateway);
        until(() -> !linked().isEmpty());

        front.close();

        until(() -> linked().isEmpty());
        assertThat(gateway.fronts.survey().stopped()).isEmpty();
    }

    @Test
    void aSessionThatIsMovingIsStoppedAtItsNextGateway() throws Exception {
        closeTimeout = Duration.ofMinutes(1);
        gateway.followsRequests = false;
        gateway.followsStops = false;
        EchoGateway next = gateway();
        next.availability = Availability.NOT_READY;
        Front front = front(gateway, next);
        RawClient client = client(front);
        next.availability = Availability.READY;
        until(() -> front.readyGateways() == 2);
        Thread stop = new Thread(front::close);
        stop.start();
        until(() -> gateway.stopRequests.get() == 1);

        Channel stream = gateway.streams.get(0);
        gateway.availability = Availability.DRAINING;
        until(() -> front.readyGateways() == 1);
        gateway.run(() -> ((FrontConnection) stream)
                .handOver(new Handover(Payload.ofUtf8("ticket"), Duration.ofMinutes(1)), Unpooled.EMPTY_BUFFER));
        stop.join();

        assertThat(client.isClosed()).isTrue();
        assertThat(next.stopRequests).hasValue(1);
    }
}
