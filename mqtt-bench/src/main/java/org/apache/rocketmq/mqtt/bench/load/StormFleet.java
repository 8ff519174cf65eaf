// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * Devices that do what common firmware does. Each connects with a stored session and a retained will, subscribes to its
 * commands and to a broadcast, and retains that it is online. Without an answer it gives up, and tries the next node 1
 * to 3 s later. Belongs to the thread of the scenario.
 */
final class StormFleet implements AutoCloseable {
    /** A state message has one of these as the sequence of its stamp, and the device's index as the flow. */
    static final long OFFLINE = 0;

    static final long ONLINE = 1;

    private static final int COMMANDS_IN_FLIGHT = 200;

    final int run = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    final String prefix;
    final LongAdder failedAttempts = new LongAdder();
    final LongAdder repeatedCommands = new LongAdder();

    private final MqttServers servers;
    private final List<Device> devices = new ArrayList<>();
    private final Sender sender;
    private final AtomicInteger online = new AtomicInteger();
    private final AtomicLong arrived = new AtomicLong();
    private final Map<String, Integer> faults = new ConcurrentHashMap<>();

    StormFleet(MqttServers servers, Options options) throws IOException, UsageException {
        this.servers = servers;
        prefix = options.topicPrefix("storm") + "/";
        int size = options.number("n");
        String file = options.get("users");
        List<String> users = file.isEmpty() ? List.of() : Files.readAllLines(Path.of(file));
        if (!file.isEmpty() && (users.size() < size || !users.stream().allMatch(line -> line.contains(":")))) {
            throw new UsageException("--users needs a line NAME:PASSWORD for each of the " + size + " devices");
        }
        for (int i = 0; i < size; i++) {
            devices.add(new Device(i, file.isEmpty() ? null : users.get(i)));
        }
        sender = new Sender();
    }

    /** A client of the last node, which has the login of the options. */
    MqttClient client(String name, boolean isClean, int window, SessionClient.Listener listener) {
        Connect connect = servers.connect((prefix + name).replace('/', '-'), 0, isClean);
        return new MqttClient(servers, 0, () -> servers.size() - 1, () -> connect, window, listener);
    }

    int size() {
        return devices.size();
    }

    void connect(int index) {
        devices.get(index).connect();
    }

    /** Closes all sockets without DISCONNECT. */
    void breakLinks() {
        ClientFleet.breakLinks(devices);
    }

    /** Begins to send one more command to each device. */
    void sendCommands() {
        sender.due.addAndGet(size());
        sender.goOn();
    }

    boolean areCommandsAcknowledged() {
        return sender.acknowledged.get() == sender.due.get();
    }

    int offline() {
        return size() - online.get();
    }

    long missingCommands() {
        return sender.due.get() - arrived.get();
    }

    long progress() {
        return online.get() + arrived.get() + sender.acknowledged.get();
    }

    void fault(String what) {
        faults.merge(what, 1, Integer::sum);
    }

    List<String> faults() {
        return faults.entrySet().stream()
                .map(fault -> fault.getValue() + " times: " + fault.getKey())
                .toList();
    }

    @Override
    public void close() {
        ClientFleet.disconnect(devices);
        sender.mqtt.disconnect().join();
    }

    private final class Sender implements SessionClient.Listener {
        final MqttClient mqtt = client("sender", true, COMMANDS_IN_FLIGHT, this);
        final AtomicLong due = new AtomicLong();
        final AtomicLong acknowledged = new AtomicLong();

        /** Event loop only. */
        private long sent;

        void goOn() {
            mqtt.connect();
            mqtt.publish(this::next, COMMANDS_IN_FLIGHT);
        }

        private @Nullable Publish next() {
            if (sent == due.get()) {
                return null;
            }
            int to = (int) (sent % size());
            return new Publish(prefix + to + "/cmd", 1, false, new Stamp(run, to, sent++ / size(), 0), Stamp.BYTES);
        }

        @Override
        public void connected(boolean sessionPresent) {
            mqtt.publish(this::next, COMMANDS_IN_FLIGHT);
        }

        @Override
        public void acknowledged(Publish message) {
            acknowledged.incrementAndGet();
            mqtt.publish(this::next, 1);
        }

        @Override
        public void violated(String how) {
            fault(how);
        }
    }

    /** Its state belongs to its event loop. */
    private final class Device extends FleetClient<MqttClient> {
        private final int index;
        private int node;
        private long nextCommand;
        private boolean isOnline;

        /** Null unless it waits for its PUBACK on this connection. */
        private @Nullable Publish greeting;

        Device(int index, @Nullable String user) {
            super((prefix + index).replace('/', '-'));
            this.index = index;
            node = index;
            Connect usual = servers.connect(id, 0, false);
            String[] login = user == null ? new String[] {usual.user(), usual.password()} : user.split(":", 2);
            Connect connect = new Connect(id, login[0], login[1], 0, false, state(OFFLINE));
            use(new MqttClient(servers, index, () -> node, () -> connect, LoadClients.UNLIMITED, this)
                    .retryingAfter(() -> ThreadLocalRandom.current().nextInt(1_000, 3_000)));
        }

        private Publish state(long value) {
            Stamp stamp = new Stamp(run, index, value, System.nanoTime());
            return new Publish(prefix + index + "/state", 1, true, stamp, Stamp.BYTES);
        }

        @Override
        protected void onConnected(boolean sessionPresent) {
            if (wasAccepted() && !sessionPresent) {
                fault("session lost [MQTT-3.1.2-4]");
            }
            subscribe(prefix + "all", 1);
            subscribe(prefix + index + "/cmd", 1);
            awaitAnswer();
        }

        private void awaitAnswer() {
            mqtt().after(MqttServers.TIMEOUT_MILLIS, () -> mqtt().move(false));
        }

        @Override
        protected void onSubscribed(String filter, int granted) {
            if (granted >= SessionChecker.REFUSED) {
                mqtt().move(false);
            } else if (filter.endsWith("/cmd") && greeting == null && !isOnline) {
                greeting = state(ONLINE);
                mqtt().publish(() -> greeting, 1);
                awaitAnswer();
            }
        }

        @Override
        public void acknowledged(Publish message) {
            if (message.equals(greeting)) {
                greeting = null;
                mqtt().cancelTimer();
                isOnline = true;
                online.incrementAndGet();
            }
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = Stamp.ofRun(payload, run);
            if (stamp == null || stamp.flow() != index || stamp.sequence() > nextCommand) {
                fault("a command of another device, or one that follows a gap");
            } else if (stamp.sequence() < nextCommand) {
                repeatedCommands.increment();
            } else {
                nextCommand++;
                arrived.incrementAndGet();
            }
        }

        @Override
        public void disconnected(String reason) {
            greeting = null;
            mqtt().cancelTimer();
            if (isOnline) {
                isOnline = false;
                online.decrementAndGet();
            } else {
                onFailed(reason);
            }
        }

        @Override
        protected void onFailed(String reason) {
            failedAttempts.increment();
            node++;
        }

        @Override
        public void violated(String how) {
            fault(how);
        }
    }
}
