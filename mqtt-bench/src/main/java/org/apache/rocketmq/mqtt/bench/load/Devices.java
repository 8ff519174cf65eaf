// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Client ids, topics and messages of a fleet. All follow from the prefix and the number of a device, so another process
 * can continue with the same fleet, and no state is kept for a device.
 *
 * @param prefix the first levels of all topics
 * @param hasOwnTopics whether each device subscribes to a topic of its own
 * @param hasBroadcast whether all devices subscribe to one common topic
 */
record Devices(String prefix, int count, boolean hasOwnTopics, boolean hasBroadcast, int payloadBytes) {
    /** The flow of the common topic. The flow of another topic is the number of its device. */
    static final int BROADCAST = -1;

    String clientId(String name) {
        return prefix.replace('/', '-') + "-" + name;
    }

    /** The flows to which a device subscribes, in a new list. */
    List<Integer> flows(int device) {
        List<Integer> flows = new ArrayList<>(2);
        if (hasOwnTopics) {
            flows.add(device);
        }
        if (hasBroadcast) {
            flows.add(BROADCAST);
        }
        return flows;
    }

    String topic(int flow) {
        return flow == BROADCAST ? prefix + "/all" : prefix + "/" + flow + "/cmd";
    }

    /** Tells the messages of this fleet from those of others. */
    int run() {
        return prefix.hashCode();
    }

    /** The only message of a flow. */
    Publish message(int flow) {
        return new Publish(topic(flow), 1, false, new Stamp(run(), flow, 0, 0), payloadBytes);
    }

    IntStream all() {
        return IntStream.range(0, count);
    }

    /** How many samples of this size have no device in common. */
    int samples(int size) {
        return count / size;
    }

    /**
     * Evenly spread devices. The first sample has the last device, which a limit of the server would hit first.
     *
     * @param size at most the number of devices
     * @param shift which of the {@link #samples}, from 0
     */
    IntStream sample(int size, int shift) {
        return IntStream.range(0, size).map(i -> (int) ((i + 1L) * count / size) - 1 - shift);
    }
}
