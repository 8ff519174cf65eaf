// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.load.DeviceVisits.Purpose;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * The server keeps messages for many absent devices. Each step can run in a process of its own, so that servers can be
 * killed between the steps. The first step that fails ends the run.
 */
public record DevicesTest() implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        Devices devices = devices(options);
        List<String> steps = steps(options, devices);
        int samples = devices.samples(sampleSize(options));
        if (options.number("shift") >= samples) {
            throw new UsageException("--shift: " + options.get("shift") + " (expected: 0.." + (samples - 1) + ")");
        }
        ServerFigures figures = ServerFigures.of(options);
        try (MqttServers servers = options.servers()) {
            figures.begin();
            Steps runner = new Steps(options, servers, devices, report);
            for (String step : steps) {
                if (report.ok()) {
                    runner.run(step);
                }
            }
            figures.end(report, devices.count());
        }
    }

    private static Devices devices(Options options) throws UsageException {
        String name = options.get("name");
        if (name.isEmpty() && !options.get("steps").equals("all")) {
            throw new UsageException("--steps needs --name, by which a later run finds the devices");
        }
        String prefix = name.isEmpty() ? options.topicPrefix("devices") : options.get("first") + "/" + name;
        String topics = options.get("topics");
        return new Devices(
                prefix, options.number("n"), !topics.equals("common"), !topics.equals("own"), options.number("size"));
    }

    private static List<String> steps(Options options, Devices devices) throws UsageException {
        List<String> possible = new ArrayList<>(List.of("create", "publish", "broadcast", "check", "recheck"));
        if (!devices.hasOwnTopics()) {
            possible.remove("publish");
        }
        if (!devices.hasBroadcast()) {
            possible.remove("broadcast");
        }
        String given = options.get("steps");
        List<String> steps = given.equals("all") ? possible : List.of(given.split(",", -1));
        if (!possible.containsAll(steps)) {
            throw new UsageException("--steps: " + given + " (expected with --topics " + options.get("topics")
                    + ": some of " + String.join(",", possible) + ")");
        }
        return steps;
    }

    private static int sampleSize(Options options) {
        int sample = options.number("sample");
        return sample == 0 ? options.number("n") : Math.min(sample, options.number("n"));
    }

    private record Steps(Options options, MqttServers servers, Devices devices, Report report) {
        void run(String name) {
            switch (name) {
                case "create" -> visit(new DeviceStep(name, devices.all(), devices.count()), Purpose.SUBSCRIBE);
                case "publish" -> publish(new DeviceStep(name, devices.all(), devices.count()), options.number("pubs"));
                case "broadcast" -> publish(new DeviceStep(name, IntStream.of(Devices.BROADCAST), 1), 1);
                case "check" -> visit(sample(name), Purpose.RECEIVE);
                case "recheck" -> visit(sample(name), Purpose.RECEIVE_NOTHING);
                default -> throw new IllegalArgumentException(name);
            }
        }

        private DeviceStep sample(String name) {
            int size = sampleSize(options);
            return new DeviceStep(name, devices.sample(size, options.number("shift")), size);
        }

        private void visit(DeviceStep step, Purpose purpose) {
            long waitMillis = TimeUnit.SECONDS.toMillis(options.number("wait"));
            new DeviceVisits(servers, devices, step, purpose, waitMillis, options.number("linger"))
                    .begin(options.number("parallel"));
            step.await(options.number("patience"), report);
        }

        private void publish(DeviceStep step, int clients) {
            List<DevicePublisher> publishers = IntStream.range(0, clients)
                    .mapToObj(i -> new DevicePublisher(servers, devices, step, i, options.number("inflight")))
                    .toList();
            publishers.forEach(DevicePublisher::connect);
            step.await(options.number("patience"), report);
            ClientFleet.disconnect(publishers);
        }
    }
}
