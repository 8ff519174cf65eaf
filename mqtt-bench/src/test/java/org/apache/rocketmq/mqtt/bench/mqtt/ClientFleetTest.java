// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClientFleetTest {

    private final List<String> begun = new ArrayList<>();

    /** Its server answers a CONNECT as the test says, at once. */
    private final class Device extends FleetClient<SessionClient> {

        Device(String id, Consumer<Device> server) {
            super(id);
            use(new SessionClient() {
                @Override
                public void connect() {
                    begun.add(id);
                    server.accept(Device.this);
                }

                @Override
                public void subscribe(String filter, int qos) {}

                @Override
                public void publish(Supplier<@Nullable Publish> next, int most) {}

                @Override
                public CompletableFuture<Void> disconnect() {
                    return CompletableFuture.completedFuture(null);
                }
            });
        }

        @Override
        public void violated(String how) {
            throw new AssertionError(how);
        }
    }

    private Device accepted(String id) {
        return new Device(id, device -> device.connected(false));
    }

    @Test
    void aClientIsReadyWhenEachFilterIsAnswered() {
        Device device = accepted("d");
        device.subscribe("a", 1);
        device.subscribe("b", 1);
        device.connect();
        device.subscribed("a", 1);
        device.subscribed("a", 1);
        assertThat(device.isReady()).isFalse();
        device.subscribed("b", 1);
        assertThat(device.isReady()).isTrue();
    }

    @Test
    void aClientThatReturnsNeedsANewConnack() {
        Device device = new Device("d", unanswered -> {});
        device.connect();
        device.connected(false);
        ClientFleet.disconnect(List.of(device));
        device.connect();
        assertThat(device.isReady()).isFalse();
        device.connected(true);
        assertThat(device.isReady()).isTrue();
    }

    @Test
    void connectsFewAtATimeAndNamesWhoIsStuck() {
        Consumer<Device> away = device -> device.failed("no route");
        List<Device> fleet =
                List.of(accepted("a"), new Device("b", away), accepted("c"), new Device("d", away), accepted("e"));
        assertThatIllegalStateException()
                .isThrownBy(() -> ClientFleet.connect(fleet, 2, 0))
                .withMessage("b could not connect and subscribe: no route");
        assertThat(begun).containsExactly("a", "b", "c", "d");
    }

    @Test
    void stopsAtAClientThatGivesUp() {
        List<Device> fleet = List.of(new Device("a", device -> device.giveUp("refused")), accepted("b"));
        assertThatIllegalStateException()
                .isThrownBy(() -> ClientFleet.connect(fleet, 1))
                .withMessage("a could not connect and subscribe: refused");
        assertThat(begun).containsExactly("a");
    }
}
