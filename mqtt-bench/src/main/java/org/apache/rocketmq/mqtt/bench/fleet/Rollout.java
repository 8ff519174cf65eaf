// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.bench.mqtt.LargePackets;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * The firmware for all cars. One half has subscribed before it is published, and the other fetches a retained message. Safe for any
 * thread.
 */
final class Rollout {
    static final String PARENT_TOPIC = "firmware";
    static final String PUSHED = PARENT_TOPIC + "/pushed";
    static final String RETAINED = PARENT_TOPIC + "/retained";

    private final Checks checks;
    private final int bytes;
    private final int cars;
    private final Map<Integer, byte[]> images = new ConcurrentHashMap<>();
    private final AtomicInteger installed = new AtomicInteger();

    Rollout(Checks checks, int bytes, int cars) {
        this.checks = checks;
        this.bytes = bytes;
        this.cars = cars;
    }

    Publish newImage(String topic) {
        int flow = checks.messages().addFlow(MessageChecker.BACKEND, topic, 1);
        Publish image = checks.messages().next(flow, bytes, topic.equals(RETAINED));
        images.put(flow, image.payload());
        return image;
    }

    /** A new message has arrived at a car; it may be an image. */
    void arrived(String car, Stamp stamp, ByteBuf payload) {
        byte[] image = images.get(stamp.flow());
        if (image == null) {
            return;
        }
        if (!LargePackets.matches(payload, image)) {
            checks.history().finding(car, Checks.DAMAGED, "the firmware");
        }
        // The last cars wait for their links. The server is nearly idle then, which would improve the percentiles.
        if (installed.incrementAndGet() == cars - cars / 10) {
            checks.times().rolloutEnds(System.nanoTime());
        }
    }

    int installed() {
        return installed.get();
    }
}
