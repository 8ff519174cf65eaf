// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.time.Duration;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;

/** Two gateways with the same stores. Their event loops run by turns. */
final class TwoGateways {

    final TestGateway here;
    final TestGateway there;

    TwoGateways(FakePorts fakes, Ports portsOfThere) {
        this(fakes, portsOfThere, settings -> {});
    }

    TwoGateways(FakePorts fakes, Ports portsOfThere, Consumer<TestSettings> settings) {
        here = new TestGateway(fakes, TestSettings.defaults().with(settings));
        there = new TestGateway(fakes, portsOfThere, TestSettings.defaults().with(settings));
    }

    void run() {
        for (int i = 0; i < 10; i++) {
            here.run();
            there.run();
        }
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            here.pass(Duration.ofSeconds(1));
            there.pass(Duration.ofSeconds(1));
            run();
        }
    }

    /** To be called when the clients have left. */
    void close() {
        run();
        // It may still expect members, and each gateway checks the stores of both.
        var _ = there.closeGroups();
        here.close();
        there.close();
    }
}
