// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;

/**
 * When one device reports, gets commands, sleeps and loses its link. Each activity has its own random numbers, so that its pauses
 * depend only on the seed. The event loop of the device owns it; other threads may call the methods that are not private.
 */
final class Schedule {
    private static final int AWAKE_SECONDS = 5;
    private static final int HALF_OPEN_SECONDS = 3;
    private static final int SHORTEST_SILENCE_SECONDS = 10;

    /** Some devices return before their keep-alive expires, and others after the deadline of their will. */
    private static final int LONGEST_SILENCE_SECONDS = 150;

    /** More commands than a server has in flight. They follow one in {@link #BREAKS_PER_BURST} broken links. */
    private static final int BURST = 50;

    private static final int BREAKS_PER_BURST = 25;

    /** What all devices do together is spread over this time. */
    private static final int SPREAD_SECONDS = 15;

    private final Device device;
    private final SplittableRandom random;
    private final MessageChecker messages;
    private final Consumer<Publish> backend;
    private final int pace;
    private final double spreadSeconds;
    private final boolean fetchesFirmware;
    private final List<Integer> commandFlows = new ArrayList<>();
    private boolean asleep;
    private boolean finished;

    /** @param pace divides the times of the {@link DeviceType} */
    Schedule(Device device, SplittableRandom random, MessageChecker messages, Consumer<Publish> backend, int pace) {
        this.device = device;
        this.random = random;
        this.messages = messages;
        this.backend = backend;
        this.pace = pace;
        spreadSeconds = random.nextDouble(SPREAD_SECONDS);
        fetchesFirmware = random.nextBoolean();
    }

    /** Connects the device. Its activities begin when it has subscribed. */
    void start(double delaySeconds, int commandTopics) {
        device.after(delaySeconds, () -> {
            for (int i = 0; i < commandTopics; i++) {
                String topic = device.type.topic(device.id, commandTopics == 1 ? "cmd" : "entity-" + i + "/cmd");
                int flow = messages.addFlow(device.id, topic, device.type.qos);
                messages.expect(device.id, flow);
                commandFlows.add(flow);
                device.subscribe(topic);
            }
            if (device.type == DeviceType.CAR && !fetchesFirmware) {
                device.subscribe(Rollout.PUSHED);
            }
            device.connect();
            var _ = device.ready().thenRun(this::begin);
        });
    }

    private void begin() {
        repeat(device.type.commandSeconds, random.split(), this::command);
        repeat(device.type.reportSeconds, random.split(), _ -> report());
        if (device.type.breakSeconds > 0) {
            repeat(device.type.breakSeconds, random.split(), this::breakLink);
        }
        if (device.type == DeviceType.METER) {
            unlessFinished(AWAKE_SECONDS, this::sleep);
        }
    }

    /** Only before the pushed image is published. */
    void expectFirmware(Publish pushed, Publish retained) {
        if (device.type == DeviceType.CAR) {
            messages.expect(
                    device.id, (fetchesFirmware ? retained : pushed).stamp().flow());
            if (fetchesFirmware) {
                device.after(spreadSeconds, () -> device.fetch(retained));
            }
        }
    }

    /** Ends all activities. The device comes back and stays, to get the messages that wait for it. */
    void finish() {
        device.after(0, () -> finished = true);
        device.after(SHORTEST_SILENCE_SECONDS + spreadSeconds, device::connect);
    }

    private void command(SplittableRandom choices) {
        if (!device.isSubscribed()) {
            return;
        }
        int flow = commandFlows.get(choices.nextInt(commandFlows.size()));
        backend.accept(messages.next(flow, Device.MESSAGE_BYTES, false));
    }

    private void report() {
        if (asleep) {
            asleep = false;
            device.connect();
            unlessFinished(AWAKE_SECONDS, this::sleep);
        }
        device.report();
    }

    private void sleep() {
        if (device.isIdle()) {
            asleep = true;
            device.sleep();
        } else {
            unlessFinished(AWAKE_SECONDS, this::sleep);
        }
    }

    /** Messages are on their way in both directions when the link breaks. */
    private void breakLink(SplittableRandom choices) {
        if (!device.isHealthy()) {
            return;
        }
        device.breakLink(choices.nextBoolean());
        device.report();
        command(choices);
        double silence = choices.nextDouble(SHORTEST_SILENCE_SECONDS, LONGEST_SILENCE_SECONDS);
        device.after(HALF_OPEN_SECONDS, device::giveUpLink);
        device.after(silence, device::connect);
        if (choices.nextInt(BREAKS_PER_BURST) == 0) {
            for (int i = 1; i <= BURST; i++) {
                unlessFinished(silence * i / BURST, () -> command(choices));
            }
        }
    }

    private void repeat(double meanSeconds, SplittableRandom own, Consumer<SplittableRandom> activity) {
        unlessFinished(-Math.log(1 - own.nextDouble()) * meanSeconds / pace, () -> {
            activity.accept(own.split());
            repeat(meanSeconds, own, activity);
        });
    }

    private void unlessFinished(double seconds, Runnable task) {
        device.after(seconds, () -> {
            if (!finished) {
                task.run();
            }
        });
    }
}
