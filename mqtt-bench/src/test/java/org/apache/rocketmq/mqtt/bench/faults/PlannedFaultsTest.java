// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.bench.faults.Fault.Kind;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.StayingDevices;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlannedFaultsTest {

    private static final long SECOND = 1_000_000_000;

    private final TestServer gateway = new TestServer(
            TestSettings.defaults()
                    .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                    .build(),
            ports());

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        gateway.close();
    }

    private static Ports ports() {
        FakePorts fakes = new FakePorts();
        OfflineEvents events = new OfflineEvents(fakes.store);
        fakes.authorizer = events;
        fakes.events = events;
        return fakes.ports();
    }

    /** Publishes the events, and lets all clients see them. */
    private record OfflineEvents(MessageStore store) implements ClientEvents, Authorizer {
        @Override
        public boolean areUsed() {
            return true;
        }

        @Override
        public void add(ClientEvent event) {
            if (event.change() instanceof ClientEvent.Disconnected) {
                TopicName topic =
                        new TopicName("$SYS/brokers/a/clients/" + event.client().value() + "/disconnected");
                var _ = store.append(new Message(topic, Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null));
            }
        }

        @Override
        public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
            return true;
        }

        @Override
        public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
            return true;
        }

        @Override
        public boolean maySeeClients(Person client, TopicFilter filter, Qos qos) {
            return true;
        }
    }

    private static List<Fault> schedule(String arguments) throws UsageException {
        Options options = Options.of("faults").parse(List.of(arguments.split(" ", -1)));
        return FaultTest.schedule(options, FaultTest.setup(options, FaultTest.kinds(options)), 7);
    }

    private static List<String> othersIn(List<Fault> faults) {
        return faults.stream()
                .filter(fault -> !fault.isPlanned(true))
                .map(Fault::toString)
                .toList();
    }

    @Test
    void addsSeriesOfAllPlannedFaultsToTheFaultsOfTheSeed() throws UsageException {
        List<Fault> mixed = schedule("--faults all --front");

        assertThat(othersIn(mixed))
                .containsExactlyElementsOf(othersIn(schedule("--faults all --front --planned drain")))
                .anyMatch(fault -> fault.contains("front"));
        assertThat(mixed).filteredOn(fault -> fault.isPlanned(true)).hasSize(16);
        assertThat(mixed.subList(0, 4))
                .extracting(Fault::type)
                .containsExactlyInAnyOrder(
                        "restart gateway",
                        "restart gateway-all-in-turn",
                        "restart gateway-all-together",
                        "drain gateway");
        assertThat(mixed.get(0).waitsFor(List.of(new Fault(1, 0, 1, Kind.KILL, "broker-1", 0, 0))))
                .isTrue();
        assertThat(schedule("--front --faults none --planned drain"))
                .extracting(Fault::kind)
                .containsOnly(Kind.DRAIN);
        assertThatThrownBy(() -> schedule("--planned drain")).hasMessage("--planned: needs --front");
    }

    private MqttServers start() throws Exception {
        gateway.start();
        return new MqttServers(
                List.of(gateway.address()),
                MqttServers.Login.ANONYMOUS,
                Transport.TCP,
                MqttServers.TIMEOUT_MILLIS,
                1,
                false);
    }

    private static InjectedFault healed(Kind kind, String target) {
        InjectedFault fault = new InjectedFault(new Fault(1, 0, 1, kind, target, 0, 0), target, SECOND, true);
        fault.healed = 2 * SECOND;
        return fault;
    }

    @Test
    void onlyOtherFaultsAreAnExcuseAndAReasonToWait() throws Exception {
        try (MqttServers servers = start();
                EventLog log = new EventLog(folder.resolve("history"))) {
            Scene scene = new Scene(Options.of("faults"), servers, log, 1);
            scene.faults.add(healed(Kind.RESTART, "gateway-2"));
            assertThat(scene.hadUnplannedFault(0, 3 * SECOND)).isFalse();
            assertThat(scene.faults.get(0).lost(1)).isFalse();
            assertThat(scene.calmNanos(3 * SECOND)).isEqualTo(3 * SECOND);

            scene.faults.add(healed(Kind.KILL, "gateway-2"));
            assertThat(scene.hadUnplannedFault(0, 3 * SECOND)).isTrue();
            assertThat(scene.faults.get(1).lost(1)).isTrue();
            assertThat(scene.calmNanos(3 * SECOND)).isEqualTo(17 * SECOND);
        }
    }

    @Test
    void findsNothingWhileTheGatewayRunsAndEachConnectionWhenItStopsWithoutAFront() throws Exception {
        try (MqttServers servers = start();
                EventLog log = new EventLog(folder.resolve("history"));
                StayingDevices devices = new StayingDevices(servers, 24, 60)) {
            LostConnections losses = new LostConnections(servers, log);
            losses.begin();
            devices.connect();
            for (int i = 0; i < 120; i++) {
                devices.send(i, System.nanoTime());
            }
            devices.finish(30);
            assertThat(devices.faults()).isEmpty();
            assertThat(devices.counts()).containsEntry("delivered", 120L);
            assertThat(losses.end()).isEmpty();

            losses.begin();
            gateway.close();
            int stillConnected = devices.connections() - 12;
            assertThat(Pacer.await(30, () -> Objects.equals(devices.counts().get("disconnects"), stillConnected)))
                    .isTrue();
            assertThat(devices.faults()).anyMatch(fault -> fault.contains("connections ended"));
            assertThat(losses.end())
                    .anyMatch(fault -> fault.contains("connections lost (the server closed the connection)"));
        }
    }
}
