// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs the scenario with devices in memory. */
final class ServiceTestTest {
    private final Map<String, SessionClient.Listener> byTopic = new ConcurrentHashMap<>();
    private final Map<String, Publish> heldBack = new ConcurrentHashMap<>();

    @Test
    void commandsToClientIdsReachTheirDevices() throws Exception {
        Report report = run("--to p2p", this::deliver);

        assertThat(report.faults()).isEmpty();
        assertThat(report.number("order", "", "sent")).isEqualTo(2 + 6);
        assertThat(report.number("latency", "end to end", "count")).isEqualTo(6);
    }

    @Test
    void aCommandOutOfOrderIsAFault() throws Exception {
        assertThat(run("--to topic", this::swapTwo).faults()).containsExactly("2 commands delivered after a later one");
    }

    @Test
    void keepsItsFiguresIfAnyOrderIsAllowed() throws Exception {
        Report report = run("--any-order", this::swapTwo);

        assertThat(report.faults()).isEmpty();
        assertThat(report.number("order", "", "out_of_order")).isEqualTo(2);
    }

    @Test
    void aFailedSendIsAFault() throws Exception {
        Report report = run("--any-order", command -> {
            if (command.stamp().sequence() == 2) {
                throw new IOException("the broker is away");
            }
            deliver(command);
        });

        assertThat(report.faults()).contains("2 messages refused");
    }

    private void swapTwo(Publish command) {
        if (command.stamp().sequence() == 1) {
            heldBack.put(command.topic(), command);
            return;
        }
        deliver(command);
        Optional.ofNullable(heldBack.remove(command.topic())).ifPresent(this::deliver);
    }

    private void deliver(Publish command) {
        byTopic.get(command.topic()).received(1, 1, false, false, Unpooled.wrappedBuffer(command.payload()));
    }

    /** Each of two devices gets a first command, and then three in a row. */
    private Report run(String arguments, ServiceSender.Send send) throws Exception {
        String all = "--devices 2 --rate 6 --in-a-row 3 --warmup 0 --seconds 1 --drain 60 " + arguments;
        Options options = Options.of("service").parse(List.of(all.split(" ", -1)));
        Report report = new Report("service");
        LoadClients.Factory devices = (index, node, id, clean, events) -> new Device(id, events);
        ServiceTest.measure(options, devices, send, ServerFigures.of(options), report);
        return report;
    }

    private final class Device implements SessionClient {
        private final Listener events;
        private final List<String> filters = new ArrayList<>();

        Device(String id, Listener events) {
            this.events = events;
            byTopic.put("bench_service/p2p/" + id, events);
        }

        @Override
        public void connect() {
            events.connected(false);
            filters.forEach(filter -> events.subscribed(filter, 1));
        }

        @Override
        public void subscribe(String filter, int qos) {
            filters.add(filter);
            byTopic.put(filter, events);
        }

        @Override
        public void publish(Supplier<@Nullable Publish> next, int most) {}

        @Override
        public CompletableFuture<Void> disconnect() {
            return CompletableFuture.completedFuture(null);
        }
    }
}
