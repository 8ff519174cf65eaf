// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Devices with persistent sessions leave together and return at a fixed rate. A CONNACK does not prove that
 * subscriptions work, so some devices count as restored only when they have received a message of their own.
 */
public record FleetTest() implements Scenario {
    private static final int PATIENCE_SECONDS = 30;
    private static final int DEVICES_PER_MESSAGE = 100;
    private static final int PAYLOAD_BYTES = 64;

    /** Devices that subscribe at a time while the sessions are created, which is not measured. */
    private static final int SUBSCRIBING_AT_A_TIME = 500;

    @Override
    public void run(Options options, Report report) throws Exception {
        try (MqttServers servers = options.servers()) {
            String prefix = options.topicPrefix("fleet");
            Round setUp = new Round(0);
            List<Device> fleet = IntStream.range(0, options.number("n"))
                    .mapToObj(index -> new Device(servers, prefix, index, setUp))
                    .toList();
            createSessions(fleet, options.number("subs"), setUp);
            setUp.addFaults(fleet.size(), report);
            for (int number = 1; number <= options.number("rounds") && report.ok(); number++) {
                ClientFleet.disconnect(fleet);
                Pacer.sleep(options.number("away"));
                if (!options.get("restart-command").isEmpty()) {
                    Shell.run(options.get("restart-command"));
                }
                restore(fleet, options.number("rate"), new Round(number), report);
            }
            ClientFleet.disconnect(fleet);
        }
    }

    private static void createSessions(List<Device> fleet, int filters, Round setUp) {
        for (Device device : fleet) {
            device.createSession(filters);
            int started = device.index + 1;
            if ((started % SUBSCRIBING_AT_A_TIME == 0 || started == fleet.size()) && !setUp.awaitReady(started)) {
                return;
            }
        }
    }

    private static void restore(List<Device> fleet, int rate, Round round, Report report) {
        long start = System.nanoTime();
        for (Device device : fleet) {
            long due = start + TimeUnit.SECONDS.toNanos(device.index) / rate;
            Pacer.parkUntil(due);
            device.resume(round, due);
        }
        if (round.awaitReady(fleet.size())) {
            report.put("restored_in_seconds", "round " + round.number, (System.nanoTime() - start) / 1e9);
        }
        report.latency("connack " + round.number, round.connack);
        round.addFaults(fleet.size(), report);
    }

    /** What the event loops count while all devices connect once. Round 0 creates the sessions. */
    private static final class Round {
        private final int number;
        private final Latencies connack = new Latencies();
        private final AtomicInteger ready = new AtomicInteger();
        private final Map<String, Integer> faults = new ConcurrentHashMap<>();

        Round(int number) {
            this.number = number;
        }

        boolean awaitReady(int devices) {
            return Pacer.await(PATIENCE_SECONDS, ready::get, () -> ready.get() >= devices || !faults.isEmpty())
                    && faults.isEmpty();
        }

        void addFaults(int devices, Report report) {
            faults.forEach((reason, times) -> report.fault("round " + number + ", " + times + " times: " + reason));
            report.faultIf(devices - ready.get(), "devices not ready in round " + number);
        }
    }

    private static final class Device extends FleetClient<MqttClient> {
        private final int index;
        private final String topics;

        /** SUBACKs, CONNACKs or messages that the device waits for in this round. */
        private final AtomicInteger missing = new AtomicInteger();

        private volatile Round round;
        private volatile long dueNanos;

        Device(MqttServers servers, String prefix, int index, Round setUp) {
            super(prefix.replace('/', '-') + "-" + index);
            this.index = index;
            this.topics = prefix + "/" + index + "/";
            this.round = setUp;
            Connect connect = servers.connect(id, 0, false);
            use(new MqttClient(servers, index, () -> index, () -> connect, LoadClients.UNLIMITED, this));
        }

        void createSession(int filters) {
            missing.set(filters);
            IntStream.range(0, filters).forEach(filter -> subscribe(topics + filter, 1));
            connect();
        }

        void resume(Round next, long due) {
            round = next;
            dueNanos = due;
            missing.set(1);
            connect();
        }

        @Override
        protected void onConnected(boolean sessionPresent) {
            if (round.number == 0) {
                return;
            }
            round.connack.record(System.nanoTime() - dueNanos);
            if (!sessionPresent) {
                violated("session lost [MQTT-3.1.2-4]");
            } else if ((index + 1) % DEVICES_PER_MESSAGE == 0) {
                Stamp stamp = new Stamp(round.number, index, 0, dueNanos);
                mqtt().publish(() -> new Publish(topics + 0, 1, false, stamp, PAYLOAD_BYTES), 1);
            } else {
                answered();
            }
        }

        @Override
        protected void onSubscribed(String filter, int granted) {
            if (granted >= SessionChecker.REFUSED) {
                violated("subscription refused");
            } else {
                answered();
            }
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            if (Stamp.ofRun(payload, round.number) != null) { // the message of the last round may come again
                answered();
            }
        }

        private void answered() {
            if (missing.decrementAndGet() == 0) {
                round.ready.incrementAndGet();
            }
        }

        @Override
        protected void onFailed(String reason) {
            violated("CONNECT failed: " + reason);
        }

        @Override
        public void violated(String how) {
            round.faults.merge(how, 1, Integer::sum);
        }
    }
}
