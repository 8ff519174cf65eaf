// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.apache.rocketmq.mqtt.bench.servers.FleetServers;

/** All devices of a run and their backend. Belongs to the thread of the scenario. */
final class Fleet implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 30_000;

    private final Options options;
    private final Checks checks;
    private final Optional<String> nameServer;
    private final MqttServers clients;
    private final MqttBackend mqtt;
    private final SdkBackend sdk;
    private final Rollout rollout;
    private final Publish retainedImage;
    private final List<Device> devices = new ArrayList<>();
    private final List<Schedule> schedules = new ArrayList<>();

    Fleet(Options options, FleetServers servers, Checks checks) throws SSLException {
        this.options = options;
        this.checks = checks;
        nameServer = servers.nameServer();
        List<InetSocketAddress> addresses =
                servers.nodes().stream().map(FleetServers.Node::address).toList();
        MqttServers.Login login = new MqttServers.Login(options.get("user"), options.get("password"), "");
        clients = new MqttServers(addresses, login, Transport.of(options.get("over")), CONNECT_TIMEOUT_MILLIS, 2, true);
        clients.observeLosses(checks.history()::event);
        mqtt = new MqttBackend(clients, checks);
        sdk = new SdkBackend(checks);
        rollout = new Rollout(checks, options.number("firmware"), options.number("devices") / 2);
        retainedImage = rollout.newImage(Rollout.RETAINED);
    }

    /** Starts the backend. The devices then connect one after another. */
    void start(int seed) throws IOException, MQClientException {
        if (nameServer.isPresent()) {
            sdk.start(
                    nameServer.orElseThrow(),
                    Stream.of(DeviceType.values()).filter(this::usesSdk).toList());
        }
        mqtt.start(Stream.of(DeviceType.values()).filter(type -> !usesSdk(type)).toList());
        backend(DeviceType.CAR).accept(retainedImage);
        SplittableRandom random = new SplittableRandom(seed);
        int count = options.number("devices");
        for (int number = 0; number < count; number++) {
            Device device = new Device(number, random.split(), clients, checks, rollout);
            Schedule schedule = new Schedule(
                    device, random.split(), checks.messages(), backend(device.type), options.number("pace"));
            schedule.start(
                    (double) number / options.number("connect-rate"), device.type == DeviceType.HUB ? count / 2 : 1);
            devices.add(device);
            schedules.add(schedule);
        }
    }

    /** Serial numbers have no common parent topic that a service could consume. */
    private boolean usesSdk(DeviceType type) {
        return nameServer.isPresent() && type != DeviceType.PLUG;
    }

    private Consumer<Publish> backend(DeviceType type) {
        return usesSdk(type) ? sdk::send : mqtt::send;
    }

    void rollOut() {
        Publish pushed = rollout.newImage(Rollout.PUSHED);
        checks.times().rolloutBegins(System.nanoTime());
        schedules.forEach(schedule -> schedule.expectFirmware(pushed, retainedImage));
        backend(DeviceType.CAR).accept(pushed);
    }

    void finish() {
        schedules.forEach(Schedule::finish);
    }

    long unsubscribed() {
        return devices.stream().filter(device -> !device.ready().isDone()).count();
    }

    long away() {
        return devices.stream().filter(device -> !device.isHealthy()).count();
    }

    String status() {
        return "connected=" + (devices.size() - away()) + " firmware=" + rollout.installed();
    }

    @Override
    public void close() {
        clients.close();
        sdk.close();
    }
}
