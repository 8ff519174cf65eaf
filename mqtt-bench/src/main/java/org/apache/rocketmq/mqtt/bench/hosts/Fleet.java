// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.hosts.Device.Kind;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** The devices, with equal shares of each kind at each node, and who publishes to whom. Belongs to the thread of the scenario. */
final class Fleet {
    private static final List<Kind> KINDS = List.of(Kind.QOS_1, Kind.QOS_2, Kind.LISTENER, Kind.ROAMER);
    private static final double SECONDS_BETWEEN_MESSAGES = 3;
    private static final int TARGETS = 2;

    private record Pair(Device source, Device target) {}

    private final Recorder recorder;
    private final List<Device> devices = new ArrayList<>();

    /** In the order in which they publish, again and again. */
    private final List<Pair> pairs = new ArrayList<>();

    /** Beside {@code count} devices, each node gets a watcher of the wills. */
    Fleet(int count, MqttServers servers, Balancer balancer, Recorder recorder) {
        this.recorder = recorder;
        int nodes = Roles.NODES.size();
        for (int index = 0; index < count + nodes; index++) {
            Kind kind = index < count ? KINDS.get(index / nodes % KINDS.size()) : Kind.WATCHER;
            int qos = switch (kind) {
                case QOS_1 -> 1;
                case QOS_2 -> 2;
                case LISTENER, ROAMER, WATCHER -> 1 + index / (nodes * KINDS.size()) % 2;
            };
            devices.add(new Device(index, kind, qos, servers, balancer, recorder));
        }
        choosePairs();
    }

    private void choosePairs() {
        Random random = new Random(1);
        List<Device> sources = new ArrayList<>(devices);
        sources.removeIf(device -> device.kind == Kind.LISTENER || device.kind == Kind.WATCHER);
        Collections.shuffle(sources, random);
        List<Device> targets = new ArrayList<>(devices);
        Collections.shuffle(targets, random);
        for (int turn = 0; turn < TARGETS; turn++) {
            for (Device source : sources) {
                Device target = targets.stream()
                        .filter(device -> device.qos == source.qos)
                        .findFirst()
                        .orElseThrow();
                targets.remove(target);
                targets.add(target);
                pairs.add(new Pair(source, target));
            }
        }
    }

    int size() {
        return devices.size();
    }

    /** Connects the devices, and proves that the watchers would see a will. */
    void start() throws IOException {
        devices.forEach(Device::start);
        settle();
        devices.get(0).leave(false);
        Wait.until("a will has arrived", recorder::hasSeenAWill);
    }

    /** Returns when each node has its devices back. */
    void settle() throws IOException {
        Wait.until("all devices are connected to their first nodes", () -> {
            devices.forEach(Device::goHome);
            return devices.stream().allMatch(Device::isSettled);
        });
    }

    /** The devices publish until it is closed. */
    Pacer load() {
        return new Pacer(pairs.size() / (TARGETS * SECONDS_BETWEEN_MESSAGES), (number, due) -> {
            Pair pair = pairs.get((int) (number % pairs.size()));
            pair.source.publishTo(pair.target);
        });
    }
}
