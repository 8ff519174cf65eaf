// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;

/** What all clients share. */
record Environment(SimProcess process, Sockets sockets, Endpoints endpoints, History history) {
    long now() {
        return history.now();
    }

    void after(long millis, Runnable task) {
        var _ = process.loop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    void note(Profile client, String event) {
        process.world().note(client.name() + " " + event);
    }

    void protocolError(Connection connection, String what) {
        history.protocolErrors.add(connection + " got " + what + " at " + Times.text(now()));
    }
    /** The message that has arrived, if a client published it like this. */
    Optional<Message> identify(Connection connection, String topic, byte[] payload) {
        Optional<Message> found = history.find(payload)
                .filter(message -> message.topic.equals(topic) && Arrays.equals(message.payload(), payload));
        if (found.isEmpty() && payload.length > 0) {
            protocolError(connection, "a message on " + topic + " that was never published");
        }
        return found;
    }
}
